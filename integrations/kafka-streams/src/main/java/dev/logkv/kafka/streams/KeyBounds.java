package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.Stores;
import org.jspecify.annotations.Nullable;

/** Ranges of keys as Kafka Streams has them: both ends belong to them. */
final class KeyBounds {

    private KeyBounds() {}

    /** Returns the range from one key to another, which belongs to it. Null leaves an end open. */
    static Range range(byte @Nullable [] from, byte @Nullable [] to) {
        return Range.of(from, to == null ? null : Arrays.copyOf(to, to.length + 1));
    }

    /**
     * Whether a range has its ends in the wrong order. It is empty then. This is mostly a mistake,
     * so Kafka's own store is asked too: it logs the warning that its users know.
     */
    static boolean areInverted(@Nullable Bytes from, @Nullable Bytes to) {
        if (from == null || to == null || from.compareTo(to) <= 0) {
            return false;
        }
        Stores.inMemoryKeyValueStore("inverted").get().range(from, to).close();
        return true;
    }
}
