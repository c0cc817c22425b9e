package dev.logkv.engine.codec;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A 32-bit checksum that is kept only in memory, for bytes that have matched their stored checksum.
 * Unlike a CRC, it can be computed in a mapping, without a copy. It mixes in 16 bytes at a time
 * with a folded multiplication, as wyhash does. Its keys are random, so no data can be prepared to
 * hide a change; like a CRC32C, it misses about one random change in four billion.
 */
public final class Fingerprint {

    private static final long START = ThreadLocalRandom.current().nextLong();
    private static final long KEY = ThreadLocalRandom.current().nextLong();
    private static final long FINISH = 0xD6E8FEB86659FD93L;

    private Fingerprint() {}

    /** Returns the fingerprint of a range. The caller must {@link MappedReads#settle} a mapping. */
    public static int of(MemorySegment bytes, long from, int length) {
        long state = START + length;
        int at = 0;
        for (; at <= length - 2 * Long.BYTES; at += 2 * Long.BYTES) {
            long first = Segments.u64(bytes, from + at);
            state = step(state, first, Segments.u64(bytes, from + at + Long.BYTES));
        }
        int rest = length - at;
        if (rest > 0) {
            long second =
                    rest > Long.BYTES
                            ? Segments.word(bytes, from + at + Long.BYTES, rest - Long.BYTES)
                            : 0;
            state = step(state, Segments.word(bytes, from + at, rest), second);
        }
        return (int) KeyHash.fold(state, FINISH);
    }

    /** Returns the same for a range of an array, which would be slow to read as a segment. */
    static int of(byte[] bytes, int from, int length) {
        long state = START + length;
        for (int at = from, end = from + length; at < end; at += 2 * Long.BYTES) {
            state = step(state, word(bytes, at, end), word(bytes, at + Long.BYTES, end));
        }
        return (int) KeyHash.fold(state, FINISH);
    }

    private static long word(byte[] bytes, int from, int end) {
        if (from + Long.BYTES <= end) {
            return (long) Layouts.U64_IN_ARRAY.get(bytes, from);
        }
        long word = 0;
        for (int at = end - 1; at >= from; at--) {
            word = word << Byte.SIZE | (bytes[at] & 0xff);
        }
        return word;
    }

    private static long step(long state, long first, long second) {
        return KeyHash.fold(first ^ KEY, second ^ state);
    }
}
