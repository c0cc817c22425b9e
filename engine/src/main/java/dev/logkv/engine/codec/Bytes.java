package dev.logkv.engine.codec;

import java.lang.foreign.MemorySegment;

/** Copies bytes out of memory segments, with a fast path for short lengths. */
public final class Bytes {

    /**
     * Copies up to this length use a loop over eight-byte words. The JVM's bulk copy has a call
     * overhead that is about the cost of copying this many bytes.
     */
    private static final int SMALL = 64;

    private Bytes() {}

    /** Copies a byte range into an array. */
    public static void copy(MemorySegment source, long offset, byte[] target, int to, int count) {
        MemorySegment.copy(source, Layouts.U8, offset, target, to, count);
    }

    /** Returns a copy of a byte range, which is usually in native memory. */
    public static byte[] copy(MemorySegment source, long offset, int count) {
        byte[] copy = new byte[count];
        if (count > SMALL) {
            MemorySegment.copy(source, Layouts.U8, offset, copy, 0, count);
        } else if (count >= Long.BYTES) {
            Layouts.U64_IN_ARRAY.set(copy, 0, Segments.u64(source, offset));
            for (int at = Long.BYTES; at < count - Long.BYTES; at += Long.BYTES) {
                Layouts.U64_IN_ARRAY.set(copy, at, Segments.u64(source, offset + at));
            }
            int last = count - Long.BYTES; // may overlap the previous word
            Layouts.U64_IN_ARRAY.set(copy, last, Segments.u64(source, offset + last));
        } else {
            for (int at = 0; at < count; at++) {
                copy[at] = Segments.u8(source, offset + at);
            }
        }
        return copy;
    }
}
