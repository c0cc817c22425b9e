package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Index;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Migrates a bucket's records in two passes. The <em>trial</em> is a dry run that changes no
 * record, and the <em>rewrite</em> stores the converted records. An interrupted rewrite resumes
 * without another trial. The caller holds the change lock. Not thread-safe.
 */
final class Migrator<K, V> {

    private final IndexLifecycle lifecycle;
    private final StoredBucket bucket;
    private final MigrationPlan<K, V> plan;
    private final Conversion<K> conversion;

    Migrator(IndexLifecycle lifecycle, MigrationPlan<K, V> plan, Conversion<K> conversion) {
        assert lifecycle.changeLock.isHeld();
        this.lifecycle = lifecycle;
        this.bucket = lifecycle.bucket;
        this.plan = plan;
        this.conversion = conversion;
    }

    /**
     * Tries the conversion on every record, and builds the indexes from its results. Only if both
     * succeed does the bucket record the migration, and refuse older releases of the application.
     */
    void begin(List<? extends Index<? super V, ?>> indexes) {
        var undeclared = bucket.rows();
        indexes.forEach(index -> undeclared.remove(index.name()));
        UniqueIndexes.checkDeclared(bucket.name(), undeclared);
        History recorded = bucket.history();
        History before = recorded == null ? History.of(conversion.from().row(), 0) : recorded;
        conversion.from().checkReads(before);
        UUID store = bucket.host().db().storeId();
        History.Run last = before.run();
        long earlier = last != null && last.store().equals(store) ? last.sequence() : 0;
        var run =
                new History.Run(
                        conversion.runNumber(),
                        conversion.first(),
                        conversion.to().row(),
                        store,
                        earlier,
                        0,
                        new byte[0]);
        lifecycle.tryMigration(
                before.migrating(run, run.next()),
                () -> {
                    runPass(new MigrationTrial<>(bucket, plan, conversion), 0, new byte[0]);
                    if (recorded == null) {
                        bucket.record(before);
                    }
                    lifecycle.declare(plan.current.converting(conversion::convert), indexes);
                });
    }

    /**
     * Rewrites the remaining records. It leaves the index entries alone: the trial has built them
     * for the converted records, and the open compares them again afterwards.
     */
    void rewrite() {
        History before = requireNonNull(bucket.history());
        History.Run run = requireNonNull(before.run());
        byte[] start = requireNonNull(run.next());
        History.Run fenced = start.length == 0 ? run.at(bucket.host().sequence(null), start) : run;
        // Start the id generator, so that it never reuses the keys of dropped records.
        bucket.system.ids(bucket.records());
        var work =
                new Steps.Work() {
                    @Override
                    public long visit(Transaction transaction, Entry record) {
                        byte[] value = convert(record);
                        IndexedWriter.write(
                                transaction,
                                bucket.writable(),
                                record.key(),
                                value,
                                record.expiry());
                        return value == null ? 0 : value.length;
                    }

                    @Override
                    public void save(Transaction transaction, byte @Nullable [] next) {
                        before.migrating(fenced, next)
                                .write(transaction, bucket.types(), bucket.name());
                    }
                };
        try {
            runPass(work, 1, start);
        } finally {
            bucket.reload();
        }
    }

    private byte @Nullable [] convert(Entry record) {
        try {
            return conversion.convert(record.key(), record.value());
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "the migration of bucket '%s' has failed on the record %s after its trial succeeded: %s; correct its function, and open the bucket again"
                            .formatted(bucket.name(), plan.current.show(record.key()), e),
                    e);
        }
    }

    /**
     * Runs a pass, and reports its progress to the listeners of all migrations.
     *
     * @param half 0 for the trial, and 1 for the rewrite
     */
    private void runPass(Steps.Work work, int half, byte[] start) {
        List<ProgressListener> listeners =
                conversion.links.stream()
                        .map(link -> link.migration().listener())
                        .distinct()
                        .toList();
        long before = count(Range.to(start));
        long all = before + count(Range.from(start));
        var steps = new Steps(bucket, start);
        while (true) {
            long passed = steps.isDone() ? all : Math.min(all, before + steps.visited());
            listeners.forEach(listener -> listener.progress(half * all + passed, 2 * all));
            if (steps.isDone()) {
                return;
            }
            if (half == 0) {
                bucket.host().migrating(bucket.records(), () -> steps.step(work));
            } else {
                // Unlike the trial, the rewrite lets the function read the bucket, so that a run
                // begun by LogKV release 0.4.0 can finish.
                steps.step(work);
            }
        }
    }

    private long count(Range range) {
        long count = 0;
        try (Cursor cursor = bucket.writable().scan(range)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }
}
