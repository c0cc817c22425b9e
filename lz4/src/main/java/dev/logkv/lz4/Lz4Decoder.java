package dev.logkv.lz4;

import static dev.logkv.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.lz4.Lz4Format.copy16;

/**
 * Decodes an LZ4 block. Most literal runs and matches are short, so it copies them as a fixed
 * number of words, without a loop; the next sequence overwrites the excess. Any input is safe:
 * every access is bounds-checked, and a match can refer only to bytes that it has produced. Not
 * thread-safe.
 */
final class Lz4Decoder {
    private static final int SHORT_COPY = 16;

    private final byte[] source;
    private final int sourceBytes;
    private final byte[] target;
    private final int targetBytes;

    // The offsets in source and target at which the next LZ4 sequence starts.
    private int nextIn;
    private int nextOut;

    /**
     * Prepares to decode the first {@code sourceBytes} of an array into exactly {@code
     * targetBytes}.
     */
    Lz4Decoder(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        this.source = source;
        this.sourceBytes = sourceBytes;
        this.target = target;
        this.targetBytes = targetBytes;
    }

    /**
     * Continues decoding until at least {@code wantedBytes} of the block are in the target, and
     * returns the total decoded so far. Must not be called again once the whole block is decoded.
     *
     * @throws IllegalArgumentException if the input is malformed or does not decode to exactly
     *     {@code targetBytes}
     * @throws IndexOutOfBoundsException if the input ends within a sequence
     */
    int decode(int wantedBytes) {
        int in = nextIn;
        int out = nextOut;
        int stop = wantedBytes < targetBytes ? wantedBytes : Integer.MAX_VALUE;
        while (out < stop) {
            int token = source[in++] & 0xff;
            int literals = token >>> FIELD_BITS;
            if (literals < FIELD_MAX
                    && in < sourceBytes - SHORT_COPY
                    && out < targetBytes - SHORT_COPY) {
                copy16(source, in, target, out);
            } else {
                if (literals == FIELD_MAX) {
                    int more = length(in);
                    in += more / LENGTH_BYTE_MAX + 1;
                    literals += more;
                }
                require(literals <= sourceBytes - in && literals <= targetBytes - out);
                System.arraycopy(source, in, target, out, literals);
                if (in + literals == sourceBytes) {
                    require(out + literals == targetBytes);
                    return targetBytes;
                }
            }
            in += literals;
            out += literals;

            // Read the optional match length byte without branching. It is present about half of
            // the time, so a branch would often be mispredicted.
            int distance = (source[in] & 0xff) | (source[in + 1] & 0xff) << Byte.SIZE;
            int isLong = ((token & FIELD_MAX) + 1) >>> FIELD_BITS;
            int more = source[in + Short.BYTES] & 0xff & -isLong;
            in += Short.BYTES + isLong;
            if (more == LENGTH_BYTE_MAX) {
                more = length(in - 1);
                in += more / LENGTH_BYTE_MAX;
            }
            int match = (token & FIELD_MAX) + MATCH_MIN + more;
            int from = out - distance;
            if (distance >= Long.BYTES
                    && match <= 2 * SHORT_COPY
                    && out < targetBytes - 2 * SHORT_COPY) {
                copy16(target, from, target, out);
                copy16(target, from + SHORT_COPY, target, out + SHORT_COPY);
            } else {
                require(distance > 0 && match <= targetBytes - out);
                repeat(from, out, out + match);
            }
            out += match;
        }
        nextIn = in;
        nextOut = out;
        return out;
    }

    /** Returns the sum of the length bytes at an index. */
    private int length(int from) {
        int sum = 0;
        int at = from;
        while (source[at] == (byte) LENGTH_BYTE_MAX) {
            require(sum < targetBytes);
            sum += LENGTH_BYTE_MAX;
            at++;
        }
        return sum + (source[at] & 0xff);
    }

    /** Copies a match that may overlap its own output, in pieces that double in length. */
    private void repeat(int from, int start, int end) {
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
