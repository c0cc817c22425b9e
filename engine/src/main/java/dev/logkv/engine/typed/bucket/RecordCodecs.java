package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Codec;
import dev.logkv.KeyCodec;
import dev.logkv.engine.typed.bucket.Rows.CodecRow;
import dev.logkv.engine.typed.codec.Evolution;
import dev.logkv.engine.typed.codec.KeyOrder;
import dev.logkv.engine.typed.codec.Resolution;
import dev.logkv.engine.typed.codec.Schema;
import dev.logkv.engine.typed.codec.Schemas;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The key and value codecs with which an application has opened a bucket. Thread-safe.
 *
 * <p>Records may have been written by other releases of the application, and so may have
 * <em>unknown components</em>, which these codecs lack. A {@link Resolution} adapts the stored
 * bytes for decoding, and an update preserves the unknown components. Decoding errors name the
 * record's key.
 */
final class RecordCodecs<K, V> {

    final String bucket;
    final KeyCodec<K> keys;
    final Codec<V> values;
    final Schema keySchema;
    final Schema valueSchema;
    final KeyOrder<K> order;

    /** The number of the migration after which these codecs apply. */
    final int migration;

    /** Whether a decoded value is known to equal the one that was encoded. */
    final boolean isLossless;

    /**
     * Whether to apply a {@link Resolution} without first trying to decode directly. Set once a
     * record has needed resolving, because other records then probably need it too.
     */
    private volatile boolean resolvesFirst;

    private volatile boolean mayHaveUnknown;

    /** The last history that {@link #check} has accepted. */
    private volatile @Nullable History accepted;

    /** Migrates a stored value, given its key and its bytes; null unless {@link #isTrial}. */
    private final @Nullable BiFunction<byte[], byte[], byte @Nullable []> converter;

    RecordCodecs(String bucket, KeyCodec<K> keys, Codec<V> values, int migration) {
        this(bucket, keys, values, migration, null);
    }

    private RecordCodecs(
            String bucket,
            KeyCodec<K> keys,
            Codec<V> values,
            int migration,
            @Nullable BiFunction<byte[], byte[], byte @Nullable []> converter) {
        this.converter = converter;
        this.bucket = bucket;
        this.keys = requireNonNull(keys);
        this.values = requireNonNull(values);
        this.order = new KeyOrder<>(keys);
        this.keySchema = order.schema();
        this.valueSchema = Schemas.of(values);
        this.migration = migration;
        this.isLossless = Schemas.isLossless(values);
    }

    /**
     * Returns whether these codecs migrate old records while decoding, as in a migration's dry run.
     */
    boolean isTrial() {
        return converter != null;
    }

    /**
     * Returns codecs that read unmigrated records by first applying the function. Their migration
     * number is negated, so that an index built with them gets a fingerprint that no regular codecs
     * have.
     */
    RecordCodecs<K, V> converting(BiFunction<byte[], byte[], byte @Nullable []> function) {
        return new RecordCodecs<>(bucket, keys, values, -migration, function);
    }

    /**
     * Decodes a value, first migrating it if these codecs have a converter. Returns null if the
     * migration drops the record.
     */
    @Nullable V decodeConverted(byte[] key, byte[] stored) {
        byte[] value = converter == null ? stored : converter.apply(key, stored);
        return value == null ? null : decode(key, value);
    }

    CodecRow row() {
        return new CodecRow(keySchema.toString(), valueSchema.toString());
    }

    /**
     * Checks these codecs against the bucket's history, which another handle may have changed.
     *
     * @throws IllegalStateException if another handle has migrated the records
     */
    @SuppressWarnings("ReferenceEquality") // a changed history is a new object
    void check(@Nullable History history) {
        if (history == accepted || history == null) {
            return;
        }
        if (history.isMigrating() || history.migration() != migration) {
            throw new IllegalStateException(
                    "bucket '%s' has had a migration, or is having one, since this handle was opened; open it again with the new codecs"
                            .formatted(bucket));
        }
        if (valueSchema.union(history.values()).hasEarlierPart()) {
            mayHaveUnknown = true;
        }
        accepted = history;
    }

