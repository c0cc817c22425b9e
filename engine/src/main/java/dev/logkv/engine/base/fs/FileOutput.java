package dev.logkv.engine.base.fs;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A buffered sequential file writer that computes a CRC32C per section. Callers can reserve a
 * contiguous part of the buffer and encode into it in place.
 *
 * <p>A large file is written in aligned chunks of {@link StoreFile#CALL_BYTES}. Not thread-safe;
 * engine threads only.
 */
public final class FileOutput implements AutoCloseable {

    /** The largest reservation, which is also the buffer size for a small file. */
    public static final int RESERVED_BYTES_MAX = 1 << 20;

    /**
     * The buffer size for a large file: one chunk plus the largest reservation. So whenever a
     * reservation does not fit, the buffer contains a full chunk to write.
     */
    private static final int BUFFER_BYTES_MAX = StoreFile.CALL_BYTES + RESERVED_BYTES_MAX;

    private static final int SMALL_CALL_BYTES = 32 << 10;

    private final StoreFile file;
    private final Arena arena = Arena.ofConfined();
    private MemorySegment buffer = arena.allocate(RESERVED_BYTES_MAX);
    private ByteBuffer view = buffer.asByteBuffer();
    private final CRC32C crc = new CRC32C();

    /** Bytes written to the file, and bytes in the buffer. */
    private long written;

    private int filled;

    /** The section's offset in the file, and the buffer offset of its first unchecksummed byte. */
    private long sectionStart;

    private int unchecked;

    private int callBytesMax = Integer.MAX_VALUE;

    public FileOutput(StoreFile file) {
        this.file = file;
    }

    /**
     * Writes the rest of the file with small write calls. Linux caches and evicts the bytes of a
     * call as a unit, so one page that is in use could otherwise keep megabytes in memory.
     */
    public void useSmallCalls() {
        callBytesMax = SMALL_CALL_BYTES;
    }

    /** Returns the file offset of the next byte. */
    public long position() {
        return written + filled;
    }

    /** Starts a new section at the current position. */
    public void startSection() {
        sectionStart = position();
        unchecked = filled;
        crc.reset();
    }

    /** Returns the section's length so far, in bytes. */
    public long sectionBytes() {
        return position() - sectionStart;
    }

    /** Returns the CRC32C of the section so far. */
    public int checksum() {
        checksumTo(filled);
        return (int) crc.getValue();
    }

    /** Returns the buffer. {@link #reserve} and {@link #append} may replace it. */
    public MemorySegment buffer() {
        return buffer;
    }

    /**
     * Reserves up to {@value #RESERVED_BYTES_MAX} contiguous bytes in the buffer.
     *
     * @return their offset in the buffer; call {@link #advance} after filling them
     */
    public int reserve(int bytes) throws IOException {
        if (bytes > buffer.byteSize() - filled) {
            makeRoom();
        }
        return filled;
    }

    /** Makes room for the largest reservation. */
    private void makeRoom() throws IOException {
        if (buffer.byteSize() < BUFFER_BYTES_MAX) {
            MemorySegment longer = arena.allocate(BUFFER_BYTES_MAX);
            MemorySegment.copy(buffer, 0, longer, 0, filled);
            buffer = longer;
            view = longer.asByteBuffer();
        }
        if (filled >= StoreFile.CALL_BYTES) {
            write(StoreFile.CALL_BYTES);
        }
    }

    public void advance(int bytes) {
        filled += bytes;
    }

    /** Appends any number of bytes. */
    public void append(MemorySegment source, long from, long length) throws IOException {
        long done = 0;
        while (done < length) {
            if (filled == buffer.byteSize()) {
                makeRoom();
            }
            int count = (int) Math.min(length - done, buffer.byteSize() - filled);
            MemorySegment.copy(source, from + done, buffer, filled, count);
            filled += count;
            done += count;
        }
    }

    public void append(byte[] source) throws IOException {
        append(source, 0, source.length);
    }

    /** Appends a part of an array. */
    public void append(byte[] source, int from, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, RESERVED_BYTES_MAX);
            int at = reserve(count);
            view.clear().put(at, source, from + done, count);
            filled += count;
            done += count;
        }
    }

    /** Appends zeros up to the next multiple of {@code alignment}, a power of two. */
    public void pad(int alignment) throws IOException {
        int bytes = (int) (-position() & alignment - 1);
        int at = reserve(bytes);
        buffer.asSlice(at, bytes).fill((byte) 0);
        advance(bytes);
    }

    /** Writes the buffered bytes. Nothing may be appended afterwards. */
    public void flush() throws IOException {
        write(filled);
    }

    /** Writes the first bytes in the buffer, and moves the rest to its beginning. */
    private void write(int bytes) throws IOException {
        checksumTo(bytes);
        for (int done = 0; done < bytes; ) {
            int count = Math.min(bytes - done, callBytesMax);
            file.write(written + done, buffer.asSlice(done, count));
            done += count;
        }
        written += bytes;
        filled -= bytes;
        unchecked -= bytes;
        MemorySegment.copy(buffer, bytes, buffer, 0, filled);
    }

    private void checksumTo(int end) {
        if (unchecked < end) {
            crc.update(view.limit(end).position(unchecked));
            unchecked = end;
        }
    }

    @Override
    public void close() {
        arena.close();
    }
}
