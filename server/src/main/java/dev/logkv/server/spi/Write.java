package dev.logkv.server.spi;

import org.jspecify.annotations.Nullable;

/**
 * A put or a delete of one key.
 *
 * @param value null for a delete
 * @param deadline when the store expires the value, in epoch milliseconds; or {@link #NO_DEADLINE}
 * @param serial a number that orders this write among the writes of its commit
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Write(byte[] key, byte @Nullable [] value, long deadline, long serial) {
    public static final long NO_DEADLINE = -1;

    /** The estimated heap overhead of a write, which also covers its framing in a batch. */
    public static final int OVERHEAD_BYTES = 128;

    /** Returns what this write counts towards {@link Effects#bytes}. */
    public long bytes() {
        return (long) OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
    }
}
