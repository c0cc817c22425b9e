package dev.logkv.engine.base.entry;

import dev.logkv.engine.base.encoding.Layouts;
import java.lang.foreign.MemorySegment;

/**
 * The encoding of a value pointer, which a table stores instead of a value that is in the value
 * log.
 *
 * <pre>
 * pointer := segment u64     see {@link SegmentId}
 *            offset u32      of the value in the segment's file
 *            checksum u32    CRC32C of the value
 * </pre>
 */
public final class ValuePointer {

    /** Shorter values are never separated. */
    public static final int VALUE_BYTES_MIN = 512;

    /** The size of a pointer. On disk: never change. */
    public static final int BYTES = 16;

    private static final int OFFSET = 8;
    private static final int CHECKSUM = 12;

    private ValuePointer() {}

    public static long segment(MemorySegment bytes, long at) {
        return bytes.get(Layouts.U64, at);
    }

    public static long segment(byte[] bytes, int at) {
        return (long) Layouts.U64_IN_ARRAY.get(bytes, at);
    }

    public static long offset(MemorySegment bytes, long at) {
        return Integer.toUnsignedLong(bytes.get(Layouts.U32, at + OFFSET));
    }

    public static int checksum(MemorySegment bytes, long at) {
        return bytes.get(Layouts.U32, at + CHECKSUM);
    }

    public static void write(byte[] bytes, int at, long segment, long offset, int checksum) {
        Layouts.U64_IN_ARRAY.set(bytes, at, segment);
        Layouts.U32_IN_ARRAY.set(bytes, at + OFFSET, (int) offset);
        Layouts.U32_IN_ARRAY.set(bytes, at + CHECKSUM, checksum);
    }
}
