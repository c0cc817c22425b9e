package dev.logkv.engine.table.lz4;

import static dev.logkv.engine.table.lz4.Lz4Format.DISTANCE_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.engine.table.lz4.Lz4Format.copy16;
import static dev.logkv.engine.table.lz4.Lz4Format.word;

/**
 * Encodes ranges of one array as independent LZ4 blocks. At each position, it takes the longer of
 * two matches, which it finds by hashing: one in the range, and one in the dictionary. Not
 * thread-safe.
 */
public final class Lz4Encoder {
    private static final int NEAR_BITS_MAX = 12;
    private static final int FAR_BITS_MAX = 15;

    /**
     * How many bytes are hashed if there is a dictionary. Shorter matches then save little space,
     * and each match costs the decoder about the same time.
     */
    private static final int HASHED_BYTES = 7;

    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** The step grows by one after every 2^6 bytes without a match. */
    private static final int SKIP_BITS = 6;

    /** A token, a distance, and two length bytes. */
    private static final int SEQUENCE_OVERHEAD = 5;

    /** Where the sequences of a dictionary are. Immutable, so encoders can share it. */
    public static final class Index {
        private final Lz4 lz4;
        private final int shift;
        private final int ignoredBits;
        private final char[] positions;

        public Index(Lz4 lz4) {
            this.lz4 = lz4;
            ignoredBits =
                    (Long.BYTES - (lz4.dictionaryBytes == 0 ? MATCH_MIN : HASHED_BYTES))
                            * Byte.SIZE;
            int bits = bitsFor(lz4.dictionaryBytes, FAR_BITS_MAX);
            shift = Long.SIZE - bits;
            positions = new char[1 << bits];
            for (int at = lz4.dictionaryBytes - Long.BYTES; at >= 0; at--) {
                positions[(int) (hash(word(lz4.dictionary, at)) >>> shift)] = (char) at;
            }
        }

        private long hash(long word) {
            return (word << ignoredBits) * HASH_MULTIPLIER;
        }
    }

    private final Index far;
    private final byte[] source;
    private final int shift;

    /** The low bits of the last position with each hash. */
    private final char[] near;

    public Lz4Encoder(Index dictionary, byte[] source) {
        this.far = dictionary;
        this.source = source;
        int bits = bitsFor(source.length / 2, NEAR_BITS_MAX);
        shift = Long.SIZE - bits;
        near = new char[1 << bits];
    }

    private static int bitsFor(int count, int max) {
        return Math.clamp(Integer.SIZE - Integer.numberOfLeadingZeros(count), 1, max);
    }

    /**
     * Encodes a range of the source. It may overwrite any part of the target from {@code start} on.
     *
     * @return the end of the output, or -1 if it would exceed {@code limit}
     */
    public int encode(int from, int to, byte[] target, int start, int limit) {
        byte[] source = this.source;
        byte[] dictionary = far.lz4.dictionary;
        int dictionaryBytes = far.lz4.dictionaryBytes;
        int last = to - Long.BYTES;
        int out = start;
        int anchor = from;
        int at = from;
        while (at <= last) {
            long word = word(source, at);
            long hash = far.hash(word);
            int slot = (int) (hash >>> shift);
            int distance = (at - near[slot]) & DISTANCE_MAX;
            near[slot] = (char) at;
            int length =
                    distance > 0
                                    && distance <= at - from
                                    && (int) word(source, at - distance) == (int) word
                            ? common(source, at - distance, at, to - at)
                            : 0;
            int position = far.positions[(int) (hash >>> far.shift)];
            byte[] origin = source;
            int floor = from;
            int found = at - distance;
            if ((int) word(dictionary, position) == (int) word) {
                int other =
                        common(
                                dictionary,
                                position,
                                at,
                                Math.min(to - at, dictionaryBytes - position));
                int reach = at - from + dictionaryBytes - position;
                if (other > length && reach <= DISTANCE_MAX) {
                    length = other;
                    distance = reach;
                    origin = dictionary;
                    floor = 0;
                    found = position;
                }
            }
            if (length < MATCH_MIN) {
                at += 1 + ((at - anchor) >>> SKIP_BITS);
                continue;
            }
            int end = at + length;
            while (at > anchor && found > floor && source[at - 1] == origin[found - 1]) {
                at--;
                found--;
            }
            if (!fits(at - anchor, end - at, limit - out)) {
                return -1;
            }
            out = writeLiterals(anchor, at, end - at - MATCH_MIN, target, out);
            target[out] = (byte) distance;
            target[out + 1] = (byte) (distance >>> Byte.SIZE);
            out = writeLength(end - at - MATCH_MIN, target, out + Short.BYTES);
            if (end <= last) {
                near[(int) (far.hash(word(source, end - 2)) >>> shift)] = (char) (end - 2);
            }
            anchor = end;
            at = end;
        }
        return fits(to - anchor, 0, limit - out) ? writeLiterals(anchor, to, 0, target, out) : -1;
    }

    /** Returns how many bytes, up to a maximum, are equal in an array and in the source. */
    private int common(byte[] origin, int found, int at, int max) {
        int count = 0;
        for (; count <= max - Long.BYTES; count += Long.BYTES) {
            long difference = word(origin, found + count) ^ word(source, at + count);
            if (difference != 0) {
                return count + Long.numberOfTrailingZeros(difference) / Byte.SIZE;
            }
        }
        while (count < max && origin[found + count] == source[at + count]) {
            count++;
        }
        return count;
    }

    private static boolean fits(int literals, int match, int room) {
        return literals + (literals + match) / LENGTH_BYTE_MAX + SEQUENCE_OVERHEAD <= room;
    }

    private int writeLiterals(int from, int to, int matchField, byte[] target, int start) {
        int count = to - from;
        target[start] =
                (byte) (Math.min(count, FIELD_MAX) << FIELD_BITS | Math.min(matchField, FIELD_MAX));
        int out = writeLength(count, target, start + 1);
        if (count <= 2 * Long.BYTES
                && from <= source.length - 2 * Long.BYTES
                && out <= target.length - 2 * Long.BYTES) {
            copy16(source, from, target, out);
        } else {
            System.arraycopy(source, from, target, out, count);
        }
        return out + count;
    }

    private static int writeLength(int field, byte[] target, int start) {
        int out = start;
        for (int rest = field - FIELD_MAX; rest >= 0; rest -= LENGTH_BYTE_MAX) {
            target[out++] = (byte) Math.min(rest, LENGTH_BYTE_MAX);
        }
        return out;
    }
}
