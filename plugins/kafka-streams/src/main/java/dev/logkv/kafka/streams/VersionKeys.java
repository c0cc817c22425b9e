package dev.logkv.kafka.streams;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * The entry encoding of a versioned store. The keys are {@link TimedKeys} whose time is the
 * version's end (valid-to time), so versions that expire together are adjacent.
 *
 * <pre>
 * rest := 0 for a version, 1 for a deletion; plus 2 for history that ends at Long.MAX_VALUE
 * value of a version := start, 8 bytes | value
 * value of a deleted version := bitwise complement of its start, 8 bytes
 * value of a deletion := empty
 * </pre>
 *
 * <p>The latest version has the time Long.MAX_VALUE, so it sorts last and does not expire. A
 * deletion ends at its own timestamp; the key is absent from then until the next version. A
 * deletion that arrives after a later version is stored as a deleted version instead, and expires
 * with its end, as in Kafka's store.
 */
record VersionKeys(TimedKeys keys) {

    /** The end of a version that is still valid, as {@code put} returns it. */
    static final long LATEST = VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;

    /** The last key byte of a version, as opposed to a deletion. On disk: never renumber. */
    private static final byte VERSION = 0;

    private static final byte DELETION = 1;

    /**
     * A flag in the last key byte that marks a superseded version or a deletion which ends at
     * Long.MAX_VALUE. Without the flag, such a version would have the latest version's key.
     */
    private static final byte AT_END_OF_TIME = 2;

    static VersionKeys of(Retention retention) {
        return new VersionKeys(new TimedKeys(retention.sliceMillis(), Long.BYTES + 1));
    }

    byte[] ofVersion(Bytes key, long end) {
        return end == LATEST ? stored(key, Long.MAX_VALUE, VERSION) : inHistory(key, end, VERSION);
    }

    byte[] ofDeletion(Bytes key, long time) {
        return inHistory(key, time, DELETION);
    }

    private byte[] inHistory(Bytes key, long end, byte kind) {
        return stored(key, end, end == Long.MAX_VALUE ? (byte) (kind | AT_END_OF_TIME) : kind);
    }

    private byte[] stored(Bytes key, long time, byte kind) {
        return keys.stored(
                ByteBuffer.allocate(key.get().length + Long.BYTES + 1)
                        .put(key.get())
                        .putLong(time)
                        .put(kind)
                        .array());
    }

    private static boolean isDeletion(byte[] storedKey) {
        return (storedKey[storedKey.length - 1] & DELETION) != 0;
    }

    /** Returns the end of the version under a stored key, or {@link #LATEST}. */
    long endOf(byte[] storedKey) {
        long time = keys.timeOf(storedKey);
        return time == Long.MAX_VALUE && storedKey[storedKey.length - 1] == VERSION ? LATEST : time;
    }

    /**
     * A decoded version and its validity interval.
     *
     * @param start the valid-from time
     * @param end the valid-to time; {@link #LATEST} if it has not been superseded
     * @param value empty for a deletion
     * @param isDeletion whether the key was absent in this interval
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Version(long start, long end, byte[] value, boolean isDeletion) {}

    Version version(byte[] storedKey, byte[] row) {
        long end = endOf(storedKey);
        if (isDeletion(storedKey)) {
            return new Version(end, end, row, true);
        }
        ByteBuffer bytes = ByteBuffer.wrap(row);
        long start = bytes.getLong();
        if (start < 0) {
            return new Version(~start, end, new byte[0], true);
        }
        byte[] value = new byte[bytes.remaining()];
        bytes.get(value);
        return new Version(start, end, value, false);
    }

    /**
     * Encodes the stored value of a version.
     *
     * @param value the user's value, or null for a deleted version
     */
    static byte[] row(long start, byte @Nullable [] value) {
        return value == null
                ? ByteBuffer.allocate(Long.BYTES).putLong(~start).array()
                : ByteBuffer.allocate(Long.BYTES + value.length).putLong(start).put(value).array();
    }
}
