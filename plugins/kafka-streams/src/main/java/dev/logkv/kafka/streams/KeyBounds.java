package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;

/** Helpers for Kafka's key ranges, in which both bounds are inclusive. */
final class KeyBounds {

    private KeyBounds() {}

    /** Converts inclusive bounds to a {@link Range}. A null bound leaves that end open. */
    static Range range(byte @Nullable [] from, byte @Nullable [] to) {
        return Range.of(from, to == null ? null : Arrays.copyOf(to, to.length + 1));
    }

    /**
     * Whether {@code from} is greater than {@code to}, which makes the range empty. That is usually
     * a mistake, so the range is also passed to one of Kafka's stores, which logs Kafka's usual
     * warning.
     */
    static boolean areInverted(@Nullable Bytes from, @Nullable Bytes to) {
        if (from == null || to == null || from.compareTo(to) <= 0) {
            return false;
        }
        Stores.inMemoryKeyValueStore("inverted").get().range(from, to).close();
        return true;
    }
}
