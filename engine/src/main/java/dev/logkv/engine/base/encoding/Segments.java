package dev.logkv.engine.base.encoding;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Fast reads from memory segments that may be either native or on the heap, as in all code that
 * decodes entries. A call site that sees both kinds makes several virtual calls per access. Each
 * method here has a separate call site per kind, which the JIT compiler turns into a single load.
 */
public final class Segments {

    /** The JDK's implementation class of native segments, including mapped segments. */
    private static final Class<? extends MemorySegment> NATIVE = MemorySegment.NULL.getClass();

    private Segments() {}

    /** Returns a copy of an array in native memory, aligned for a long. */
    public static MemorySegment copyOf(byte[] bytes, Arena arena) {
        return arena.allocate(bytes.length, Long.BYTES).copyFrom(MemorySegment.ofArray(bytes));
    }

    public static byte u8(MemorySegment bytes, long offset) {
        return NATIVE.isInstance(bytes)
                ? NATIVE.cast(bytes).get(Layouts.U8, offset)
                : bytes.get(Layouts.U8, offset);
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
        return Bytes.lowBytes(u64(bytes, offset), length);
    }

    private static long lastWord(MemorySegment bytes, long offset, int length) {
        long word = 0;
        for (int i = Math.min(length, Long.BYTES) - 1; i >= 0; i--) {
            word = word << Byte.SIZE | (u8(bytes, offset + i) & 0xff);
        }
        return word;
    }
}
