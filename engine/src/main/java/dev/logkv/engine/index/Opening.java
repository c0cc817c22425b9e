package dev.logkv.engine.index;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.engine.index.Rows.CodecRow;
import dev.logkv.engine.typed.Evolution;
import dev.logkv.engine.typed.Resolution;
import dev.logkv.engine.typed.Schema;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One open of a typed bucket. It applies the rule for changed codecs: they must not {@linkplain
 * Evolution misread} any schema that may be stored, and must decode every record. Only then are
 * indexes touched, and only after those are the codecs recorded. Not thread-safe.
 */
final class Opening<K, V> {

    /** The records that are decoded where all would be too many for every open. */
    private static final Range SAMPLE = Range.all().limit(16);

    /** A check of this many records delays a start noticeably. */
    private static final long ANNOUNCED_RECORDS = 100_000;

    private final BucketIndexes bucket;
    private final String name;
    private final RecordCodecs<K, V> codecs;
    private final List<? extends Index<? super V, ?>> indexes;

    /** In the order of their numbers. */
    private final List<Migration<V>> migrations;

    /** The greatest of their numbers, or 0. */
    private final int latest;

    Opening(
            BucketIndexes bucket,
            KeyCodec<K> keys,
            Codec<V> values,
            List<? extends Index<? super V, ?>> indexes,
            List<Migration<V>> migrations) {
        this.bucket = bucket;
        this.name = bucket.records().name();
        this.indexes = indexes;
        this.migrations =
                migrations.stream().sorted(Comparator.comparingInt(Migration::number)).toList();
        this.latest = migrations.isEmpty() ? 0 : this.migrations.getLast().number();
        this.codecs = new RecordCodecs<>(name, keys, values, latest);
    }

    BucketView<K, V> open() {
        History history = bucket.history();
        if (history == null
                || history.isMigrating()
                || history.migration() != latest
                || !history.current().equals(codecs.row())) {
            return bucket.exclusively(this::change);
        }
        if (codecs.keySchema.hasFunction() || codecs.valueSchema.hasFunction()) {
            checkRecords(codecs, SAMPLE, true, ProgressListener.NONE);
        }
        return view(declare(codecs));
    }

    private boolean isDue(History history) {
        return history.isMigrating() || history.migration() < latest;
    }

    private BucketView<K, V> change() {
        History history = bucket.history();
        CodecRow row = codecs.row();
        if (history != null && history.migration() > latest) { // even if its codecs fit
            throw new IllegalArgumentException(
                    "bucket '%s' has had migration %s, which this program lacks; pass that migration, or convert the records back with a later migration"
                            .formatted(name, history.migration()));
        }
        if (history == null ? latest > 0 && bucket.writable().first() != null : isDue(history)) {
            migrate(history);
            return view(declare(codecs));
        }
        if (history != null) {
            checkSchemas(history, codecs);
        }
        // A read-only store records nothing, and so would read all records at every open.
        boolean isWritable = !bucket.host().isForReading();
        boolean mayBeSame = history != null && history.current().equals(row.bare());
        checkRecords(codecs, isWritable ? Range.all() : SAMPLE, mayBeSame, ProgressListener.NONE);
        if (history == null && isWritable) {
            bucket.record(History.of(row, latest));
        }
        List<Declared> declared = declare(codecs);
        if (history != null && isWritable) {
            bucket.record(history.with(row));
        }
        return view(declared);
    }

    private void migrate(@Nullable History history) {
        History.Run begun = history != null && history.isMigrating() ? history.run() : null;
        if (begun != null && (begun.number() != latest || !begun.target().equals(codecs.row()))) {
            throw new IllegalArgumentException(
                    "migration %s of bucket '%s' was interrupted; finish it by opening the bucket with that migration and %s"
                            .formatted(begun.number(), name, begun.target().plain()));
        }
        if (bucket.host().isForReading()) {
            throw new IllegalStateException(
                    "bucket '%s' needs migration %s; first open it in a writable store"
                            .formatted(name, latest));
        }
        int had = history == null ? 0 : history.migration();
        Migration<V> due =
                migrations.stream().filter(each -> each.number() > had).findFirst().orElseThrow();
        if (due.oldCodec() == null) {
            throw new IllegalArgumentException(
                    "bucket '%s' has not had migration %s; first open it with a release of the program that has this migration's function"
                            .formatted(name, due.number()));
        }
        var conversion = new Conversion<>(codecs, due);
        History before = history == null ? History.of(conversion.old().row(), 0) : history;
        History from = before;
        if (begun == null) {
            checkSchemas(before, conversion.old());
            from = conversion.begin(before, bucket.host().db().storeId());
            RecordCodecs<K, V> trial = conversion.trial();
            bucket.tryMigration(
                    from,
                    () -> {
                        checkRecords(
                                trial,
                                Range.all(),
                                false,
                                conversion.progress(bucket, 0, new byte[0]));
                        if (history == null) {
                            bucket.record(before);
                        }
                        declare(trial);
                    });
        }
        conversion.rewrite(bucket, from);
    }

