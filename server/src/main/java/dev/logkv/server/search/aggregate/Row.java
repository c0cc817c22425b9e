package dev.logkv.server.search.aggregate;

import dev.logkv.server.search.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A document or a group that passes through an aggregation.
 *
 * @param number the document, or 0 for a group
 * @param slots the values that the steps have computed
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Row(long number, @Nullable Value[] slots) {
    private static final int OVERHEAD_BYTES = 48;

    /** Estimates the heap size. */
    public long bytes() {
        long bytes = OVERHEAD_BYTES;
        for (Value value : slots) {
            bytes += Integer.BYTES + Value.bytesOf(value);
        }
        return bytes;
    }
}
