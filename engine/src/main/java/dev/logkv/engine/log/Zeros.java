package dev.logkv.engine.log;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.MappedReads;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/** Tests whether a range of a mapping is all zeros. */
final class Zeros {

    /**
     * Chunk size in bytes. Chunks are copied out first, because comparing in the mapping crashes
     * the JVM if a page is unreadable. They are small so that the JIT compiles the comparison after
     * a few hundred calls; a few long chunks would run entirely in the interpreter.
     */
    private static final int PIECE_BYTES = 1 << 10;

    private static final byte[] ZEROS = new byte[PIECE_BYTES];

    private Zeros() {}

    /**
     * @throws InternalError if the bytes cannot be read
     */
    static boolean isZero(MemorySegment bytes, long from, long to) {
        byte[] piece = new byte[(int) Math.min(to - from, PIECE_BYTES)];
        boolean zero = true;
        for (long at = from; zero && at < to; at += piece.length) {
            int count = (int) Math.min(to - at, piece.length);
            MemorySegment.copy(bytes, Layouts.U8, at, piece, 0, count);
            zero = Arrays.equals(piece, 0, count, ZEROS, 0, count);
        }
        MappedReads.settle();
        return zero;
    }
}
