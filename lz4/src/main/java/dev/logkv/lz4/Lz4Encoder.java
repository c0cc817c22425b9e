package dev.logkv.lz4;

import static dev.logkv.lz4.Lz4Format.DISTANCE_MAX;
import static dev.logkv.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.lz4.Lz4Format.LAST_LITERALS;
import static dev.logkv.lz4.Lz4Format.LAST_WITHOUT_MATCH;
import static dev.logkv.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.lz4.Lz4Format.word;

import java.util.Arrays;

/**
 * Encodes one LZ4 block. It looks for a match of eight bytes before it accepts one of four, with a
 * hash table for each. Stored records repeat the same short strings in many places, so a candidate
 * that agrees in eight bytes tends to give a longer match. That makes the output smaller, and
 * quicker to decode. Not thread-safe.
 */
final class Lz4Encoder {
    private static final int HASH_BITS_MIN = 8;
    private static final int HASH_BITS_MAX = 13;
    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** The search step grows by one byte for every 2^SKIP_BITS bytes without a match. */
    private static final int SKIP_BITS = 6;

    /**
     * The maximum size of a sequence, not counting its literals and any length bytes of value 255.
     */
    private static final int SEQUENCE_OVERHEAD = 5;

    private static final int LONG_MATCHES = 0;

    /**
     * Each thread's hash tables, which are reused because they are larger than a block. Only
     * background threads compress, so there are few copies.
     */
    private static final ThreadLocal<char[]> POSITIONS =
            ThreadLocal.withInitial(() -> new char[2 << HASH_BITS_MAX]);

    private final byte[] source;
    private final int sourceBytes;
    private final byte[] target;
    private final int hashShift;

    /**
     * Two hash tables in one array: the first for 8-byte strings, the second for 4-byte strings. A
     * slot holds the low 16 bits of the latest source position with that hash.
     */
    private final char[] positions = POSITIONS.get();

    /** The index in {@link #positions} at which the table for 4-byte strings starts. */
    private final int shortMatches;

    private int out;

    Lz4Encoder(byte[] source, int sourceBytes, byte[] target) {
        this.source = source;
        this.sourceBytes = sourceBytes;
        this.target = target;
        int sizeBits = Integer.SIZE - Integer.numberOfLeadingZeros(sourceBytes);
        int bits = Math.clamp(sizeBits - 1L, HASH_BITS_MIN, HASH_BITS_MAX);
        this.hashShift = Long.SIZE - bits;
        this.shortMatches = 1 << bits;
        Arrays.fill(positions, 0, 2 << bits, (char) 0);
    }

    /** Returns the length of the output, or -1 if it may not fit into the target. */
    int encode() {
        int anchor = 0;
        int at = 1;
        int last = sourceBytes - LAST_WITHOUT_MATCH;
        while (at < last) {
            long word = word(source, at);
            int from = exchange(LONG_MATCHES, word, at);
            int near = exchange(shortMatches, word << Integer.SIZE, at);
            if (from == at || word(source, from) != word) {
                if (near == at || (int) word(source, near) != (int) word) {
                    at += 1 + ((at - anchor) >>> SKIP_BITS);
                    continue;
                }
                long next = word(source, at + 1);
                from = exchange(LONG_MATCHES, next, at + 1);
                if (from != at + 1 && word(source, from) == next) {
                    at++;
                } else {
                    from = near;
                }
            }
            int found = at;
            int end = endOfMatch(at + MATCH_MIN, at - from);
            while (at > anchor && from > 0 && source[at - 1] == source[from - 1]) {
                at--;
                from--;
            }
            if (!fits(at - anchor, end - at)) {
                return -1;
            }
            writeSequence(anchor, at, at - from, end - at - MATCH_MIN);
            if (end < last) {
                remember(found + 2);
                remember(end - 2);
                remember(end - 1);
            }
            anchor = end;
            at = end;
        }
        if (!fits(sourceBytes - anchor, 0)) {
            return -1;
        }
        writeLiterals(anchor, sourceBytes, 0);
        return out;
    }

    /**
     * Records a position for some bytes, and returns the previous one with the same hash. The
     * result is only a candidate: it is within LZ4's maximum match distance, but it may equal
     * {@code at}, or the bytes there may differ.
     */
    private int exchange(int table, long bytes, int at) {
        int slot = table + (int) ((bytes * HASH_MULTIPLIER) >>> hashShift);
        int distance = (at - positions[slot]) & DISTANCE_MAX;
        positions[slot] = (char) at;
        return at - distance;
    }

    private void remember(int at) {
        long word = word(source, at);
        exchange(LONG_MATCHES, word, at);
        exchange(shortMatches, word << Integer.SIZE, at);
    }

    private int endOfMatch(int start, int distance) {
        int limit = sourceBytes - LAST_LITERALS;
        int at = start;
        for (; at <= limit - Long.BYTES; at += Long.BYTES) {
            long difference = word(source, at) ^ word(source, at - distance);
            if (difference != 0) {
                return at + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        while (at < limit && source[at] == source[at - distance]) {
            at++;
        }
        return at;
    }

    private boolean fits(int literals, int match) {
        return literals + (literals + match) / LENGTH_BYTE_MAX + SEQUENCE_OVERHEAD
                <= target.length - out;
    }

    private void writeSequence(int from, int to, int distance, int matchField) {
        writeLiterals(from, to, matchField);
        target[out++] = (byte) distance;
        target[out++] = (byte) (distance >>> Byte.SIZE);
        writeLength(matchField);
    }

    private void writeLiterals(int from, int to, int matchField) {
        int count = to - from;
        target[out++] =
                (byte) (Math.min(count, FIELD_MAX) << FIELD_BITS | Math.min(matchField, FIELD_MAX));
        writeLength(count);
        System.arraycopy(source, from, target, out, count);
        out += count;
    }

    /** Writes the length bytes of a token's field, if it needs any. */
    private void writeLength(int field) {
        for (int rest = field - FIELD_MAX; rest >= 0; rest -= LENGTH_BYTE_MAX) {
            target[out++] = (byte) Math.min(rest, LENGTH_BYTE_MAX);
        }
    }
}
