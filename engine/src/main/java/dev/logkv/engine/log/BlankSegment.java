package dev.logkv.engine.log;

import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * A prepared segment file that has no header or records yet. The file is durable and mapped, and is
 * either zero-filled or recycled.
 *
 * @param number the segment number in the file name
 * @param file the open file
 * @param bytes the mapping of the whole file
 * @param arena owns the mapping
 * @param prefaultGuard passed on to the {@link Segment} that starts in this file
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
     * Finds out why an mmap write to the first page has failed, by writing to that page with a
     * write call. Unlike the memory fault, the call throws an exception with the reason. The file's
     * content does not change. Engine threads only.
     */
    public void tryHeader() throws IOException {
        MappedStores.tryPages(file, SegmentHeader.BYTES, SegmentHeader.BYTES + 1);
    }

    /** Prefaults pages like {@link Segment#touch}, before or after the segment is started. */
    public long touch(long from, long to) {
        return prefaultGuard.touch(file, bytes, from, to);
    }

    /** Closes the file and the mapping. The file is not deleted; the next recovery finds it. */
    @Override
    public void close() throws IOException {
        prefaultGuard.end();
        arena.close();
        file.close();
    }
}
