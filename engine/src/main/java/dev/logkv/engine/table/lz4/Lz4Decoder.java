package dev.logkv.engine.table.lz4;

import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.engine.table.lz4.Lz4Format.copy16;

/**
 * Decodes an LZ4 block. Most literal runs and matches are short, so it copies them as a fixed
 * number of words, without a loop; the next sequence overwrites the excess. Any input is safe:
 * every access is bounds-checked, and a match can refer only to the dictionary and to bytes that
 * this decoder has produced. Not thread-safe.
 */
public final class Lz4Decoder {
    private static final int SHORT_COPY = Lz4.SLACK_BYTES / 3;

    /** The target and the dictionary. */
    private final byte[][] origins;

    /** Turns an offset before the start of the output into one in the dictionary. */
    private final int toDictionary;

    private final byte[] source;
    private final int sourceEnd;
    private final byte[] target;
    private final int targetStart;
    private final int targetEnd;

    // The offsets in source and target at which the next LZ4 sequence starts.
    private int nextIn;
    private int nextOut;

    /**
     * Prepares to decode a range of one array into exactly a range of another. It may overwrite
     * {@link Lz4#SLACK_BYTES} after what it has decoded.
     */
    public Lz4Decoder(
            Lz4 dictionary,
            byte[] source,
            int sourceStart,
            int sourceEnd,
            byte[] target,
            int targetStart,
            int targetEnd) {
        this.origins = new byte[][] {target, dictionary.dictionary};
        this.toDictionary = dictionary.dictionaryBytes - targetStart;
        this.source = source;
        this.sourceEnd = sourceEnd;
        this.target = target;
        this.targetStart = targetStart;
        this.targetEnd = targetEnd;
        nextIn = sourceStart;
        nextOut = targetStart;
    }

    /**
     * Continues decoding until the target is filled at least up to an offset, or completely, and
     * returns the offset that it has reached.
     *
     * @throws IllegalArgumentException if the input is malformed or does not decode to exactly the
     *     expected length
     * @throws IndexOutOfBoundsException if the input ends within a sequence
     */
    public int decode(int wantedEnd) {
        byte[] source = this.source;
        byte[] target = this.target;
        int in = nextIn;
        int out = nextOut;
        int stop =
                wantedEnd < targetEnd || (in == sourceEnd && out == targetEnd)
                        ? Math.min(wantedEnd, targetEnd)
                        : Integer.MAX_VALUE;
        while (out < stop) {
            int token = source[in++] & 0xff;
            int literals = token >>> FIELD_BITS;
            if (literals < FIELD_MAX
                    && in <= source.length - SHORT_COPY
                    && out <= target.length - SHORT_COPY) {
                copy16(source, in, target, out);
            } else {
                if (literals == FIELD_MAX) {
                    int more = length(in);
                    in += more / LENGTH_BYTE_MAX + 1;
                    literals += more;
                }
                require(literals <= targetEnd - out);
                System.arraycopy(source, in, target, out, literals);
            }
            in += literals;
            out += literals;
            if (in >= sourceEnd) {
                require(in == sourceEnd && out == targetEnd);
                break;
            }
            int distance = (source[in] & 0xff) | (source[in + 1] & 0xff) << Byte.SIZE;
            int isLong = ((token & FIELD_MAX) + 1) >>> FIELD_BITS;
            int more = source[in + Short.BYTES] & 0xff & -isLong;
            in += Short.BYTES + isLong;
            if (more == LENGTH_BYTE_MAX) {
                more = length(in - 1);
                in += more / LENGTH_BYTE_MAX;
            }
            int match = (token & FIELD_MAX) + MATCH_MIN + more;
            require(in < sourceEnd && match <= targetEnd - out);
            copyMatch(distance, out, match);
            out += match;
        }
        nextIn = in;
        nextOut = out;
        return out;
    }

    private void copyMatch(int distance, int out, int match) {
        int before = distance - (out - targetStart); // how far the match starts before the output
        // Both origins are common, so a branch would often be mispredicted.
        int inDictionary = -before >> (Integer.SIZE - 1);
        byte[] origin = origins[inDictionary & 1];
        int from = out - distance + (inDictionary & toDictionary);
        require(((before - match) & inDictionary) >= 0);
        if (distance >= Long.BYTES
                && match <= Lz4.SLACK_BYTES
                && out <= target.length - Lz4.SLACK_BYTES) {
            copy16(origin, from, target, out);
            copy16(origin, from + SHORT_COPY, target, out + SHORT_COPY);
            copy16(origin, from + 2 * SHORT_COPY, target, out + 2 * SHORT_COPY);
        } else if (match <= distance) {
            System.arraycopy(origin, from, target, out, match);
        } else {
            require(distance > 0);
            repeat(from, out, out + match);
        }
    }

    /** Returns the sum of the length bytes at an offset. */
    private int length(int from) {
        int sum = 0;
        int at = from;
        while (source[at] == (byte) LENGTH_BYTE_MAX) {
            require(sum < targetEnd - targetStart);
            sum += LENGTH_BYTE_MAX;
            at++;
        }
        return sum + (source[at] & 0xff);
    }

    /** Copies a match that overlaps its own output, in steps that double. */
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
