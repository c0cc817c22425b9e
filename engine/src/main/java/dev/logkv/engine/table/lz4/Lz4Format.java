package dev.logkv.engine.table.lz4;

import dev.logkv.engine.base.encoding.Layouts;

/**
 * The constants of the LZ4 block format, and unaligned access to arrays.
 *
 * <pre>
 * block    := sequence*, [token, [length], literals]
 * sequence := token, [length], literals, distance u16, [length]
 * token    := literal count in the high four bits, match length minus 4 in the low four
 * length   := bytes to add to a field of 15; each 255 is followed by another
 * </pre>
 */
final class Lz4Format {
    static final int MATCH_MIN = 4;
    static final int DISTANCE_MAX = 0xffff;

    /** The largest value of a token's 4-bit field. It means that length bytes follow. */
    static final int FIELD_MAX = 15;

    static final int FIELD_BITS = 4;

    /** The value of a length byte that is followed by another. */
    static final int LENGTH_BYTE_MAX = 255;

    private Lz4Format() {}

    /** Returns the eight bytes at an index. */
    static long word(byte[] bytes, int at) {
        return (long) Layouts.U64_IN_ARRAY.get(bytes, at);
    }

    /** Copies 16 bytes, as two words in order. The ranges may overlap by up to eight bytes. */
    static void copy16(byte[] source, int from, byte[] target, int to) {
        Layouts.U64_IN_ARRAY.set(target, to, word(source, from));
        Layouts.U64_IN_ARRAY.set(target, to + Long.BYTES, word(source, from + Long.BYTES));
    }
}
