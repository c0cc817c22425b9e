package dev.logkv.engine.store.admin;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.RangeDeletion;
import dev.logkv.engine.base.entry.RangeDeletions;
import dev.logkv.engine.table.Table;
import dev.logkv.engine.table.TableCursor;
import dev.logkv.engine.tree.version.Run;
import dev.logkv.engine.tree.version.TableMeta;
import dev.logkv.engine.tree.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the invariant that lets a point read stop at the first sorted run that contains its key.
 * Every operation in a run must be newer than all operations on that key in later runs, including
 * range deletions.
 */
final class RunOrder {

    private static final int OPERATIONS_PER_REPORT = 64;

    private final List<RunReader> runs = new ArrayList<>();

    /** For each run, the range deletions of all runs after it. */
    private final List<RangeDeletions> olderDeletions = new ArrayList<>();

    private final Findings findings;
    private final double bytesPerOperation;

    /**
     * Creates the check.
     *
     * @param tables opens a table by its number; the check keeps one for each run
     */
    RunOrder(Version version, LongFunction<Table> tables, Findings findings) {
        this.findings = findings;
        long operations = 0;
        for (Run run : version.runs()) {
            runs.add(new RunReader(run.tables(), tables, runs.size()));
            operations += run.tables().stream().mapToLong(TableMeta::entries).sum();
        }
        bytesPerOperation = (double) bytes(version) / Math.max(1, operations);
        List<RangeDeletion> deletions = new ArrayList<>();
        for (RunReader run : runs.reversed()) {
            olderDeletions.addFirst(RangeDeletions.of(deletions));
            deletions.addAll(run.rangeDeletions());
        }
    }

    /** Returns about how many bytes the check reads. */
    static long bytes(Version version) {
        return version.runs().size() < 2 ? 0 : version.liveBytes();
    }

    void check() {
        if (runs.size() < 2) {
            return;
        }
        EntryCursor merged = MergingCursor.of(runs, false);
        BucketKey last = null;
        int lastRun = 0;
        long lastSequence = 0;
        for (long done = 0; merged.next(); done++) {
            if (done % OPERATIONS_PER_REPORT == 0) {
                findings.reading((long) (done * bytesPerOperation));
            }
            int run = (int) -merged.sequence();
            long sequence = runs.get(run).ownSequence();
            Operation operation = merged.operation();
            boolean isOnLast = last != null && last.compareTo(operation) == 0;
            if (isOnLast && run != lastRun && sequence >= lastSequence) {
                findings.problem(outOfOrder(run, operation, sequence, lastSequence));
            }
            long covering =
                    olderDeletions
                            .get(run)
                            .covering(
                                    operation.bucket(),
                                    operation.bytes(),
                                    operation.keyOffset(),
                                    operation.keyBytes(),
                                    Long.MAX_VALUE);
            if (covering != RangeDeletions.NOT_COVERED && covering >= sequence) {
                findings.problem(outOfOrder(run, operation, covering, sequence));
            }
            last = isOnLast ? last : BucketKey.of(operation);
            lastRun = run;
            lastSequence = sequence;
        }
    }

    private LogKVException.Corruption outOfOrder(
            int run, Operation operation, long older, long newer) {
        return new LogKVException.Corruption(
                runs.get(run).tableName(),
                0,
                String.format(
                        Locale.ROOT,
                        "operation %,d on %s is shadowed by operation %,d, which is older",
                        older,
                        findings.buckets().place(BucketKey.of(operation)),
                        newer));
    }

    /**
     * A cursor over the concatenated tables of a run. It returns the run's negated index as the
     * sequence number, so that merging orders the operations on a key from the newest run to the
     * oldest.
     */
    private static final class RunReader implements EntryCursor {

        private final List<TableMeta> metas;
        private final LongFunction<Table> tables;
        private final int place;
        private int index = -1;
        private @Nullable TableCursor cursor;

        RunReader(List<TableMeta> metas, LongFunction<Table> tables, int place) {
            this.metas = metas;
            this.tables = tables;
            this.place = place;
        }

        List<RangeDeletion> rangeDeletions() {
            List<RangeDeletion> deletions = new ArrayList<>();
            for (TableMeta meta : metas) {
                deletions.addAll(
                        tables.apply(meta.number())
                                .rangeDeletions()
                                .visible(meta.first(), meta.last(), Long.MAX_VALUE));
            }
            return deletions;
        }

        @Override
        public boolean next() {
            while (cursor == null || !cursor.next()) {
                if (++index == metas.size()) {
                    return false;
                }
                TableMeta meta = metas.get(index);
                cursor = tables.apply(meta.number()).cursor(meta.cutFrom(), null, false);
            }
            return true;
        }

        @Override
        public Operation operation() {
            return current().operation();
        }

        @Override
        public long sequence() {
            return -place;
        }

        long ownSequence() {
            return current().sequence();
        }

        String tableName() {
            return tables.apply(metas.get(index).number()).name();
        }

        private TableCursor current() {
            if (cursor == null) {
                throw new IllegalStateException("the cursor is not positioned at an operation");
            }
            return cursor;
        }
    }
}
