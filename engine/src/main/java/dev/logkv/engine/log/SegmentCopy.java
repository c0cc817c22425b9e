package dev.logkv.engine.log;

import dev.logkv.engine.base.fs.StoreFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Copies the last segment of a log, up to the end of the log, into another directory. Engine
 * threads only.
 *
 * @param bytes the file's content, at least up to the end of the log. Its header bytes are not read
 */
public record SegmentCopy(SegmentHeader header, MemorySegment bytes) {

    /** Returns the name of the file, which is the same in every directory. */
    public String name() {
        return SegmentFiles.name(header.number());
    }

    /**
     * Writes the segment to a new file, followed by an {@link EndMark}. Returns the length of the
     * new file, which omits the original's unused space.
     *
     * @param end the end of the log in this segment; everything before it is durable
     */
    public long writeTo(StoreFile copy, LogEnd end) throws IOException {
        long used = end.usedBytes();
        long length = capacityFor(used);
        MemorySegment mark = EndMark.of(header, end);
        try (Arena own = Arena.ofConfined()) {
            MemorySegment first = own.allocate(SegmentHeader.BYTES, Long.BYTES);
            header.withCapacity(length).write(first);
            copy.write(0, first);
        }
        copy.write(
                SegmentHeader.BYTES,
                bytes.asSlice(SegmentHeader.BYTES, used - SegmentHeader.BYTES));
        copy.write(used, mark);
        copy.allocate(used + mark.byteSize(), length);
        return length;
    }

    /**
     * Returns the length of a copy: whole pages, with room for an {@link EndMark} and the zero
     * terminator after it.
     */
    public static long capacityFor(long usedBytes) {
        return (usedBytes + 2 * RecordFormat.HEADER_BYTES + MappedStores.PAGE_BYTES - 1)
                & -MappedStores.PAGE_BYTES;
    }
}