    /** Throws if these codecs would misread records of any schema in the bucket's history. */
    void checkReads(History history) {
        String ofKeys = Evolution.ofKeys(keySchema, history.keys());
        String ofValues = Evolution.ofValues(valueSchema, history.values(), history.has(row()));
        // Check each schema separately too, because their union keeps only the newest name for each
        // component position.
        for (CodecRow earlier : history.schemas()) {
            if (ofValues == null) {
                ofValues = Evolution.ofValues(valueSchema, Schema.parse(earlier.values()), true);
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
                                    bucket,
                                    history.current().plain(),
                                    row().plain()));
        }
    }

    /**
     * Throws if decoding and re-encoding a stored key changes it, since lookups would then miss it.
     */
    void checkKey(byte[] key) {
        if (!Arrays.equals(keys.encode(keys.decode(key)), key)) {
            throw new IllegalArgumentException(
                    "the key codec does not encode the decoded key back to the stored bytes");
        }
    }

    /**
     * Returns the exception that refuses to open the bucket because a record cannot be read or
     * migrated.
     */
    IllegalArgumentException refusal(
            String verb, byte[] key, boolean isFirst, String detail, RuntimeException cause) {
        return new IllegalArgumentException(
                "cannot %s %s record %s of bucket '%s'%s: %s. Change the program so that it reads this record, by its codecs or by a Migration, or else replace or delete the record"
                        .formatted(
                                verb,
                                isFirst ? "the first" : "the",
                                show(key),
                                bucket,
                                detail,
                                cause instanceof IllegalArgumentException
                                        ? cause.getMessage()
                                        : cause),
                cause);
    }

    /**
     * Returns whether stored records may have unknown components. A write must then read the old
     * record to {@link #keep} them.
     */
    boolean mayHaveUnknown() {
        return mayHaveUnknown;
    }

    V decode(byte[] key, byte[] stored) {
        try {
            return decode(stored, new Resolution());
        } catch (RuntimeException e) {
            var named =
                    new IllegalArgumentException(
                            "the record %s of bucket '%s' cannot be decoded: %s"
                                    .formatted(show(key), bucket, e.getMessage()));
            if (e instanceof IllegalArgumentException) {
                named.initCause(e);
                throw named;
            }
            // Rethrow the original: the application may catch its own codec's exception type.
            e.addSuppressed(named);
            throw e;
        }
    }

    /** Decodes a value. The resolution then tells whether it has unknown components. */
    V decode(byte[] stored, Resolution resolution) {
        if (resolvesFirst) {
            return resolved(resolution.known(values, stored), resolution);
        }
        try {
            return values.decode(stored);
        } catch (IllegalArgumentException e) {
            byte[] known = resolution.known(values, stored);
            if (Arrays.equals(known, stored)) {
                throw e;
            }
            V value = resolved(known, resolution);
            resolvesFirst = true;
            return value;
        }
    }

    private V resolved(byte[] known, Resolution resolution) {
        V value = values.decode(known);
        if (resolution.hasUnknown() && !mayHaveUnknown) {
            // The bucket's history does not always reveal unknown components: an imported record
            // can have a schema that the history lacks.
            mayHaveUnknown = true;
        }
        return value;
    }

    /**
     * Returns {@code next} extended by the components of {@code stored} that these codecs do not
     * know.
     */
    byte[] keep(byte[] key, byte[] stored, byte[] next) {
        var resolution = new Resolution();
        try {
            decode(stored, resolution);
        } catch (RuntimeException e) {
            return next; // an unreadable record is replaced as a whole
        }
        try {
            return resolution.hasUnknown() ? Resolution.keep(values, stored, next) : next;
        } catch (IllegalStateException e) {
            throw new IllegalStateException(
                    "cannot update the record %s of bucket '%s': %s"
                            .formatted(show(key), bucket, e.getMessage()),
                    e);
        }
    }

    /** Returns the key of a record as text, for messages. */
    String show(byte[] key) {
        try {
            return text(keys.decode(key));
        } catch (RuntimeException e) {
            return HexFormat.of().formatHex(key) + " (in hexadecimal)";
        }
    }

    static String text(Object key) {
        return key instanceof byte[] bytes ? Arrays.toString(bytes) : "'" + key + "'";
    }
}
