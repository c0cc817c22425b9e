package dev.logkv.kafka.streams;

import dev.logkv.Range;
import java.nio.ByteBuffer;

/**
 * The keys of an index that orders windows or sessions by time, so that an operator that emits
 * final results reads only those that have closed. Its values are empty.
 *
 * <pre>
 * of a window := 0x80 | start, 8 bytes | key | sequence number, 4 bytes
 * of a session := 0x80 | end, 8 bytes | start, 8 bytes | key
 * </pre>
 *
 * <p>This is the order of Kafka's time-ordered RocksDB stores, and of the cache above them. Index
 * keys sort after all {@link TimedKeys} in the bucket, which start with a non-negative number and
 * so with a byte below 0x80.
 */
record TimeIndex(TimedKeys keys) {

    /** The value of every index entry. */
    static final byte[] VALUE = new byte[0];

    /** On disk: never renumber. */
    private static final byte PREFIX = (byte) 0x80;

    /** Returns the index key for a stored key. */
    byte[] indexKey(byte[] storedKey) {
        byte[] changelogKey = TimedKeys.inChangelog(storedKey);
        int keyBytes = changelogKey.length - keys.suffixBytes();
        return ByteBuffer.allocate(1 + changelogKey.length)
                .put(PREFIX)
                .put(changelogKey, keyBytes, leadingBytes())
                .put(changelogKey, 0, keyBytes)
                .put(changelogKey, keyBytes + leadingBytes(), trailingBytes())
                .array();
    }

    /** Returns the stored key that an index key refers to. */
    byte[] storedKey(byte[] indexKey) {
        int keyBytes = indexKey.length - 1 - keys.suffixBytes();
        return keys.stored(
                ByteBuffer.allocate(indexKey.length - 1)
                        .put(indexKey, 1 + leadingBytes(), keyBytes)
                        .put(indexKey, 1, leadingBytes())
                        .put(indexKey, indexKey.length - trailingBytes(), trailingBytes())
                        .array());
    }

    /** Returns how many bytes of the suffix precede the key in an index key. */
    private int leadingBytes() {
        return keys.suffixBytes() - trailingBytes();
    }

    private int trailingBytes() {
        return keys.suffixBytes() == TimedKeys.WINDOW_SUFFIX_BYTES ? Integer.BYTES : 0;
    }

    /** Returns the index entries from one time to another, both inclusive and at least 0. */
    static Range between(long earliest, long latest) {
        // If latest + 1 overflows, it is still a valid upper bound, because keys compare as
        // unsigned bytes.
        return Range.of(startOf(earliest), startOf(latest + 1));
    }

    private static byte[] startOf(long time) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(PREFIX).putLong(time).array();
    }
}
