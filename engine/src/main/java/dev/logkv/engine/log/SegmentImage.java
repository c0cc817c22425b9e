package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An existing segment file, opened and mapped but not yet validated. It is the input of recovery
 * and of tailing.
 *
 * @param files the log that contains the file
 * @param number the segment number in the file name
 * @param file the open file
 * @param bytes the mapping of the whole file
 * @param arena owns the mapping
 */
public record SegmentImage(
        LogFiles files, long number, StoreFile file, MemorySegment bytes, Arena arena) {

    /** Maximum file size, since memtables use 32-bit offsets. Writers stay below half of it. */
    public static final long BYTES_MAX = 1L << 32;

    /** Bytes loaded into the page cache at a time; a power of two. */
    public static final int PIECE_BYTES = 256 << 10;

    /** The size of the file's first page, which contains the header. */
    private static final int FIRST_PAGE_BYTES = 4 << 10;

    /**
     * Opens and maps a segment file.
     *
     * @param writable whether recovery may repair it
     * @throws LogKVException.Corruption if the file is longer than {@link #BYTES_MAX}
     */
    public static SegmentImage open(Directory directory, long number, boolean writable)
            throws IOException {
        return map(
                LogFiles.of(directory),
                number,
                directory.open(SegmentFiles.name(number)),
                writable);
    }

    /** Like {@link #open}, but read-only, and returns null if the file does not exist. */
    public static @Nullable SegmentImage openIfPresent(LogFiles files, long number)
            throws IOException {
        StoreFile file = files.open(number);
        return file == null ? null : map(files, number, file, false);
    }

    private static SegmentImage map(LogFiles files, long number, StoreFile file, boolean writable)
            throws IOException {
        Arena arena = files.newArena();
        try {
            long size = file.size();
            if (size > BYTES_MAX) {
                throw new LogKVException.Corruption(
                        file.name(),
                        BYTES_MAX,
                        String.format(
                                Locale.ROOT,
                                "the file has %,d bytes, which exceeds the maximum segment size",
                                size));
            }
            // Load the header's page with a read call, because a page fault would read megabytes.
            file.read(0, MemorySegment.ofArray(new byte[FIRST_PAGE_BYTES]));
            return new SegmentImage(files, number, file, file.map(size, writable, arena), arena);
        } catch (Throwable failure) {
            arena.close();
            file.close();
            throw failure;
        }
    }

    /**
     * Loads the chunks that overlap a range with read calls, because a page fault on a slow disk
     * can stall every thread of the JVM. Call this right before the access, since pages loaded
     * earlier may have been evicted.
     */
    void load(long from, long to) {
        for (long at = from & -PIECE_BYTES; at < to; at = pieceEnd(at)) {
            files.load(number, bytes, at, pieceEnd(at) - at);
        }
    }

    /** Returns the end of the chunk that contains an offset. */
    long pieceEnd(long offset) {
        return pieceEnd(offset, bytes.byteSize());
    }

    /** Returns the end of the chunk that contains an offset, in a file of the given length. */
    public static long pieceEnd(long offset, long fileBytes) {
        return Math.min((offset & -PIECE_BYTES) + PIECE_BYTES, fileBytes);
    }

    /**
     * Returns whether only zeros follow an offset.
     *
     * @throws InternalError if the bytes cannot be read
     */
    boolean isZeroFrom(long offset) {
        boolean zero = true;
        for (long at = offset; zero && at < bytes.byteSize(); at = pieceEnd(at)) {
            load(at, pieceEnd(at));
            zero = Zeros.isZero(bytes, at, pieceEnd(at));
        }
        return zero;
    }

    public String name() {
        return SegmentFiles.name(number);
    }

    /** Returns whether the file was prepared but has no header: it is recycled or all zeros. */
    public boolean isBlank() throws IOException {
        return isRecycled() || isZero();
    }

    /**
     * Returns whether the file was recycled for this segment and its new header never became
     * durable. It may still contain new records, if a power failure lost the first page but not
     * later ones.
     */
    public boolean isRecycled() throws IOException {
        try {
            return bytes.byteSize() >= SegmentHeader.BYTES
                    && SegmentHeader.isRecycled(bytes, number);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    /** Like {@link #isRecycled}, but also true if the file still has its old name. */
    public boolean wasToBeRecycled() throws IOException {
        try {
            return bytes.byteSize() >= SegmentHeader.BYTES && SegmentHeader.isRecycled(bytes);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    private boolean isZero() throws IOException {
        try {
            return bytes.byteSize() >= SegmentHeader.BYTES
                    && Zeros.isZero(bytes, 0, SegmentHeader.BYTES)
                    && isZeroFrom(SegmentHeader.BYTES);
        } catch (InternalError e) {
            throw new IOException("cannot read " + name(), e);
        }
    }

    /**
     * Reads the header.
     *
     * @throws LogKVException.Corruption if it is corrupt
     */
    public SegmentHeader header() throws IOException {
        try {
            return SegmentHeader.read(bytes, file.name(), number);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    /** Returns whether the header is intact. It may still belong to another segment or store. */
    public boolean hasIntactHeader() throws IOException {
        try {
            return Envelope.isIntact(bytes);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    /** Zeros the file from an offset to its end, and fsyncs it. */
    public void zeroFrom(long offset) throws IOException {
        // A mapping may only be accessed by copies, so not by MemorySegment.fill; see MappedReads.
        MemorySegment zeros = MemorySegment.ofArray(new byte[PIECE_BYTES]);
        try {
            for (long at = offset; at < bytes.byteSize(); at = pieceEnd(at)) {
                load(at, pieceEnd(at));
                MemorySegment.copy(zeros, 0, bytes, at, pieceEnd(at) - at);
            }
            MappedReads.settle();
        } catch (InternalError e) {
            MappedStores.tryPages(file, offset, bytes.byteSize()); // throws with the reason
            throw new IOException("cannot write to " + name() + " at offset " + offset, e);
        }
        file.fsync(bytes.asSlice(offset));
    }

    /**
     * Reinitializes the file as an empty segment. The zeros are made durable before the header is
     * written; otherwise old records after the header could be replayed.
     */
    public void startAgain(SegmentHeader header) throws IOException {
        zeroFrom(0);
        try {
            header.write(bytes);
            MappedReads.settle();
        } catch (InternalError e) {
            throw new IOException("cannot write the header of " + name(), e);
        }
        file.fsync(bytes.asSlice(0, SegmentHeader.BYTES));
    }

    /** Rewrites a range with its current content, so that its pages are dirty again. */
    public void writeAgain(long offset, MemorySegment buffer) throws IOException {
        load(offset, offset + buffer.byteSize());
        try {
            buffer.copyFrom(bytes.asSlice(offset, buffer.byteSize()));
            MappedReads.settle(); // never write bytes from a failed read
        } catch (InternalError e) {
            throw new IOException("cannot read " + name() + " at offset " + offset, e);
        }
        file.write(offset, buffer);
    }

    /**
     * Returns the exception for a file of the wrong length. The length is durable before a
     * segment's first use, so a crash cannot explain it.
     *
     * @param expected the expected length, or the minimum length
     */
    public LogKVException.Corruption lengthIsWrong(long expected) {
        return new LogKVException.Corruption(
                name(),
                Math.min(expected, bytes.byteSize()),
                String.format(
                        Locale.ROOT,
                        "the file has %,d bytes, expected %,d",
                        bytes.byteSize(),
                        expected));
    }

    public void close() throws IOException {
        try (file) {
            arena.close();
        }
    }
}
