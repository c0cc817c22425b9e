package dev.logkv.tests.corruption;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;

import dev.logkv.Compression;
import dev.logkv.Options;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.crash.StoreAction;
import dev.logkv.testkit.crash.WorkloadScript;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the small stores that the corruption tests use, each with a different layout of tables and
 * log segments.
 */
public final class SmallTrees {

    public static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(Options.SEGMENT_BYTES_MIN)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .valueSeparationBytes(Options.VALUE_SEPARATION_BYTES_MIN)
                    .build();

    private SmallTrees() {}

    /**
     * Returns a store with two sorted runs, one with a range tombstone, and one unflushed write.
     */
    static DamagedStore flushed() throws IOException {
        TreeShape shape = new TreeShape(64 << 10, 20, 1, 512);
        WorkloadScript script = new WorkloadScript(1, 12);
        for (int i = 0; i < 10; i++) {
            script.put(BUFFERED, 20, 200);
        }
        List<StoreAction> actions = new ArrayList<>(script.actions());
        actions.add(StoreAction.write(Change.put("bucket", "k", "v"), BUFFERED));
        actions.add(new StoreAction.Flush());
        actions.add(StoreAction.write(Change.delete("key03"), BUFFERED));
        actions.add(StoreAction.write(Change.deleteRange("", "key05", "key07"), BUFFERED));
        actions.add(StoreAction.write(Change.put("key11", "newer"), BUFFERED));
        actions.add(new StoreAction.Flush());
        actions.add(StoreAction.write(Change.put("key01", "newest"), SYNC));
        return DamagedStore.withTables(1, OPTIONS, shape, actions);
    }

    /**
     * Returns a store whose bottom level has several tables, compacted in steps, with flushed data
     * above it.
     */
    static DamagedStore merged() throws IOException {
        return merged(2);
    }

    static DamagedStore merged(long seed) throws IOException {
        TreeShape shape = new TreeShape(1 << 10, 2, 1, 512);
        WorkloadScript script = new WorkloadScript(seed, 20);
        for (int i = 0; i < 3; i++) {
            script.putAll(9, BUFFERED, 100, 300);
            script.add(new StoreAction.Flush());
        }
        script.add(new StoreAction.Compact());
        script.putAll(3, BUFFERED, 100, 300);
        script.add(new StoreAction.Flush());
        return DamagedStore.withTables(seed, OPTIONS, shape, script.actions());
    }

    /** Returns a store with large values, some in log segments and some relocated from them. */
    static DamagedStore separated() throws IOException {
        TreeShape shape = new TreeShape(1 << 10, 2, 1, 512);
        WorkloadScript script = new WorkloadScript(4, 20);
        script.putAll(14, BUFFERED, 550, 800);
        script.putAll(14, BUFFERED, 550, 800);
        script.add(new StoreAction.Compact());
        script.putAll(6, BUFFERED, 600, 800);
        script.add(new StoreAction.Flush());
        return DamagedStore.withTables(
                4, Compressed.with(OPTIONS, Compression.NONE), shape, script.actions());
    }

    /** Returns a store with compressed tables, which have large values and a value pointer. */
    static DamagedStore compressed() throws IOException {
        TreeShape shape = new TreeShape(64 << 10, 20, 1, 512);
        WorkloadScript script = new WorkloadScript(7, 20);
        script.putCompressible(8, 100, 300);
        script.putCompressible(2, 550, 800);
        script.put(BUFFERED, 550, 600);
        script.add(new StoreAction.Flush());
        script.putCompressible(4, 100, 300);
        script.add(new StoreAction.Flush());
        Options options = Compressed.with(OPTIONS, Compression.LZ4);
        return DamagedStore.withTables(7, options, shape, script.actions());
    }

    /** Returns a store with one Zstandard table, which has a dictionary. */
    static DamagedStore withDictionary() throws IOException {
        TreeShape shape = new TreeShape(64 << 10, 20, 1, 256);
        WorkloadScript script = new WorkloadScript(8, 240);
        script.putRecords();
        script.add(new StoreAction.Compact());
        return DamagedStore.withTables(
                8, Compressed.with(OPTIONS, Compression.ZSTD), shape, script.actions());
    }

    /** Returns a store with several log segments and no tables. */
    static DamagedStore logOnly() throws IOException {
        WorkloadScript script = new WorkloadScript(3, 12);
        for (int i = 0; i < 12; i++) {
            script.put(i % 3 == 0 ? SYNC : BUFFERED, 200, 900);
        }
        return DamagedStore.after(3, OPTIONS, script.actions(), false);
    }

    /** Returns a store with several log segments in recycled files. */
    static DamagedStore recycled() throws IOException {
        TreeShape shape = new TreeShape(64 << 10, 20, 1, 512);
        WorkloadScript script = new WorkloadScript(6, 12);
        for (int i = 0; i < 40; i++) {
            script.put(BUFFERED, 200, 400);
        }
        script.add(new StoreAction.Flush());
        for (int i = 0; i < 25; i++) {
            script.put(i % 3 == 0 ? SYNC : BUFFERED, 200, 400);
        }
        return DamagedStore.withTables(6, OPTIONS, shape, script.actions());
    }

    static List<DamagedStore> all() throws IOException {
        return List.of(flushed(), merged(), separated(), logOnly(), compressed());
    }
}
