package dev.logkv.engine.base.entry;

import dev.logkv.engine.base.encoding.KeyHash;

/**
 * Compares each key of an ordered sequence with a copy of the key before it. Both keys are kept as
 * little-endian words, padded with zeros, so that each word is read from its segment only once. Not
 * thread-safe.
 */
public final class LastKey {

    private static final int WORDS_FIRST = 8;

    private int bucket = -1;
    private long[] words = new long[WORDS_FIRST];
    private int keyBytes;

    private int nextBucket;
    private long[] next = new long[WORDS_FIRST];
    private int nextBytes;

    /**
     * Stores an operation's key as the next key, and compares it with the last key. Returns a
     * positive number if the next key is greater, zero if they are equal, and a negative number if
     * it is less.
     */
    public int offer(Operation operation) {
        nextBucket = operation.bucket();
        nextBytes = operation.keyBytes();
        int count = wordsIn(nextBytes);
        if (count > next.length) {
            next = new long[2 * count];
        }
        for (int i = 0; i < count; i++) {
            next[i] = operation.keyWord(i * Long.BYTES);
        }
        if (nextBucket != bucket) {
            return nextBucket < bucket ? -1 : 1;
        }
        int differs = firstDifference();
        return differs < 0
                ? nextBytes - keyBytes
                : Long.compareUnsigned(
                        Long.reverseBytes(next[differs]), Long.reverseBytes(words[differs]));
    }

    /** Returns the index of the first word that both keys have and that differs, or -1. */
    private int firstDifference() {
        int count = wordsIn(Math.min(keyBytes, nextBytes));
        for (int i = 0; i < count; i++) {
            if (words[i] != next[i]) {
                return i;
            }
        }
        return -1;
    }

    private static int wordsIn(int bytes) {
        return (bytes + Long.BYTES - 1) >>> 3;
    }

    /** Returns the length of the keys' common prefix, which is 0 if their buckets differ. */
    public int sharedBytes() {
        int differs = firstDifference();
        int shared =
                differs < 0
                        ? keyBytes
                        : differs * Long.BYTES
                                + Long.numberOfTrailingZeros(words[differs] ^ next[differs])
                                        / Byte.SIZE;
        return bucket != nextBucket ? 0 : Math.min(shared, Math.min(keyBytes, nextBytes));
    }

    /** Makes the next key the last. */
    public void advance() {
        int count = wordsIn(nextBytes);
        if (count > words.length) {
            words = new long[next.length];
        }
        for (int i = 0; i < count; i++) {
            words[i] = next[i];
        }
        bucket = nextBucket;
        keyBytes = nextBytes;
    }

    /** Returns the {@link KeyHash} of the last key. */
    public long hash(long seed) {
        return KeyHash.ofWords(seed, bucket, words, keyBytes);
    }

    /** Returns a copy of the last key. */
    public BucketKey toBucketKey() {
        return new BucketKey(bucket, bytesOf(words, keyBytes));
    }

    private static byte[] bytesOf(long[] key, int count) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            bytes[i] = (byte) (key[i / Long.BYTES] >>> (i % Long.BYTES * Byte.SIZE));
        }
        return bytes;
    }
}
