package dev.logkv.kafka.streams;

import java.util.function.UnaryOperator;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a state store's keys and values in its bucket. If a new version of the
 * application needs another layout, {@link Relayout} rewrites the entries.
 *
 * @param values the value format
 * @param keys the key encoding; null for a plain key-value store
 * @param hasTimeIndex whether the bucket also has a {@link TimeIndex}
 */
record Layout(ValueFormat values, @Nullable TimedKeys keys, boolean hasTimeIndex) {

    /**
     * Returns a function that converts stored keys from an old layout to this one, or null if that
     * is impossible.
     */
    @Nullable UnaryOperator<byte[]> keysFrom(Layout old) {
        TimedKeys next = keys;
        if (next == null) {
            return old.keys == null ? UnaryOperator.identity() : null;
        }
        return old.keys != null && next.suffixBytes() == old.keys.suffixBytes()
                ? storedKey -> next.stored(TimedKeys.inChangelog(storedKey))
                : null;
    }

    /**
     * Returns a function that converts values from an old layout to this one, or null if that is
     * impossible.
     */
    @Nullable UnaryOperator<byte[]> valuesFrom(Layout old) {
        if (values == old.values) {
            return UnaryOperator.identity();
        }
        if (values == ValueFormat.TIMESTAMPED && old.values == ValueFormat.PLAIN) {
            return TimestampedBytesStore::convertToTimestampedFormat;
        }
        if (values == ValueFormat.HEADERS) {
            boolean isSession =
                    keys != null && keys.suffixBytes() == TimedKeys.SESSION_SUFFIX_BYTES;
            return old.values == ValueFormat.TIMESTAMPED || isSession
                    ? HeadersBytesStore::convertToHeaderFormat
                    : HeadersBytesStore::convertFromPlainToHeaderFormat;
        }
        return null;
    }
}
