package dev.logkv.engine.store.load;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.compaction.TreeTools;
import dev.logkv.engine.tree.version.TableMeta;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Merges the tables of a bulk load in key order, keeping only the newest entry for each key. The
 * key space can be split into ranges for several threads to read.
 */
final class LoadMerge implements AutoCloseable {

    /** Receives the newest entry for each key. */
    @FunctionalInterface
    interface Target {
        void add(Operation operation) throws IOException;
    }

    /**
     * A key range.
     *
     * @param from the lower bound, inclusive, or null for none
     * @param to the upper bound, exclusive, or null for none
     */
    record Range(@Nullable BucketKey from, @Nullable BucketKey to) {

        static final Range ALL = new Range(null, null);
    }

    /** The number of candidate split keys sampled from each table. */
    private static final int PLACES = 16;

    /** The number of bytes between progress reports. */
    private static final long PROGRESS_BYTES = 1 << 20;

    private final Arena arena;
    private final List<Table> tables = new ArrayList<>();

    LoadMerge(TreeTools tools, List<TableMeta> sources) throws IOException {
        arena = tools.directory().newArena();
        try {
            for (TableMeta source : sources) {
                tables.add(
                        Table.open(
                                tools.directory(),
                                source.number(),
                                tools.settings().storeId(),
                                arena,
                                null));
            }
        } catch (Throwable failure) {
            arena.close();
            throw failure;
        }
    }

    /** Splits the key space into at most {@code count} ranges of about equal size. */
    List<Range> ranges(int count) {
        List<BucketKey> places =
                tables.stream().flatMap(table -> table.places(PLACES)).sorted().toList();
        List<Range> ranges = new ArrayList<>();
        BucketKey from = null;
        for (int i = 1; i < count && !places.isEmpty(); i++) {
            BucketKey to = places.get((int) ((long) places.size() * i / count));
            if (!to.equals(from)) {
                ranges.add(new Range(from, to));
                from = to;
            }
        }
        ranges.add(new Range(from, null));
        return ranges;
    }

    /**
     * Reads the entries of a range.
     *
     * @param progress periodically receives the number of bytes read since its last call
     */
    void read(Range range, Target target, LongConsumer progress) throws IOException {
        List<EntryCursor> cursors = new ArrayList<>();
        for (Table table : tables) {
            cursors.add(table.cursor(range.from, range.to, false));
        }
        EntryCursor all = MergingCursor.of(cursors, false);
        Operation last = new Operation();
        boolean isFirst = true;
        long bytes = 0;
        while (all.next()) {
            Operation operation = all.operation();
            bytes += operation.inlineBytes();
            if (isFirst || !operation.isOnKeyOf(last)) {
                target.add(operation);
                last.copyFrom(operation);
                isFirst = false;
            }
            if (bytes >= PROGRESS_BYTES) {
                progress.accept(bytes);
                bytes = 0;
            }
        }
        progress.accept(bytes);
    }

    @Override
    public void close() {
        arena.close();
    }
}
