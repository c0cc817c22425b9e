package dev.logkv.engine.base.fs;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Reads ascending ranges of a file through a buffer, and computes their CRC32C. Engine threads
 * only; not thread-safe.
 */
public final class FileChecksums {

    private static final int BUFFER_BYTES = 64 << 10;

    private final StoreFile file;
    private final byte[] buffer = new byte[BUFFER_BYTES];

    /** The range of the file that is in the buffer. */
    private long from;

    private long to;

    public FileChecksums(StoreFile file) {
        this.file = file;
    }

    /** Returns the checksum of a range. */
    public int of(long offset, long length) throws IOException {
        CRC32C crc = new CRC32C();
        long end = offset + length;
        for (long at = offset; at < end; at = Math.min(end, to)) {
            int index = fill(at, 1);
            crc.update(buffer, index, (int) (Math.min(end, to) - at));
        }
        return (int) crc.getValue();
    }

    /** Returns the little-endian number at an offset. */
    public int intAt(long offset) throws IOException {
        return ByteBuffer.wrap(buffer)
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(fill(offset, Integer.BYTES));
    }

    /**
     * Ensures that {@code count} bytes at a file offset are buffered, and returns their index in
     * the buffer.
     */
    private int fill(long offset, int count) throws IOException {
        if (offset < from || offset + count > to) {
            from = offset;
            to = offset + file.read(offset, MemorySegment.ofArray(buffer));
            if (offset + count > to) {
                throw new EOFException(file.name() + " ends at offset " + to);
            }
        }
        return (int) (offset - from);
    }
}