    private void checkSchemas(History history, RecordCodecs<?, ?> codecs) {
        String ofKeys = Evolution.ofKeys(codecs.keySchema, history.keys());
        String ofValues =
                Evolution.ofValues(codecs.valueSchema, history.values(), history.has(codecs.row()));
        // The union has only the newest name of a position.
        for (CodecRow earlier : history.schemas()) {
            if (ofValues == null) {
                ofValues =
                        Evolution.ofValues(
                                codecs.valueSchema, Schema.parse(earlier.values()), true);
            }
        }
        if (ofKeys != null || ofValues != null) {
            throw new IllegalArgumentException(
                    "%s, or %s: bucket '%s' has %s, but was opened with %s"
                            .formatted(
                                    ofKeys != null ? ofKeys : ofValues,
                                    ofKeys != null
                                            ? "copy the records to a new bucket"
                                            : "pass a Migration",
                                    name,
                                    history.current().plain(),
                                    codecs.row().plain()));
        }
    }

    /**
     * Refuses codecs that cannot decode a record.
     *
     * @param mayBeSame whether the store cannot tell if the codecs have changed. They are then
     *     refused only if they decode no record, so that one bad record locks no program out
     */
    private void checkRecords(
            RecordCodecs<K, V> codecs, Range range, boolean mayBeSame, ProgressListener progress) {
        long total = range.equals(SAMPLE) ? 0 : bucket.records().estimateCount(range);
        if (total >= ANNOUNCED_RECORDS && !codecs.isTrial()) {
            bucket.host()
                    .warn(
                            "the codecs of bucket '%s' are new; checking its records and indexes, which may take a while"
                                    .formatted(name));
        }
        long decoded = 0;
        IllegalArgumentException refusal = null;
        try (Cursor cursor = bucket.writable().scan(range)) {
            while ((refusal == null || (mayBeSame && decoded == 0)) && cursor.next()) {
                try {
                    byte[] again = codecs.keys.encode(codecs.keys.decode(cursor.key()));
                    codecs.decode(cursor.value(), new Resolution());
                    decoded++;
                    if (!Arrays.equals(again, cursor.key())) {
                        throw new IllegalArgumentException(
                                "the key codec does not encode the decoded key back to the stored bytes");
                    }
                } catch (RuntimeException e) {
                    refusal =
                            refusal != null
                                    ? refusal
                                    : refusal(codecs, cursor.key(), decoded == 0, e);
                }
                if (decoded % Steps.RECORDS_MAX == 1) {
                    progress.progress(decoded, Math.max(total, decoded));
                }
            }
        }
        if (refusal != null && mayBeSame && decoded > 0) {
            bucket.host().warn(String.valueOf(refusal.getMessage()));
        } else if (refusal != null) {
            throw refusal;
        }
    }

    private IllegalArgumentException refusal(
            RecordCodecs<K, V> codecs, byte[] key, boolean isFirst, RuntimeException cause) {
        return new IllegalArgumentException(
                "cannot %s %s record %s of bucket '%s': %s. Change the program so that it reads this record, by its codecs or by a Migration, or else replace or delete the record"
                        .formatted(
                                codecs.isTrial() ? "migrate" : "read",
                                isFirst ? "the first" : "the",
                                codecs.show(key),
                                name,
                                cause instanceof IllegalArgumentException
                                        ? cause.getMessage()
                                        : cause),
                cause);
    }

    private List<Declared> declare(RecordCodecs<K, V> codecs) {
        List<Declared> declared =
                indexes.stream().map(index -> new Declared(codecs, index)).toList();
        bucket.declare(declared);
        return declared;
    }

    private BucketView<K, V> view(List<Declared> declared) {
        History history = bucket.history();
        History.Run run = history == null ? null : history.run();
        RecordCodecs<K, V> converting = null;
        for (Migration<V> migration : migrations) {
            if (run != null
                    && migration.number() == run.function()
                    && migration.oldCodec() != null) {
                converting = new Conversion<>(codecs, migration).trial();
            }
        }
        return new BucketView<>(bucket, codecs, declared, converting);
    }
}
