package dev.logkv.engine.codec;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Reads for code that meets both native memory and copies on the heap, as all code on entries does.
 * A plain access there makes several virtual calls. Each method here has one call site per kind of
 * memory, which the JIT compiler turns into a single load.
 */
public final class Segments {

    /** Mapped segments are instances of it too. */
    private static final Class<? extends MemorySegment> NATIVE = MemorySegment.NULL.getClass();

    private Segments() {}

    /** Returns a copy of an array in native memory, aligned for a long. */
    public static MemorySegment copyOf(byte[] bytes, Arena arena) {
        synchronized (bytes) { // Java 21 may sleep; see Scheduler.pinHolders
            return arena.allocate(bytes.length, Long.BYTES).copyFrom(MemorySegment.ofArray(bytes));
        }
    }

    public static byte u8(MemorySegment bytes, long offset) {
        return NATIVE.isInstance(bytes)
                ? NATIVE.cast(bytes).get(Layouts.U8, offset)
                : bytes.get(Layouts.U8, offset);
    }

    public static short u16(MemorySegment bytes, long offset) {
        return NATIVE.isInstance(bytes)
                ? NATIVE.cast(bytes).get(Layouts.U16, offset)
                : bytes.get(Layouts.U16, offset);
    }

    public static long u64(MemorySegment bytes, long offset) {
        return NATIVE.isInstance(bytes)
                ? NATIVE.cast(bytes).get(Layouts.U64, offset)
                : bytes.get(Layouts.U64, offset);
    }

    /**
     * Returns up to eight bytes as a little-endian number, padded with zeros. It takes one access
     * and no branch on the length, unless the bytes are at the very end of the segment.
     *
     * @param length at least 0; bytes beyond the first eight are ignored
     */
    public static long word(MemorySegment bytes, long offset, int length) {
        if (offset > bytes.byteSize() - Long.BYTES) {
            return lastWord(bytes, offset, length);
        }
        int halfShift =
                Math.min(length, Long.BYTES) * (Byte.SIZE / 2); // a shift by 64 does nothing
        return u64(bytes, offset) & ~(-1L << halfShift << halfShift);
    }

    private static long lastWord(MemorySegment bytes, long offset, int length) {
        long word = 0;
        for (int i = Math.min(length, Long.BYTES) - 1; i >= 0; i--) {
            word = word << Byte.SIZE | (u8(bytes, offset + i) & 0xff);
        }
        return word;
    }
}
