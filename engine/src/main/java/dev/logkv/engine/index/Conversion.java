package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.typed.Resolution;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Applies a {@link Migration} to the records of a bucket. Thread-safe. */
final class Conversion<K, V> {

    private final RecordCodecs<K, V> target;
    private final RecordCodecs<K, ?> old;
    private final Migration<V> migration;

    Conversion(RecordCodecs<K, V> target, Migration<V> migration) {
        this.target = target;
        this.old =
                new RecordCodecs<>(
                        target.bucket, target.keys, requireNonNull(migration.oldCodec()), 0);
        this.migration = migration;
    }

    /** Returns the codecs of the old records. */
    RecordCodecs<K, ?> old() {
        return old;
    }

    /** Returns codecs that read old records as new ones. No stored history has their number. */
    RecordCodecs<K, V> trial() {
        Codec<V> values =
                Codec.of(target.values::encode, stored -> target.values.decode(convert(stored)));
        return new RecordCodecs<>(target.bucket, target.keys, values, -target.migration);
    }

    private byte[] convert(byte[] stored) {
        var resolution = new Resolution();
        Object value = old.decode(stored, resolution);
        if (resolution.hasUnknown()) {
            // The function would lose the unknown component, so let the codec name it.
            value = old.values.decode(stored);
        }
        return target.values.encode(migration.apply(value));
    }

    /**
     * Returns the listener for a pass over the records. It counts them, since the passes only
     * estimate.
     *
     * @param half 0 for the trial, and 1 for the rewrite
     */
    ProgressListener progress(BucketIndexes bucket, int half, byte[] start) {
        long before = count(bucket, Range.to(start));
        long all = before + count(bucket, Range.from(start));
        long[] first = {-1};
        return (done, total) -> {
            first[0] = first[0] < 0 ? done : first[0];
            long passed =
                    half == 1 && done == total ? all : Math.min(all, before + done - first[0]);
            migration.listener().progress(half * all + passed, 2 * all);
        };
    }

    private static long count(BucketIndexes bucket, Range range) {
        long count = 0;
        try (Cursor cursor = bucket.records().scan(range)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    /**
     * Returns the history of a bucket in which this migration is about to rewrite the first record.
     */
    History begin(History before, UUID store) {
        History.Run last = before.run();
        long earlier = last != null && last.store().equals(store) ? last.sequence() : 0;
        var run =
                new History.Run(
                        target.migration,
                        migration.number(),
                        target.row(),
                        store,
                        earlier,
                        0,
                        new byte[0]);
        return before.migrating(run, run.next());
    }

    /**
     * Rewrites the remaining records. It leaves their index entries, which the {@link #trial} has
     * built or compared, and which are compared again afterwards.
     */
    void rewrite(BucketIndexes bucket, History before) {
        Host host = bucket.host();
        History.Run run = requireNonNull(before.run());
        byte[] start = requireNonNull(run.next());
        History.Run fenced = start.length == 0 ? run.at(host.sequence(null), start) : run;
        var work =
                new Steps.Work() {
                    @Override
                    public long visit(Transaction transaction, Entry record) {
                        byte[] value = convertStored(record);
                        Upkeep.write(
                                transaction,
                                bucket.writable(),
                                record.key(),
                                value,
                                record.expiry());
                        return value.length;
                    }

                    @Override
                    public void save(Transaction transaction, byte @Nullable [] next) {
                        before.migrating(fenced, next)
                                .write(transaction, bucket.types(), target.bucket);
                    }
                };
        try {
            new Steps(bucket, work).run(start, progress(bucket, 1, start), () -> {});
        } finally {
            bucket.reload();
        }
    }

    private byte[] convertStored(Entry record) {
        try {
            return convert(record.value());
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "migration %s of bucket '%s' has failed on the record %s after its dry run succeeded: %s; correct its function, and open the bucket again"
                            .formatted(
                                    migration.number(),
                                    target.bucket,
                                    target.show(record.key()),
                                    e),
                    e);
        }
    }
}
