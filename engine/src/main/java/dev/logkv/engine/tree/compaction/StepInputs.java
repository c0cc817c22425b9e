package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open source and target tables that a compaction step may read, and their range tombstones.
 */
final class StepInputs {

    private final List<TableInput> sources = new ArrayList<>();
    private final List<TableInput> target = new ArrayList<>();
    private final long smallBytes;
    private final @Nullable Run targetRun;
    private final LongFunction<Table> tables;
    private final EntryCursor merged;
    private boolean anyOperation;
    private final List<RangeDeletion> sourceDeletions = new ArrayList<>();
    private final List<RangeDeletion> allDeletions = new ArrayList<>();

    /**
     * Opens the sources.
     *
     * @param targetRun the run that the sources are compacted into, or null if it is new
     * @param smallBytes target tables below this size are rewritten even without overlap
     */
    StepInputs(
            List<Run> sourceRuns,
            @Nullable Run targetRun,
            long smallBytes,
            LongFunction<Table> tables) {
        this.smallBytes = smallBytes;
        this.targetRun = targetRun;
        this.tables = tables;
        List<EntryCursor> cursors = new ArrayList<>();
        for (Run run : sourceRuns) {
            List<TableInput> inputs =
                    run.tables().stream().map(meta -> open(run, meta, tables)).toList();
            inputs.forEach(input -> sourceDeletions.addAll(input.rangeDeletions()));
            sources.addAll(inputs);
            cursors.add(new RunCursor(inputs));
        }
        merged = MergingCursor.of(cursors, false);
    }

    /**
     * Positions the sources at their first operation, and opens the target tables from that key on.
     */
    void begin() {
        anyOperation = merged.next();
        allDeletions.addAll(sourceDeletions);
        BucketKey start = start();
        if (targetRun != null && start != null) {
            addTarget(targetRun, start);
        }
    }

    RangeDeletions rangeDeletions() {
        return RangeDeletions.of(allDeletions);
    }

    /** Returns the cursor over all inputs. Must be called only once. */
    StepCursor cursor(Retention retention) {
        return new StepCursor(merged, anyOperation, target, sourceDeletions, retention, smallBytes);
    }

    List<TableInput> sources() {
        return sources;
    }

    List<TableInput> target() {
        return target;
    }

    /**
     * Returns the first key at or after {@code place} that a source range tombstone covers, or null
     * if there is none.
     */
    @Nullable BucketKey nextDeletion(BucketKey place) {
        return sourceDeletions.stream()
                .filter(deletion -> deletion.to().compareTo(place) > 0)
                .map(deletion -> BucketKey.later(deletion.from(), place))
                .min(BucketKey::compareTo)
                .orElse(null);
    }

    /** Returns the estimated bytes left in the sources. */
    long sourceBytesLeft() {
        return sources.stream().mapToLong(TableInput::bytesLeft).sum();
    }

    /** Returns the number of operations consumed from all tables. */
    long taken() {
        return Stream.concat(sources.stream(), target.stream()).mapToLong(TableInput::taken).sum();
    }

    /**
     * Returns the first key that an operation or range tombstone of the sources affects, or null if
     * they are empty.
     */
    private @Nullable BucketKey start() {
        BucketKey deletion =
                sourceDeletions.stream()
                        .map(RangeDeletion::from)
                        .min(BucketKey::compareTo)
                        .orElse(null);
        return anyOperation
                ? BucketKey.earlier(BucketKey.of(merged.operation()), deletion)
                : deletion;
    }

    private void addTarget(Run run, BucketKey start) {
        int index = firstEndingAt(run.tables(), start);
        if (index > 0 && anyOperation && run.tables().get(index - 1).rewriteBytes() < smallBytes) {
            index--;
        }
        for (TableMeta meta : run.tables().subList(index, run.tables().size())) {
            TableInput input = open(run, meta, tables);
            target.add(input);
            allDeletions.addAll(input.rangeDeletions());
        }
    }

    /** Returns the numbers of the tables that were read. */
    List<Long> read() {
        return Stream.concat(sources.stream(), target.stream())
                .filter(input -> input.isTouched() && !input.isSkipped())
                .map(input -> input.meta().number())
                .toList();
    }

    @Override
    public String toString() {
        return read().toString();
    }

    /** Returns the index of the first table that does not end before {@code place}. */
    private static int firstEndingAt(List<TableMeta> tables, BucketKey place) {
        int low = 0;
        int high = tables.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (tables.get(middle).last().compareTo(place) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static TableInput open(Run run, TableMeta meta, LongFunction<Table> tables) {
        return new TableInput(run.id(), meta, tables.apply(meta.number()));
    }

    /** Concatenates the tables of one source run. */
    private static final class RunCursor implements EntryCursor {

        private final List<TableInput> tables;
        private int index;

        RunCursor(List<TableInput> tables) {
            this.tables = tables;
        }

        @Override
        public boolean next() {
            while (index < tables.size()) {
                if (tables.get(index).next()) {
                    return true;
                }
                index++;
            }
            return false;
        }

        @Override
        public Operation operation() {
            return tables.get(index).operation();
        }

        @Override
        public long sequence() {
            return tables.get(index).sequence();
        }
    }
}
