package dev.logkv.engine.base.cache;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Tells which entries are hot, by counting their recent misses. Time is measured in the bytes of
 * all misses, so an entry is hot if it keeps returning within an interval, such as before the
 * others could fill half of the cache. Thread-safe; a race or a collision only loses a count.
 */
final class MissHistory {

    // An entry has the time of the last miss in KiB, then the count, and then a tag.
    private static final int TIME_BITS = 40;
    private static final long TIME_MASK = (1L << TIME_BITS) - 1;
    private static final int TAG_SHIFT = TIME_BITS + 6;
    private static final int KIB_BITS = 10;

    private final AtomicLongArray entries;
    private final AtomicLong missedBytes = new AtomicLong();

    MissHistory(int slots) {
        entries = new AtomicLongArray(slots);
    }

    /** Counts a miss, and returns whether the entry has had some misses in a row, at most 64. */
    boolean isHot(long hash, int bytes, int misses, long intervalBytes) {
        long now = missedBytes.addAndGet(bytes) >> KIB_BITS;
        int slot = (int) Math.unsignedMultiplyHigh(hash, entries.length());
        long tag = hash << TAG_SHIFT;
        long entry = entries.getOpaque(slot);
        boolean isQuick =
                (entry ^ tag) >>> TAG_SHIFT == 0
                        && ((now - entry) & TIME_MASK) <= intervalBytes >> KIB_BITS;
        long count = isQuick ? ((entry ^ tag) >>> TIME_BITS) + 1 : 1;
        entries.setOpaque(slot, count >= misses ? 0 : tag | count << TIME_BITS | (now & TIME_MASK));
        return count >= misses;
    }
}
