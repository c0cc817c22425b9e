package dev.logkv.engine.load;

import dev.logkv.engine.compaction.TreeTools;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.EntryCursor;
import dev.logkv.engine.entry.MergingCursor;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.version.TableMeta;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of a load together, from the first key to the last, and only the newest entry on
 * each. Divided into ranges, which different threads can read.
 */
final class LoadMerge implements AutoCloseable {

    /** Takes entries, each newer than all others on its key. */
    @FunctionalInterface
    interface Target {
        void add(Operation operation) throws IOException;
    }

    /**
     * Keys between two places.
     *
     * @param from inclusive, or null for the beginning
     * @param to exclusive, or null for the end
     */
    record Range(@Nullable BucketKey from, @Nullable BucketKey to) {

        static final Range ALL = new Range(null, null);
    }

    /** Each table gives so many places to divide at. */
    private static final int PLACES = 16;

    /** After how many bytes the progress is told. */
    private static final long TOLD_BYTES = 1 << 20;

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

    /** Returns ranges that have about as much each. */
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
     * @param progress is told now and then how many bytes more were read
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
            bytes += operation.wholeBytes();
            if (isFirst || !operation.isOnKeyOf(last)) {
                target.add(operation);
                last.copyFrom(operation);
                isFirst = false;
            }
            if (bytes >= TOLD_BYTES) {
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
