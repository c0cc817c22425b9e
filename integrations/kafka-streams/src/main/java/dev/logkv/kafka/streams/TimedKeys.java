package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The stored keys of windows and sessions.
 *
 * <pre>
 * stored key := slice | key in the changelog
 * slice := time divided by the length of slices, 8 bytes
 * key in the changelog := key | time, 8 bytes | rest
 * time := start of the window or end of the session
 * </pre>
 *
 * <p>So the entries of one key lie together in each slice, and the removal of a range takes all
 * that have expired. Kafka's caches expect the entries in this order.
 *
 * @param sliceMillis length of a slice, in milliseconds
 * @param suffixBytes length of time and rest, in bytes
 */
record TimedKeys(long sliceMillis, int suffixBytes) {

    /** After a window's start comes a number of four bytes that tells duplicates apart. */
    static final int WINDOW_SUFFIX_BYTES = Long.BYTES + Integer.BYTES;

    /** After a session's end comes its start. */
    static final int SESSION_SUFFIX_BYTES = 2 * Long.BYTES;

    private static final int SLICE_BYTES = Long.BYTES;

    long sliceOf(long time) {
        return time / sliceMillis;
    }

    /** Returns the slice of a stored key. */
    static long sliceOf(byte[] storedKey) {
        return ByteBuffer.wrap(storedKey).getLong();
    }

    /** Returns the least stored key that a slice can have. */
    static byte[] startOf(long slice) {
        return ByteBuffer.allocate(SLICE_BYTES).putLong(slice).array();
    }

    /** Returns the stored keys of a slice and of all later ones. */
    static Range from(long slice) {
        return Range.of(startOf(slice), startOf(Long.MAX_VALUE));
    }

    /** Returns the stored key for one of the changelog. */
    byte[] stored(byte[] changelogKey) {
        return inSlice(sliceOf(timeOf(changelogKey)), changelogKey);
    }

    /** Returns the key in the changelog for a stored one. */
    static byte[] inChangelog(byte[] storedKey) {
        return Arrays.copyOfRange(storedKey, SLICE_BYTES, storedKey.length);
    }

    private static byte[] inSlice(long slice, byte[] bytes) {
        return ByteBuffer.allocate(SLICE_BYTES + bytes.length).putLong(slice).put(bytes).array();
    }

    /** Returns the time in a stored key or in one of the changelog. */
    long timeOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - suffixBytes);
    }

    Bytes keyOf(byte[] storedKey) {
        return Bytes.wrap(
                Arrays.copyOfRange(storedKey, SLICE_BYTES, storedKey.length - suffixBytes));
    }

    /** Whether a stored key has a key within bounds, which are null if they are open. */
    boolean isWithin(@Nullable Bytes from, @Nullable Bytes to, byte[] storedKey) {
        int end = storedKey.length - suffixBytes;
        return (from == null || compare(storedKey, end, from) >= 0)
                && (to == null || compare(storedKey, end, to) <= 0);
    }

    private static int compare(byte[] storedKey, int end, Bytes key) {
        byte[] bytes = key.get();
        return Arrays.compareUnsigned(storedKey, SLICE_BYTES, end, bytes, 0, bytes.length);
    }

    /**
     * Returns a range of a slice that has all its entries of some keys and times. It may have
     * others, too. For a single key, both bounds are as long as its stored keys.
     *
     * @param from the least key, or null
     * @param to the greatest key, or null
     * @param earliest the earliest time, 0 or more
     * @param latest the latest time, which belongs to the range
     */
    Range range(long slice, @Nullable Bytes from, @Nullable Bytes to, long earliest, long latest) {
        long start = slice * sliceMillis;
        long last = latest - start < sliceMillis ? latest : start + sliceMillis - 1;
        // Wider times would take in the longer keys that begin with a bound.
        long first = Math.max(earliest, start);
        return Range.of(
                inSlice(slice, low(from, to, first)),
                to == null ? startOf(slice + 1) : inSlice(slice, high(from, to, last)));
    }

    private byte[] low(@Nullable Bytes from, @Nullable Bytes to, long earliest) {
        if (from == null) {
            return new byte[0];
        }
        byte[] key = from.get();
        return from.equals(to) ? join(key, earliest, (byte) 0) : key;
    }

    /**
     * Returns an exclusive upper bound for the keys in the changelog that can be in a range. A
     * prefix of the greatest key sorts after it if its time begins with a greater byte than the key
     * has there.
     */
    private byte[] high(@Nullable Bytes from, Bytes to, long latest) {
        byte[] key = to.get();
        int firstOfTime = (int) (latest >>> (Long.SIZE - Byte.SIZE));
        for (int i = shortestPrefix(from, key); i < key.length; i++) {
            if (Byte.toUnsignedInt(key[i]) <= firstOfTime) {
                byte[] high = Arrays.copyOf(key, i + 1);
                high[i] = (byte) (firstOfTime + 1);
                return high;
            }
        }
        return join(key, latest, (byte) 0xff);
    }

    /** Returns the length of the shortest prefix of the greatest key that is in the range. */
    private static int shortestPrefix(@Nullable Bytes from, byte[] to) {
        if (from == null) {
            return 0;
        }
        int common = Arrays.mismatch(from.get(), to);
        return common < 0 ? to.length : Math.min(common + 1, from.get().length);
    }

    /** Returns a key, a time, and a rest of equal bytes. */
    private byte[] join(byte[] key, long time, byte rest) {
        byte[] joined = Arrays.copyOf(key, key.length + suffixBytes);
        ByteBuffer.wrap(joined).putLong(key.length, time);
        Arrays.fill(joined, key.length + Long.BYTES, joined.length, rest);
        return joined;
    }
}
