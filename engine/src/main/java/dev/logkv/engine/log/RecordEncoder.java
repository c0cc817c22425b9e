package dev.logkv.engine.log;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Puts one record together in an array of its own, and copies it to where it goes.
 *
 * <p>Everything is copied into the array first and checksummed there: another thread may change the
 * caller's arrays meanwhile, and a checksum that does not match the bytes would turn into a damaged
 * log. A record longer than the array passes through it piece by piece. For one thread at a time.
 */
public final class RecordEncoder {

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /** The longest record that is put together in one piece, in bytes. */
    static final int WHOLE_BYTES_MAX = 128 << 10;

    private static final long OFFSET_STEP = 0x9E3779B97F4A7C15L;
    private static final long MIX = 0xD6E8FEB86659FD93L;

    /** Enough for small records; longer ones have it grow. */
    private static final int BYTES_FIRST = 2 << 10;

    /** Holds the head of any operation with its key, and most whole records. */
    private byte[] bytes = new byte[BYTES_FIRST];

    private final CRC32C crc = new CRC32C();

    private int headBytes;
    private byte[] body = {};
    private int bodyBytes;

    /** Starts a record of one operation. The value is not copied yet. */
    void startOperation(byte kind, int bucket, byte[] key, byte[] value, long expiryMillis) {
        makeRoom((long) Operation.HEAD_BYTES_MAX + key.length + value.length);
        headBytes =
                Operation.writeHead(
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

    /** Starts a record of operations that are encoded already. They are not copied yet. */
    void startBatch(byte[] operations, int length) {
        makeRoom(length);
        headBytes = RecordFormat.HEADER_BYTES;
        body = operations;
        bodyBytes = length;
    }

    private void makeRoom(long payloadBytes) {
        long needed = Math.min(RecordFormat.HEADER_BYTES + payloadBytes, WHOLE_BYTES_MAX);
        if (needed > bytes.length) {
            bytes = new byte[(int) Math.clamp(2L * bytes.length, needed, WHOLE_BYTES_MAX)];
        }
    }

    /** Returns the length of the record, in bytes; may exceed what a record can hold. */
    long recordBytes() {
        return (long) headBytes + bodyBytes;
    }

    /** Returns whether the whole record fits the array, and so can be staged. */
    boolean fitsWhole() {
        return recordBytes() <= WHOLE_BYTES_MAX;
    }

    /**
     * Completes the record and copies it.
     *
     * @param target where to, with room for the record from {@code targetOffset} on
     * @param offset where the record begins in its segment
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
        INT.set(bytes, RecordFormat.LENGTH, (int) recordBytes());
        INT.set(bytes, RecordFormat.SEQUENCE_DELTA, sequenceDelta);
        INT.set(bytes, RecordFormat.TIME_DELTA, timeDelta);
        INT.set(bytes, RecordFormat.DURABLE_DISTANCE, durableDistance);
        int copied = Math.min(bodyBytes, bytes.length - headBytes);
        System.arraycopy(body, 0, bytes, headBytes, copied);
        int filled = headBytes + copied;
        crc.reset();
        crc.update(bytes, RecordFormat.LENGTH, filled - RecordFormat.LENGTH);
        int checksum;
        if (copied == bodyBytes) {
            checksum = checksum(crc.getValue(), seed, offset);
            INT.set(bytes, RecordFormat.CHECKSUM, checksum);
            copyOut(filled, target, targetOffset);
        } else {
            INT.set(bytes, RecordFormat.CHECKSUM, 0);
            copyOut(filled, target, targetOffset);
            copyRest(copied, target, targetOffset + filled);
            checksum = checksum(crc.getValue(), seed, offset);
            target.set(Layouts.U32, targetOffset + RecordFormat.CHECKSUM, checksum);
        }
        body = bytes;
        return checksum;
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

    /** Returns what the checksums of a segment's records are mixed with. */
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
