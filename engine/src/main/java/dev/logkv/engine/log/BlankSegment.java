package dev.logkv.engine.log;

import dev.logkv.engine.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * A segment that was prepared and not used yet: a durable file, mapped, of zeros or recycled.
 *
 * @param number the number in its name
 * @param file open
 * @param bytes the whole file
 * @param arena owns the mapping
 * @param prefaultGuard that of the segment which begins here
 */
public record BlankSegment(
        long number, StoreFile file, MemorySegment bytes, Arena arena, PrefaultGuard prefaultGuard)
        implements AutoCloseable {

    public BlankSegment(long number, StoreFile file, MemorySegment bytes, Arena arena) {
        this(number, file, bytes, arena, new PrefaultGuard(SegmentHeader.BYTES));
    }

    /** Returns the length of the file in bytes. */
    public long capacity() {
        return bytes.byteSize();
    }

    /**
     * Writes a zero after the place of the header, where there is one: a call says why the page
     * cannot be stored to. Engine threads only.
     */
    public void tryHeader() throws IOException {
        MappedStores.tryPages(file, SegmentHeader.BYTES, SegmentHeader.BYTES + 1);
    }

    /** As {@link Segment#touch}, for the writer who begins here soon, or has. */
    public long touch(long from, long to) {
        return prefaultGuard.touch(file, bytes, from, to);
    }

    /** Closes file and mapping; the file stays, and the next recovery finds it. */
    @Override
    public void close() throws IOException {
        prefaultGuard.end();
        arena.close();
        file.close();
    }
}
