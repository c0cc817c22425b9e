package dev.logkv.engine.log;

import dev.logkv.LogKVException;
import dev.logkv.engine.codec.Envelope;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.fs.Directory;
import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Locale;

/**
 * A segment file as recovery finds it, mapped, before anybody has judged what is in it.
 *
 * @param directory that it is in
 * @param number the number in its name
 * @param file open
 * @param bytes the whole file
 * @param arena owns the mapping
 */
public record SegmentImage(
        Directory directory, long number, StoreFile file, MemorySegment bytes, Arena arena) {

    /** Indexes have 32 bits for an offset. No writer makes half of that. */
    public static final long BYTES_MAX = 1L << 32;

    /** So much is loaded at a time, in bytes; a power of two. */
    public static final int PIECE_BYTES = 256 << 10;

    /** The page with the header. */
    private static final int HEAD_BYTES = 4 << 10;

    /**
     * Opens a segment.
     *
     * @param writable whether it may be mended
     * @throws LogKVException.Corruption if the file is longer than any segment
     */
    public static SegmentImage open(Directory directory, long number, boolean writable)
            throws IOException {
        StoreFile file = directory.open(SegmentFiles.name(number));
        Arena arena = directory.newArena();
        try {
            long size = file.size();
            if (size > BYTES_MAX) {
                throw new LogKVException.Corruption(
                        file.name(),
                        BYTES_MAX,
                        String.format(Locale.ROOT, "a segment cannot have %,d bytes", size));
            }
            file.read(0, MemorySegment.ofArray(new byte[HEAD_BYTES])); // or a fault reads megabytes
            return new SegmentImage(
                    directory, number, file, file.map(size, writable, arena), arena);
        } catch (Throwable failure) {
            arena.close();
            file.close();
            throw failure;
        }
    }

    /**
     * Has the pieces in memory that a part lies in, by calls: a page fault on a slow device would
     * hold up every thread of the JVM. To be called right before the part is touched, because what
     * was loaded long ago may have been thrown out.
     */
    void load(long from, long to) {
        for (long at = from & -PIECE_BYTES; at < to; at = pieceEnd(at)) {
            directory.load(name(), bytes, at, pieceEnd(at) - at);
        }
    }

    /** Returns where the piece ends that an offset lies in. */
    long pieceEnd(long offset) {
        return pieceEnd(offset, bytes.byteSize());
    }

    /** Returns the same for a file of some length. */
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

    /** Returns whether it was prepared, and has no header since as far as the device knows. */
    public boolean isBlank() throws IOException {
        return isRecycled() || isZero();
    }

    /**
     * Returns whether it was another segment before, and no header was ever made durable since.
     * Records without one can be in it: pages of the first use that power was lost in.
     */
    public boolean isRecycled() throws IOException {
        try {
            return bytes.byteSize() >= SegmentHeader.BYTES
                    && SegmentHeader.isRecycled(bytes, number);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    /** As above, under its new name or still under the old one. */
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
     * @throws LogKVException.Corruption if it is damaged
     */
    public SegmentHeader header() throws IOException {
        try {
            return SegmentHeader.read(bytes, name(), number);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    /** Returns whether the header is whole, though it may be another file's. */
    public boolean hasIntactHeader() throws IOException {
        try {
            return Envelope.isIntact(bytes);
        } catch (InternalError e) {
            throw new IOException("cannot read the header of " + name(), e);
        }
    }

    /** Fills the file with zeros from an offset on, and forces it. */
    public void zeroFrom(long offset) throws IOException {
        try {
            for (long at = offset; at < bytes.byteSize(); at = pieceEnd(at)) {
                load(at, pieceEnd(at));
                bytes.asSlice(at, pieceEnd(at) - at).fill((byte) 0);
            }
            MappedReads.settle();
        } catch (InternalError e) {
            MappedStores.tryPages(file, offset, bytes.byteSize()); // which says why
            throw new IOException("cannot write to " + name() + " at offset " + offset, e);
        }
        file.force(bytes.asSlice(offset));
    }

    /**
     * Makes this an empty segment. The zeros are durable before the header is there: with it, old
     * records after it would be taken for the log.
     */
    public void startAgain(SegmentHeader header) throws IOException {
        zeroFrom(0);
        try {
            header.write(bytes);
            MappedReads.settle();
        } catch (InternalError e) {
            throw new IOException("cannot write the header of " + name(), e);
        }
        file.force(bytes.asSlice(0, SegmentHeader.BYTES));
    }

    /** Writes bytes once more that are there already. */
    public void writeAgain(long offset, MemorySegment buffer) throws IOException {
        load(offset, offset + buffer.byteSize());
        try {
            buffer.copyFrom(bytes.asSlice(offset, buffer.byteSize()));
            MappedReads.settle(); // or what was not read would be written
        } catch (InternalError e) {
            throw new IOException("cannot read " + name() + " at offset " + offset, e);
        }
        file.write(offset, buffer);
    }

    /**
     * Says that the file was shortened or lengthened: its length was durable before its first use,
     * so no crash explains another one.
     *
     * @param expected the length that it should have, at least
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
        arena.close();
        file.close();
    }
}
