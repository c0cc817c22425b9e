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

    private final BucketIndexes bucket;
    private final String name;
    private final KeyCodec<K> keys;
    private final Codec<V> values;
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
        this.keys = keys;
        this.values = values;
        this.indexes = indexes;
        this.migrations =
                migrations.stream().sorted(Comparator.comparingInt(Migration::number)).toList();
        this.latest = migrations.isEmpty() ? 0 : this.migrations.getLast().number();
    }

    BucketView<K, V> open() {
        History history = bucket.history();
        RecordCodecs<K, V> codecs = codecs(history);
        if (history == null || isDue(history) || !history.current().equals(codecs.row())) {
            return bucket.exclusively(this::change);
        }
        checkRelease(history, codecs.row());
        if (codecs.keySchema.hasFunction() || codecs.valueSchema.hasFunction()) {
            checkRecords(codecs, SAMPLE, true, ProgressListener.NONE);
        }
        return view(codecs, declare(codecs));
    }

    private RecordCodecs<K, V> codecs(@Nullable History history) {
        int had = history == null ? 0 : history.migration();
        return new RecordCodecs<>(name, keys, values, Math.max(had, latest));
    }

    private boolean isDue(History history) {
        return history.isMigrating() || history.migration() < latest;
    }

    private BucketView<K, V> change() {
        History history = bucket.history();
        RecordCodecs<K, V> codecs = codecs(history);
        CodecRow row = codecs.row();
        if (history == null ? latest > 0 && bucket.writable().first() != null : isDue(history)) {
            migrate(history, codecs);
            return view(codecs, declare(codecs));
        }
        if (history != null) {
            checkRelease(history, row);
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
        return view(codecs, declared);
    }

    private void migrate(@Nullable History history, RecordCodecs<K, V> codecs) {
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
        var conversion = new Conversion<>(codecs, after(had));
        if (begun == null) {
            if (history != null) {
                checkSchemas(history, conversion.old());
            }
            RecordCodecs<K, V> trial = conversion.trial();
            checkRecords(trial, Range.all(), false, conversion.progress(0));
            if (history == null) {
                bucket.record(History.of(conversion.old().row(), 0));
            }
            declare(trial);
        }
        conversion.rewrite(bucket, begun);
    }

    /** Returns the migration of a bucket that has had another one, which is not the latest. */
    private Migration<V> after(int had) {
        return migrations.stream().filter(each -> each.number() > had).findFirst().orElseThrow();
    }

    /** Refuses a release from before a migration, even if its codecs can read the new records. */
    private void checkRelease(History history, CodecRow row) {
        if (latest < history.migration() && (latest > 0 || history.retired().contains(row))) {
            throw new IllegalArgumentException(
                    "bucket '%s' has had migration %s, which this program lacks; pass it, or convert the records back with a later one"
                            .formatted(name, history.migration()));
        }
    }

    private void checkSchemas(History history, RecordCodecs<?, ?> codecs) {
        String ofKeys = Evolution.ofKeys(codecs.keySchema, history.keys());
        String ofValues =
                Evolution.ofValues(codecs.valueSchema, history.values(), history.has(codecs.row()));
        for (CodecRow earlier :
                history.schemas()) { // the union has only the newest name of a position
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
        long decoded = 0;
        IllegalArgumentException refusal = null;
        try (Cursor cursor = bucket.writable().scan(range)) {
            while ((refusal == null || (mayBeSame && decoded == 0)) && cursor.next()) {
                try {
                    byte[] again = keys.encode(keys.decode(cursor.key()));
                    codecs.decode(cursor.value(), new Resolution());
                    decoded++;
                    if (!Arrays.equals(again, cursor.key())) {
                        throw new IllegalArgumentException(
                                "the key codec does not find it by its key");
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
                "cannot read %s record %s of bucket '%s': %s. Change the program so that it reads this record, by its codecs or by a Migration, or else replace or delete the record"
                        .formatted(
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

    private BucketView<K, V> view(RecordCodecs<K, V> codecs, List<Declared> declared) {
        History history = bucket.history();
        History.Run run = history == null ? null : history.run();
        boolean isKnown =
                run != null && migrations.stream().anyMatch(each -> each.number() == run.number());
        return new BucketView<>(
                bucket,
                codecs,
                declared,
                run != null && isKnown
                        ? new Conversion<>(codecs, after(run.previous())).trial()
                        : null);
    }
}
