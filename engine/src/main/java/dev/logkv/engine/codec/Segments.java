package dev.logkv.engine.codec;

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
}
