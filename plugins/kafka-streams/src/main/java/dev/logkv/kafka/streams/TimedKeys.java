package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The key encoding of window and session stores. A slice is a time partition, the equivalent of a
 * segment in Kafka's RocksDB stores.
 *
 * <pre>
 * stored key := slice | changelog key
 * slice := time divided by the slice length, 8 bytes
 * changelog key := key | time, 8 bytes | rest
 * time := start of the window or end of the session
 * </pre>
 *
 * <p>So the entries of one key are adjacent within each slice, and one range deletion removes all
 * expired slices. Kafka's caches expect the entries in this order.
 *
 * @param sliceMillis length of a slice, in milliseconds
 * @param suffixBytes length of time and rest, in bytes
 */
record TimedKeys(long sliceMillis, int suffixBytes) {

    /** A window's suffix: its start, and a 4-byte sequence number that distinguishes duplicates. */
    static final int WINDOW_SUFFIX_BYTES = Long.BYTES + Integer.BYTES;

    /** A session's suffix: its end and its start. */
    static final int SESSION_SUFFIX_BYTES = 2 * Long.BYTES;

    private static final int SLICE_BYTES = Long.BYTES;

    long sliceOf(long time) {
        return time / sliceMillis;
    }

    /** Returns the slice of a stored key. */
    static long sliceOf(byte[] storedKey) {
        return ByteBuffer.wrap(storedKey).getLong();
    }

    /** Returns the lower bound of a slice's stored keys. */
    static byte[] startOf(long slice) {
        return ByteBuffer.allocate(SLICE_BYTES).putLong(slice).array();
    }

    /** Returns the stored keys of a slice and of all later ones. */
    static Range from(long slice) {
        return Range.of(startOf(slice), startOf(Long.MAX_VALUE));
    }

    /** Converts a changelog key to a stored key. */
    byte[] stored(byte[] changelogKey) {
        return inSlice(sliceOf(timeOf(changelogKey)), changelogKey);
    }

    /** Converts a stored key to a changelog key. */
    static byte[] inChangelog(byte[] storedKey) {
        return Arrays.copyOfRange(storedKey, SLICE_BYTES, storedKey.length);
    }

    private static byte[] inSlice(long slice, byte[] bytes) {
        return ByteBuffer.allocate(SLICE_BYTES + bytes.length).putLong(slice).put(bytes).array();
    }

    /** Returns the time in a stored key or a changelog key. */
    long timeOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - suffixBytes);
    }

    Bytes keyOf(byte[] storedKey) {
        return Bytes.wrap(
                Arrays.copyOfRange(storedKey, SLICE_BYTES, storedKey.length - suffixBytes));
    }

    /** Whether the user key in a stored key is within inclusive bounds. A null bound is open. */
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
     * Returns a range that covers a slice's entries within the key and time bounds, and possibly
     * others. For a single key, both bounds have the length of its stored keys.
     *
     * @param from the smallest key, or null
     * @param to the largest key, or null
     * @param earliest the earliest time, 0 or more
     * @param latest the latest time, inclusive
     */
    Range range(long slice, @Nullable Bytes from, @Nullable Bytes to, long earliest, long latest) {
        long start = slice * sliceMillis;
        long last = latest - start < sliceMillis ? latest : start + sliceMillis - 1;
        // Clamp the time bounds to the slice. Wider bounds would also match the entries of longer
        // keys that have the requested key as a prefix.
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
     * Returns an exclusive upper bound for the changelog keys in a range. The bound must also cover
     * user keys that are prefixes of {@code to}. Because the time is appended to the key, their
     * entries sort after {@code to} if the time's first byte is greater than the byte of {@code to}
     * at that position.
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

    /** Returns the length of the shortest prefix of {@code to} that is in the range. */
    private static int shortestPrefix(@Nullable Bytes from, byte[] to) {
        if (from == null) {
            return 0;
        }
        int common = Arrays.mismatch(from.get(), to);
        return common < 0 ? to.length : Math.min(common + 1, from.get().length);
    }

    /** Concatenates a key and a time, and fills the remaining suffix with {@code rest}. */
    private byte[] join(byte[] key, long time, byte rest) {
        byte[] joined = Arrays.copyOf(key, key.length + suffixBytes);
        ByteBuffer.wrap(joined).putLong(key.length, time);
        Arrays.fill(joined, key.length + Long.BYTES, joined.length, rest);
        return joined;
    }
}
