package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Encodes and checksums one log record, and copies it to a mapping or staging buffer. Not
 * thread-safe.
 *
 * <p>The bytes are copied into a private array and checksummed there. Another thread may modify the
 * caller's arrays concurrently, and a checksum that does not match the bytes would corrupt the log.
 * A record longer than the array passes through it in chunks.
 */
public final class RecordEncoder {

    /** The longest record that is encoded in a single chunk, in bytes. */
    static final int CHUNK_BYTES_MAX = 128 << 10;

    private static final long OFFSET_STEP = 0x9E3779B97F4A7C15L;
    private static final long MIX = 0xD6E8FEB86659FD93L;

    /** The initial size of the encoding buffer, which grows for longer records. */
    private static final int BYTES_FIRST = 2 << 10;

    /**
     * The encoding buffer. It has room for any operation's header and key, and for most records.
     */
    private byte[] bytes = new byte[BYTES_FIRST];

    private final CRC32C crc = new CRC32C();

    private int encodedBytes;
    private byte[] body = {};
    private int bodyBytes;

    /** Starts a record with one operation. The value is not copied yet. */
    void startOperation(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        makeRoom((long) Operation.HEADER_BYTES_MAX + key.length + value.length);
        encodedBytes =
                Operation.writeHeaderAndKey(
                        bytes,
                        RecordFormat.HEADER_BYTES,
                        kind,
                        bucket,
                        key,
                        value.length,
                        expiryMillis);
        body = value;
        bodyBytes = value.length;
    }

    /** Starts a record of already encoded operations. They are not copied yet. */
    void startBatch(byte[] operations, int length) {
        makeRoom(length);
        encodedBytes = RecordFormat.HEADER_BYTES;
        body = operations;
        bodyBytes = length;
    }

    private void makeRoom(long payloadBytes) {
        // Leave room for the header and for the zero terminator, which has the same length.
        long needed = Math.min(2 * RecordFormat.HEADER_BYTES + payloadBytes, CHUNK_BYTES_MAX);
        if (needed > bytes.length) {
            bytes = new byte[(int) Math.clamp(2L * bytes.length, needed, CHUNK_BYTES_MAX)];
        }
    }

    /** Returns the record's length in bytes, which may exceed the format's limit. */
    long recordBytes() {
        return (long) encodedBytes + bodyBytes;
    }

    /**
     * Returns whether the whole record fits into the encoding buffer. Only then can it be staged.
     */
    boolean fitsOneChunk() {
        return recordBytes() <= CHUNK_BYTES_MAX;
    }

    /**
     * Fills in the record's header and copies the record to the target.
     *
     * @param target must have room for the record at {@code targetOffset}
     * @param offset the record's offset in its segment
     * @return the checksum
     */
    int copyTo(
            MemorySegment target,
            long targetOffset,
            long seed,
            long offset,
            int sequenceDelta,
            int timeDelta,
            int durableDistance) {
        int copied = encodeFirstChunk(sequenceDelta, timeDelta, durableDistance);
        int filled = encodedBytes + copied;
        int checksum;
        if (copied == bodyBytes) {
            checksum = checksum(crc.getValue(), seed, offset);
            Layouts.U32_IN_ARRAY.set(bytes, RecordFormat.CHECKSUM, checksum);
            copyOut(filled, target, targetOffset);
        } else {
            Layouts.U32_IN_ARRAY.set(bytes, RecordFormat.CHECKSUM, 0);
            copyOut(filled, target, targetOffset);
            copyRest(copied, target, targetOffset + filled);
            checksum = checksum(crc.getValue(), seed, offset);
            target.set(Layouts.U32, targetOffset + RecordFormat.CHECKSUM, checksum);
        }
        body = bytes;
        return checksum;
    }

    /**
     * Like {@link #copyTo}, but leaves the record and a zero terminator in the encoding buffer.
     * Both must fit into one chunk.
     *
     * @return the encoding buffer, which is valid until the next record is started
     */
    byte[] encode(long seed, long offset, int sequenceDelta, int timeDelta, int durableDistance) {
        int end = encodedBytes + encodeFirstChunk(sequenceDelta, timeDelta, durableDistance);
        Layouts.U32_IN_ARRAY.set(
                bytes, RecordFormat.CHECKSUM, checksum(crc.getValue(), seed, offset));
        Arrays.fill(bytes, end, end + RecordFormat.HEADER_BYTES, (byte) 0);
        body = bytes;
        return bytes;
    }

    /**
     * Fills the array with the header and as much of the body as fits, and starts the CRC with
     * them. Returns the number of body bytes.
     */
    private int encodeFirstChunk(int sequenceDelta, int timeDelta, int durableDistance) {
        Layouts.U32_IN_ARRAY.set(bytes, RecordFormat.LENGTH, (int) recordBytes());
        Layouts.U32_IN_ARRAY.set(bytes, RecordFormat.SEQUENCE_DELTA, sequenceDelta);
        Layouts.U32_IN_ARRAY.set(bytes, RecordFormat.TIME_DELTA, timeDelta);
        Layouts.U32_IN_ARRAY.set(bytes, RecordFormat.DURABLE_DISTANCE, durableDistance);
        int copied = Math.min(bodyBytes, bytes.length - encodedBytes);
        System.arraycopy(body, 0, bytes, encodedBytes, copied);
        crc.reset();
        crc.update(bytes, RecordFormat.LENGTH, encodedBytes + copied - RecordFormat.LENGTH);
        return copied;
    }

    private void copyRest(int copied, MemorySegment target, long targetOffset) {
        long to = targetOffset;
        for (int from = copied; from < bodyBytes; ) {
            int piece = Math.min(bodyBytes - from, bytes.length);
            System.arraycopy(body, from, bytes, 0, piece);
            crc.update(bytes, 0, piece);
            copyOut(piece, target, to);
            from += piece;
            to += piece;
        }
    }

    private void copyOut(int count, MemorySegment target, long targetOffset) {
        MemorySegment.copy(bytes, 0, target, ValueLayout.JAVA_BYTE, targetOffset, count);
    }

    /** Returns the seed that is mixed into the checksums of a segment's records. */
    public static long seed(UUID storeId, long segment) {
        return mix(
                storeId.getMostSignificantBits()
                        ^ mix(storeId.getLeastSignificantBits() ^ mix(segment)));
    }

    /** Returns the checksum to store, from the CRC32C of the record's bytes. */
    public static int checksum(long crc, long seed, long offset) {
        return (int) (crc ^ mix(seed + offset * OFFSET_STEP));
    }

    private static long mix(long word) {
        long mixed = (word ^ (word >>> 32)) * MIX;
        mixed = (mixed ^ (mixed >>> 29)) * OFFSET_STEP;
        return mixed ^ (mixed >>> 32);
    }
}
