package dev.logkv.engine.table.lz4;

import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.engine.table.lz4.Lz4Format.copy16;

/**
 * Decodes an LZ4 block. Most literal runs and matches are short, so it copies them as a fixed
 * number of words, without a loop; the next sequence overwrites the excess. Any input is safe:
 * every access is bounds-checked, and a match can refer only to the dictionary, the history and the
 * output.
 */
public final class Lz4Decoder {
    private static final int SHORT_COPY = Lz4.SLACK_BYTES / 2;

    private Lz4Decoder() {}

    /**
     * Decodes a range of one array into exactly a range of another. It may overwrite {@link
     * Lz4#SLACK_BYTES} after that range.
     *
     * @param history the start of the bytes before the output that matches may refer to. The
     *     dictionary counts as preceding them
     * @throws IllegalArgumentException if the input is malformed, or has another length
     * @throws IndexOutOfBoundsException if the input ends within a sequence
     */
    public static void decode(
            Lz4 lz4,
            byte[] source,
            int from,
            int to,
            byte[] target,
            int history,
            int start,
            int end) {
        int in = from;
        int out = start;
        while (in < to) {
            int token = source[in++] & 0xff;
            int literals = token >>> FIELD_BITS;
            if (literals < FIELD_MAX
                    && in <= source.length - SHORT_COPY
                    && out <= target.length - SHORT_COPY) {
                copy16(source, in, target, out);
            } else {
                if (literals == FIELD_MAX) {
                    int more = length(source, in, end - out);
                    in += more / LENGTH_BYTE_MAX + 1;
                    literals += more;
                }
                require(literals <= end - out);
                System.arraycopy(source, in, target, out, literals);
            }
            in += literals;
            out += literals;
            if (in >= to) {
                break;
            }
            int distance = (source[in] & 0xff) | (source[in + 1] & 0xff) << Byte.SIZE;
            in += Short.BYTES;
            int match = (token & FIELD_MAX) + MATCH_MIN;
            if (match == FIELD_MAX + MATCH_MIN) {
                int more = length(source, in, end - out);
                in += more / LENGTH_BYTE_MAX + 1;
                match += more;
            }
            require(match <= end - out);
            copyMatch(lz4, target, history, out, distance, match);
            out += match;
        }
        require(in == to && out == end);
    }

    private static void copyMatch(
            Lz4 lz4, byte[] target, int history, int out, int distance, int match) {
        int before = distance - (out - history); // how far the match starts before the history
        require(before <= 0 || before >= match);
        byte[] origin = before > 0 ? lz4.dictionary : target;
        int from = before > 0 ? lz4.dictionaryBytes - before : out - distance;
        if (distance >= Long.BYTES
                && match <= Lz4.SLACK_BYTES
                && out <= target.length - Lz4.SLACK_BYTES) {
            copy16(origin, from, target, out);
            copy16(origin, from + SHORT_COPY, target, out + SHORT_COPY);
        } else if (match <= distance) {
            System.arraycopy(origin, from, target, out, match);
        } else {
            require(distance > 0);
            repeat(target, from, out, out + match);
        }
    }

    /** Returns the sum of the length bytes at an offset. */
    private static int length(byte[] source, int from, int max) {
        int sum = 0;
        int at = from;
        while (source[at] == (byte) LENGTH_BYTE_MAX) {
            require(sum < max);
            sum += LENGTH_BYTE_MAX;
            at++;
        }
        return sum + (source[at] & 0xff);
    }

    /** Copies a match that overlaps its own output, in steps that double. */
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
