package dev.logkv.engine.base.encoding;

import dev.logkv.LogKVException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.zip.CRC32C;

/**
 * Computes the CRC32C of memory-mapped bytes. It copies them to the heap in chunks first: if the
 * file was truncated, a checksum over the mapping crashes the JVM, whereas a copy throws an error
 * that can be caught.
 */
public final class StoredChecksum {

    /** The chunk size: cheap to allocate, but large enough for an efficient checksum. */
    public static final int PIECE_BYTES = 4 << 10;

    private StoredChecksum() {}

    /** Returns the checksum of an array. */
    public static int of(byte[] bytes) {
        return of(bytes, 0, bytes.length);
    }

    /** Returns the checksum of a range of an array. */
    public static int of(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    /** Returns the checksum of a range of a mapping. */
    public static int of(MemorySegment bytes, long from, long length) {
        byte[] scratch = ScratchArrays.take();
        int checksum = of(bytes, from, length, scratch);
        ScratchArrays.give(scratch);
        return checksum;
    }

    /** Returns the checksum of a range of a mapping, copying it through the caller's buffer. */
    public static int of(MemorySegment bytes, long from, long length, byte[] piece) {
        CRC32C crc = new CRC32C();
        long done = 0;
        while (done < length) {
            int count = (int) Math.min(length - done, piece.length);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, from + done, piece, 0, count);
            crc.update(piece, 0, count);
            done += count;
        }
        MappedReads.settle(); // otherwise a read error would look like corruption
        return (int) crc.getValue();
    }

    /**
     * Verifies the checksum of a range of a mapping.
     *
     * @param part a description of the range, for the error message
     * @throws LogKVException.Corruption if the checksum does not match
     */
    public static void check(
            MemorySegment bytes, long from, long length, int expected, String name, String part) {
        int actual = of(bytes, from, length);
        if (actual != expected) {
            throw mismatch(name, from, part, expected, actual);
        }
    }

    public static LogKVException.Corruption mismatch(
            String name, long offset, String part, int expected, int actual) {
        return new LogKVException.Corruption(
                name,
                offset,
                "checksum mismatch in the %s: stored %08x, computed %08x"
                        .formatted(part, expected, actual));
    }
}
