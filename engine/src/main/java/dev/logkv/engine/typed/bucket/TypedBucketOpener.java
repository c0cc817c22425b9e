package dev.logkv.engine.typed.bucket;

import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.engine.typed.bucket.Rows.CodecRow;
import dev.logkv.engine.typed.codec.Evolution;
import dev.logkv.engine.typed.codec.Resolution;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens a typed bucket; an instance serves one call. It runs the pending migrations, and then
 * applies the rule for changed codecs: they must not {@linkplain Evolution misread} any schema that
 * may be stored, and must decode every record. Only then are indexes built. The changed codecs are
 * recorded last, so a failed build leaves the earlier codecs in place. Not thread-safe.
 */
final class TypedBucketOpener<K, V> {

    /**
     * The range of records that a check decodes if it runs every time the bucket is opened. A full
     * scan would be too slow for such a check.
     */
    private static final Range SAMPLE = Range.all().limit(16);

    /**
     * The record count from which a full check logs a warning, because it delays the open
     * noticeably.
     */
    private static final long ANNOUNCED_RECORDS = 100_000;

    private final IndexLifecycle lifecycle;
    private final StoredBucket bucket;
    private final MigrationPlan<K, V> plan;
    private final RecordCodecs<K, V> codecs;
    private final List<? extends Index<? super V, ?>> indexes;

    TypedBucketOpener(
            IndexLifecycle lifecycle,
            MigrationPlan<K, V> plan,
            List<? extends Index<? super V, ?>> indexes) {
        this.lifecycle = lifecycle;
        this.bucket = lifecycle.bucket;
        this.plan = plan;
        this.codecs = plan.current;
        this.indexes = indexes;
    }

    TypedBucketView<K, V> open() {
        lifecycle.indexes.checkComplete(indexes.stream().map(Index::name).toList());
        if (!isRecorded(bucket.history())) {
            return view(lifecycle.changeLock.call(this::change));
        }
        if (codecs.keySchema.hasFunction() || codecs.valueSchema.hasFunction()) {
            checkRecords(SAMPLE, true);
        }
        return view(lifecycle.declare(codecs, indexes));
    }

    /** Returns whether the bucket was last opened with the same schemas and migrations. */
    private boolean isRecorded(@Nullable History history) {
        return history != null
                && !history.isMigrating()
                && history.migration() == codecs.migration
                && history.current().equals(codecs.row());
    }

    /**
     * Runs pending migrations, adopts new codecs, and declares the indexes, under the change lock.
     */
    private List<IndexTrust> change() {
        History history = bucket.history();
        // Refuse a program that lacks the bucket's last migration, even if its codecs match.
        if (history != null && history.migration() > codecs.migration) {
            throw new IllegalArgumentException(
                    "bucket '%s' has had migration %s, which this program lacks; pass that migration, or convert the records back with a later migration"
                            .formatted(bucket.name(), history.migration()));
        }
        // The loop runs twice if it first finishes an interrupted migration, and the program has
        // added further migrations since.
        while (needsMigration(bucket.history())) {
            migrate(bucket.history());
        }
        return isRecorded(bucket.history())
                ? lifecycle.declare(codecs, indexes)
                : changeCodecs(bucket.history());
    }

    private boolean needsMigration(@Nullable History history) {
        return history == null
                ? codecs.migration > 0 && bucket.writable().first() != null
                : history.isMigrating() || history.migration() < codecs.migration;
    }

    private void migrate(@Nullable History history) {
        int had = history == null ? 0 : history.migration();
        History.Run begun = history != null && history.isMigrating() ? history.run() : null;
        Conversion<K> resumed = begun == null ? null : plan.resuming(had, begun);
        if (bucket.host().isForReading()) {
            throw new IllegalStateException(
                    "bucket '%s' needs migration %s; first open it in a writable store"
                            .formatted(bucket.name(), codecs.migration));
        }
        var migrator =
                new Migrator<>(
                        lifecycle,
                        plan,
                        resumed != null ? resumed : plan.between(had, codecs.migration));
        try {
            if (resumed == null) {
                migrator.begin(indexes);
            }
            migrator.rewrite();
        } catch (LogKVException.OutOfSpace e) {
            throw new LogKVException.OutOfSpace(
                    "the migration of bucket '%s' has run out of space, and has lost no record; free some disk space, or raise diskBytesMax if it is set, and open the bucket again"
                            .formatted(bucket.name()),
                    e);
        }
    }

    private List<IndexTrust> changeCodecs(@Nullable History history) {
        CodecRow row = codecs.row();
        if (history != null) {
            codecs.checkReads(history);
        }
        // Check only a sample in a read-only store. It cannot record the new codecs, so it would
        // repeat a full check at every open.
        boolean isWritable = !bucket.host().isForReading();
        checkRecords(
                isWritable ? Range.all() : SAMPLE,
                history != null && history.current().equals(row.bare()));
        if (history == null && isWritable) {
            bucket.record(History.of(row, codecs.migration));
        }
        List<IndexTrust> declared = lifecycle.declare(codecs, indexes);
        if (history != null && isWritable) {
            bucket.record(history.with(row));
        }
        return declared;
    }

    /**
     * Decodes the records in a range, and throws if the codecs cannot read a record.
     *
     * @param mayBeSame true if the codecs may be unchanged. They are then refused only if they
     *     decode no record at all, so that one bad record cannot make the bucket impossible to open
     */
    private void checkRecords(Range range, boolean mayBeSame) {
        long total = range.equals(SAMPLE) ? 0 : bucket.records().estimateCount(range);
        if (total >= ANNOUNCED_RECORDS) {
            bucket.host()
                    .warn(
                            "the codecs of bucket '%s' are new; checking its records and indexes, which may take a while"
                                    .formatted(bucket.name()));
        }
        long decoded = 0;
        IllegalArgumentException refusal = null;
        try (Cursor cursor = bucket.writable().scan(range)) {
            while ((refusal == null || (mayBeSame && decoded == 0)) && cursor.next()) {
                try {
                    codecs.keys.decode(cursor.key());
                    codecs.decode(cursor.value(), new Resolution());
                    decoded++;
                    codecs.checkKey(cursor.key());
                } catch (RuntimeException e) {
                    refusal =
                            refusal != null
                                    ? refusal
                                    : codecs.refusal("read", cursor.key(), decoded == 0, "", e);
                }
            }
        }
        if (refusal != null && mayBeSame && decoded > 0) {
            bucket.host().warn(String.valueOf(refusal.getMessage()));
        } else if (refusal != null) {
            throw refusal;
        }
    }

    private TypedBucketView<K, V> view(List<IndexTrust> declared) {
        History history = bucket.history();
        History.Run run = history == null ? null : history.run();
        // Start the id generator, which must observe this handle's writes.
        bucket.system.ids(bucket.records());
        var access = new BucketAccess<>(lifecycle, codecs, null, null, bucket.host().durability());
        return new TypedBucketView<>(
                access, declared, run == null ? null : plan.readingBefore(run), null);
    }
}
