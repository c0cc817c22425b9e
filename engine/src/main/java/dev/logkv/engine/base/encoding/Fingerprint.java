package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A 32-bit checksum that is kept only in memory, for bytes that have matched their stored checksum.
 * Unlike a CRC, it can be computed in a mapping, without a copy, which is faster for a few dozen
 * bytes. It adds a folded multiplication for each 16 bytes, as XXH3 does for short inputs. Its keys
 * are random, so no data can be prepared to hide a change; like a CRC32C, it misses about one
 * random change in four billion.
 */
public final class Fingerprint {

    private static final long FIRST_KEY = ThreadLocalRandom.current().nextLong();
    private static final long SECOND_KEY = ThreadLocalRandom.current().nextLong();
    private static final long STEP = 0x9E3779B97F4A7C15L;
    private static final int PAIR_BYTES = 2 * Long.BYTES;

    private Fingerprint() {}

    /** Returns the fingerprint of a range. The caller must {@link MappedReads#settle} a mapping. */
    public static int of(MemorySegment bytes, long from, int length) {
        long sum = length;
        long key = FIRST_KEY;
        int at = 0;
        for (; at <= length - PAIR_BYTES; at += PAIR_BYTES, key += STEP) {
            long first = Segments.u64(bytes, from + at);
            sum += mix(key, first, Segments.u64(bytes, from + at + Long.BYTES));
        }
        int rest = length - at;
        if (rest > 0) {
            long second =
                    rest > Long.BYTES
                            ? Segments.word(bytes, from + at + Long.BYTES, rest - Long.BYTES)
                            : 0;
            sum += mix(key, Segments.word(bytes, from + at, rest), second);
        }
        return (int) KeyHash.fold(sum, STEP);
    }

    private static long mix(long key, long first, long second) {
        return KeyHash.fold(first ^ key, second ^ SECOND_KEY);
    }
}
