package dev.logkv.jcache;

import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the total size of a cache's unexpired entries. The store expires entries silently, so the
 * sizes are kept in a histogram by expiry time. An entry counts until the end of its interval. Not
 * thread-safe.
 */
final class Usage {

    /** With more intervals than this, each becomes twice as long. */
    private static final int INTERVALS_MAX = 4096;

    /** Bytes by expiry time in milliseconds, shifted right by {@link #shift}. */
    private TreeMap<Long, Long> intervals = new TreeMap<>();

    private int shift;
    private long bytes;

    /**
     * @param expiryMillis {@link Content#NEVER} if the entry does not expire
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

    /** Does nothing for an entry whose interval has ended. */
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
