package dev.logkv.kafka.streams;

import java.util.function.UnaryOperator;
import org.apache.kafka.streams.state.HeadersBytesStore;
import org.apache.kafka.streams.state.TimestampedBytesStore;
import org.jspecify.annotations.Nullable;

/**
 * How a state store lies in its bucket. If an application changes it, {@link Relayout} writes the
 * entries anew.
 *
 * @param values what is before each value
 * @param keys what is around each key; null if the keys have no time
 * @param hasTimeIndex whether the bucket also has a {@link TimeIndex}
 */
record Layout(ValueFormat values, @Nullable TimedKeys keys, boolean hasTimeIndex) {

    /**
     * Returns what makes a stored key of this layout from one of another, or null if nothing can.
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

    /** Returns what makes a value of this layout from one of another, or null if nothing can. */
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
