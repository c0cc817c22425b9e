package dev.logkv.jcache;

import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the total size of a cache's unexpired entries. The store expires entries silently, so the
 * sizes are kept in a histogram by expiry time. An entry is counted until the end of the histogram
 * interval in which it expires. Not thread-safe.
 */
final class Usage {

    /** The most intervals in the histogram. Beyond that, adjacent intervals are merged in pairs. */
    private static final int INTERVALS_MAX = 4096;

    /**
     * The total entry size per interval. The key is the expiry time in milliseconds, shifted right
     * by {@link #shift}.
     */
    private TreeMap<Long, Long> intervals = new TreeMap<>();

    private int shift;
    private long bytes;

    /**
     * Adds an entry's size to the total.
     *
     * @param expiryMillis the expiry time, or {@link Content#NEVER} if the entry does not expire
     */
    void add(long entryBytes, long expiryMillis) {
        bytes += entryBytes;
        intervals.merge(expiryMillis >> shift, entryBytes, Long::sum);
        while (intervals.size() > INTERVALS_MAX) {
            TreeMap<Long, Long> longer = new TreeMap<>();
            intervals.forEach((interval, sum) -> longer.merge(interval >> 1, sum, Long::sum));
            intervals = longer;
            shift++;
        }
    }

    /**
     * Subtracts an entry's size from the total, unless its interval was already dropped as expired.
     */
    void subtract(long entryBytes, long expiryMillis) {
        long interval = expiryMillis >> shift;
        long sum = intervals.getOrDefault(interval, 0L);
        bytes -= Math.min(sum, entryBytes);
        if (sum > entryBytes) {
            intervals.put(interval, sum - entryBytes);
        } else {
            intervals.remove(interval);
        }
    }

    long bytes(long nowMillis) {
        for (Map.Entry<Long, Long> first = intervals.firstEntry();
                first != null && first.getKey() < nowMillis >> shift;
                first = intervals.firstEntry()) {
            bytes -= first.getValue();
            intervals.remove(first.getKey());
        }
        return bytes;
    }
}
