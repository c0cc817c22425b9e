package dev.logkv.lz4;

import static dev.logkv.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.lz4.Lz4Format.copy16;

/**
 * Decodes an LZ4 block. Most literal runs and matches are short, so it copies them as a fixed
 * number of words, without a loop; the next sequence overwrites the excess. Any input is safe:
 * every access is bounds-checked, and a match can refer only to bytes that this call has produced.
 */
final class Lz4Decoder {
    private static final int SHORT_COPY = 16;

    private Lz4Decoder() {}

    /**
     * Decodes the first {@code sourceBytes} of an array into exactly {@code targetBytes}.
     *
     * @throws IllegalArgumentException if the input is malformed or has another length
     * @throws IndexOutOfBoundsException if the input ends within a sequence
     */
    static void decode(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        int in = 0;
        int out = 0;
        while (true) {
            int token = source[in++] & 0xff;
            int literals = token >>> FIELD_BITS;
            if (literals < FIELD_MAX
                    && in < sourceBytes - SHORT_COPY
                    && out < targetBytes - SHORT_COPY) {
                copy16(source, in, target, out);
            } else {
                if (literals == FIELD_MAX) {
                    int more = length(source, in, targetBytes);
                    in += more / LENGTH_BYTE_MAX + 1;
                    literals += more;
                }
                require(literals <= sourceBytes - in && literals <= targetBytes - out);
                System.arraycopy(source, in, target, out, literals);
                if (in + literals == sourceBytes) {
                    require(out + literals == targetBytes);
                    return;
                }
            }
            in += literals;
            out += literals;

            int distance = (source[in] & 0xff) | (source[in + 1] & 0xff) << Byte.SIZE;
            in += Short.BYTES;
            int match = (token & FIELD_MAX) + MATCH_MIN;
            if (match == FIELD_MAX + MATCH_MIN) {
                int more = length(source, in, targetBytes);
                in += more / LENGTH_BYTE_MAX + 1;
                match += more;
            }
            int from = out - distance;
            if (distance >= Long.BYTES
                    && match <= 2 * SHORT_COPY
                    && out < targetBytes - 2 * SHORT_COPY) {
                copy16(target, from, target, out);
                copy16(target, from + SHORT_COPY, target, out + SHORT_COPY);
            } else {
                require(distance > 0 && match <= targetBytes - out);
                repeat(target, from, out, out + match);
            }
            out += match;
        }
    }

    /** Returns the sum of the length bytes at an index. */
    private static int length(byte[] source, int from, int limit) {
        int sum = 0;
        int at = from;
        while (source[at] == (byte) LENGTH_BYTE_MAX) {
            require(sum < limit);
            sum += LENGTH_BYTE_MAX;
            at++;
        }
        return sum + (source[at] & 0xff);
    }

    /** Copies a match that may overlap its own output, in pieces that double in length. */
    private static void repeat(byte[] target, int from, int start, int end) {
        for (int at = start; at < end; ) {
            int count = Math.min(at - from, end - at);
            System.arraycopy(target, from, target, at, count);
            at += count;
        }
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("not an LZ4 block of the expected length");
        }
    }
}
