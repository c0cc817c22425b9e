package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;

/**
 * The seeded 64-bit hash of a bucket and key, with the same result for arrays and memory segments.
 * It mixes in the length first, and then eight bytes at a time with a folded 64 x 64 multiplication
 * (the step of wyhash and of aHash's fallback). The last word is padded with zeros.
 *
 * <p>The seed is chosen at random when a store is created, and is stored in its manifest and
 * tables. An attacker who cannot read these files cannot prepare colliding keys. The hash is not
 * cryptographic; collisions affect speed, never correctness.
 */
public final class KeyHash {

    private static final long STEP = 0x9E3779B97F4A7C15L;
    private static final long FINISH = 0xD6E8FEB86659FD93L;

    private KeyHash() {}

    /** Returns the hash of a key in an array. */
    public static long of(long seed, int bucket, byte[] key) {
        long hash = start(seed, bucket, key.length);
        int at = 0;
        for (; at + 8 <= key.length; at += 8) {
            hash = step(hash, (long) Layouts.U64_IN_ARRAY.get(key, at));
        }
        if (at < key.length) {
            long rest = 0;
            for (int i = key.length - 1; i >= at; i--) {
                rest = (rest << 8) | (key[i] & 0xff);
            }
            hash = step(hash, rest);
        }
        return finish(hash);
    }

    /** Returns the hash of a key in a segment. */
    public static long of(long seed, int bucket, MemorySegment bytes, long offset, int length) {
        long hash = start(seed, bucket, length);
        for (int at = 0; at < length; at += Long.BYTES) {
            hash = step(hash, Segments.word(bytes, offset + at, length - at));
        }
        return finish(hash);
    }

    /** Returns the hash of a key that is given as its {@linkplain Segments#word words}. */
    public static long ofWords(long seed, int bucket, long[] words, int length) {
        long hash = start(seed, bucket, length);
        for (int i = 0; i * Long.BYTES < length; i++) {
            hash = step(hash, words[i]);
        }
        return finish(hash);
    }

    private static long start(long seed, int bucket, int length) {
        return seed ^ (((long) bucket << 32) | length) * STEP;
    }

    private static long step(long hash, long word) {
        return fold(hash ^ word, STEP);
    }

    private static long finish(long hash) {
        return fold(hash, FINISH);
    }

    public static long fold(long left, long right) {
        return (left * right) ^ Math.unsignedMultiplyHigh(left, right);
    }
}
