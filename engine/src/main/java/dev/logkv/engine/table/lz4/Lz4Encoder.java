package dev.logkv.engine.table.lz4;

import static dev.logkv.engine.table.lz4.Lz4Format.DISTANCE_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_BITS;
import static dev.logkv.engine.table.lz4.Lz4Format.FIELD_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.LENGTH_BYTE_MAX;
import static dev.logkv.engine.table.lz4.Lz4Format.MATCH_MIN;
import static dev.logkv.engine.table.lz4.Lz4Format.copy16;
import static dev.logkv.engine.table.lz4.Lz4Format.word;

/**
 * Encodes LZ4 blocks. At each position, it takes the longer of two matches, which it finds by
 * hashing: one in the earlier bytes of the source, and one in the dictionary. Not thread-safe.
 */
public final class Lz4Encoder {
    private static final int NEAR_BITS_MAX = 12;
    private static final int FAR_BITS_MAX = 15;

    /**
     * How many bytes are hashed if there is a dictionary. Shorter matches then save little space,
     * and each match costs the decoder about the same time.
     */
    private static final int HASHED_BYTES = 6;

    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** The step grows by one after every 2^6 bytes without a match. */
    private static final int SKIP_BITS = 6;

    /** A token, a distance, and two length bytes. */
    private static final int SEQUENCE_OVERHEAD = 5;

    /** Where the sequences of a dictionary are. Immutable, so encoders can share it. */
    static final class Index {
        private final Lz4 lz4;
        private final int shift;
        private final int ignoredBits;
        private final char[] positions;

        Index(Lz4 lz4) {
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
    private final int shift;

    /** The low bits of the last position with each hash. */
    private final char[] near;

    /** Creates an encoder for sources of about some length. */
    public Lz4Encoder(Lz4 dictionary, int sourceBytes) {
        this.far = dictionary.index();
        int bits = bitsFor(sourceBytes / 2, NEAR_BITS_MAX);
        shift = Long.SIZE - bits;
        near = new char[1 << bits];
    }

    private static int bitsFor(int count, int max) {
        return Math.clamp(Integer.SIZE - Integer.numberOfLeadingZeros(count), 1, max);
    }

    /**
     * Encodes a range of an array, whose earlier bytes are the {@linkplain Lz4Decoder#decode
     * history}. It may overwrite any part of the target from {@code start} on.
     *
     * @return the end of the output, or -1 if it would exceed {@code limit}
     */
    public int encode(byte[] source, int from, int to, byte[] target, int start, int limit) {
        byte[] dictionary = far.lz4.dictionary;
        int dictionaryBytes = far.lz4.dictionaryBytes;
        int last =
                Math.min(to - Long.BYTES + far.ignoredBits / Byte.SIZE, source.length - Long.BYTES);
        int out = start;
        int anchor = from;
        int at = from;
        while (at <= last) {
            long word = word(source, at);
            long hash = far.hash(word);
            int slot = (int) (hash >>> shift);
            int distance = (at - near[slot]) & DISTANCE_MAX;
            int length =
                    distance > 0
                                    && distance <= at
                                    && (int) word(source, at - distance) == (int) word
                            ? common(source, at - distance, source, at, to - at)
                            : 0;
            if (length == 0 || at - distance >= from) { // later ranges may need the same history
                near[slot] = (char) at;
            }
            int position = far.positions[(int) (hash >>> far.shift)];
            byte[] origin = source;
            int found = at - distance;
            if ((int) word(dictionary, position) == (int) word) {
                int other =
                        common(
                                dictionary,
                                position,
                                source,
                                at,
                                Math.min(to - at, dictionaryBytes - position));
                int reach = at + dictionaryBytes - position;
                if (other > length && reach <= DISTANCE_MAX) {
                    length = other;
                    distance = reach;
                    origin = dictionary;
                    found = position;
                }
            }
            if (length < MATCH_MIN) {
                at += 1 + ((at - anchor) >>> SKIP_BITS);
                continue;
            }
            int end = at + length;
            while (at > anchor && found > 0 && source[at - 1] == origin[found - 1]) {
                at--;
                found--;
            }
            if (!fits(at - anchor, end - at, limit - out)) {
                return -1;
            }
            out = writeLiterals(source, anchor, at, end - at - MATCH_MIN, target, out);
            target[out] = (byte) distance;
            target[out + 1] = (byte) (distance >>> Byte.SIZE);
            out = writeLength(end - at - MATCH_MIN, target, out + Short.BYTES);
            if (end <= last && from == 0) {
                near[(int) (far.hash(word(source, end - 2)) >>> shift)] = (char) (end - 2);
            }
            anchor = end;
            at = end;
        }
        if (anchor == to) {
            return out;
        }
        return fits(to - anchor, 0, limit - out)
                ? writeLiterals(source, anchor, to, 0, target, out)
                : -1;
    }

    /** Returns how many bytes, up to a maximum, are equal in an array and in the source. */
    private static int common(byte[] origin, int found, byte[] source, int at, int max) {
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

    private static int writeLiterals(
            byte[] source, int from, int to, int matchField, byte[] target, int start) {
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
