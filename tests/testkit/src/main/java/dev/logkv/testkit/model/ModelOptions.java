package dev.logkv.testkit.model;

import dev.logkv.Compression;
import dev.logkv.Durability;
import dev.logkv.Options;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A store configuration for model tests. Configurations differ in the timing and size of flushes
 * and compactions, which must not affect what readers see.
 */
public record ModelOptions(Options options, TreeShape shape) {

    /** Rarely fills during one run, so flushes happen mostly on request. */
    private static final long LARGE_SEGMENT_BYTES = 1 << 20;

    private static final long MEMORY_BUDGET_MIN = 1 << 20;

    /** Returns the configurations that have a compression. */
    public static List<ModelOptions> sets(Compression compression) {
        List<ModelOptions> sets =
                sets().stream().filter(set -> set.options.compression() == compression).toList();
        if (sets.isEmpty()) {
            throw new IllegalArgumentException("no configuration has " + compression);
        }
        return sets;
    }

    /** Returns the configurations to compare. */
    public static List<ModelOptions> sets() {
        Durability buffered = Durability.BUFFERED;
        Durability sync = Durability.SYNC;
        List<ModelOptions> sets = new ArrayList<>();
        sets.add(of(4 << 10, buffered, new TreeShape(4 << 10, 2, 1, 256)));
        sets.add(of(4 << 10, sync, new TreeShape(4 << 10, 3, 4, 256)));
        sets.add(of(8 << 10, buffered, new TreeShape(16 << 10, 2, 3, 1024), 0));
        sets.add(of(8 << 10, sync, new TreeShape(4 << 10, 8, 1, 512)));
        sets.add(of(64 << 10, buffered, new TreeShape(4 << 10, 2, 2, 4096)));
        sets.add(of(64 << 10, sync, new TreeShape(64 << 10, 4, 2, 1024), 2 << 10));
        sets.add(of(LARGE_SEGMENT_BYTES, buffered, new TreeShape(4 << 10, 2, 4, 256)));
        sets.add(of(LARGE_SEGMENT_BYTES, sync, new TreeShape(1 << 20, 3, 1, 4096)));
        sets.add(of(16 << 10, buffered, TreeShape.of(64 << 10)));

        sets.add(compressed(Compression.AUTO, of(16 << 10, buffered, TreeShape.of(64 << 10))));
        sets.add(
                compressed(
                        Compression.LZ4, of(4 << 10, buffered, new TreeShape(4 << 10, 2, 3, 256))));
        sets.add(
                compressed(
                        Compression.LZ4, of(16 << 10, sync, new TreeShape(16 << 10, 2, 1, 2048))));
        sets.add(
                compressed(
                        Compression.ZSTD,
                        of(16 << 10, buffered, new TreeShape(64 << 10, 2, 2, 256))));

        return sets;
    }

    /** Uses the smallest value separation threshold. */
    private static ModelOptions of(long segmentBytes, Durability durability, TreeShape shape) {
        return of(segmentBytes, durability, shape, Options.VALUE_SEPARATION_BYTES_MIN);
    }

    private static ModelOptions of(
            long segmentBytes, Durability durability, TreeShape shape, int separatedFrom) {
        Options options =
                Compressed.never()
                        .segmentBytes(segmentBytes)
                        .durability(durability)
                        .tableBytes(shape.tableBytes())
                        .memoryBudget(MEMORY_BUDGET_MIN)
                        .valueSeparationBytes(separatedFrom)
                        .build();
        return new ModelOptions(options, shape);
    }

    private static ModelOptions compressed(Compression compression, ModelOptions set) {
        return new ModelOptions(Compressed.with(set.options, compression), set.shape);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "segmentBytes %,d, %s, %s, %s",
                options.segmentBytes(),
                options.durability(),
                options.compression(),
                shape);
    }
}
