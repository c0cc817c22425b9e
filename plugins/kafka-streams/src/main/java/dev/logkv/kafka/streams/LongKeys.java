package dev.logkv.kafka.streams;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Stores keys of any length in a bucket, whose own keys are limited to {@link LogKV#KEY_BYTES_MAX}.
 *
 * <pre>
 * long key := prefix, {@value #PREFIX_BYTES} bytes | tail
 * key in the bucket := prefix | digest | last {@value #SUFFIX_BYTES} bytes of the long key
 * digest := SHA-256 of the length of the tail, 4 bytes, and the tail up to those last bytes
 * value in the bucket := length of the tail, 4 bytes | tail | value
 * </pre>
 *
 * <p>Shorter keys are stored as they are. The bucket therefore has all keys in order, except among
 * long keys with the same prefix; {@link BucketCursor} sorts those. Long keys that differ only in
 * their last bytes are in order, so a cursor can seek among the windows, sessions or versions of
 * one key.
 */
final class LongKeys {

    private static final int DIGEST_BYTES = 32;

    /**
     * The number of trailing bytes of a long key that are stored unhashed: enough for any {@link
     * TimedKeys} suffix. On disk: never change.
     */
    private static final int SUFFIX_BYTES = 16;

    /** The longest key that is stored as it is. On disk: never change. */
    static final int PREFIX_BYTES = 65_535 - DIGEST_BYTES - SUFFIX_BYTES;

    private LongKeys() {}

    /** Whether a key is long. The result is the same for its encoded form in the bucket. */
    static boolean isLong(byte[] key) {
        return key.length > PREFIX_BYTES;
    }

    static byte @Nullable [] get(Bucket bucket, byte[] key) {
        byte[] row = bucket.get(inBucket(key));
        return row != null && isLong(key) ? valueOf(row) : row;
    }

    /** Stores a value, or removes the key if the value is null. */
    static void put(Bucket bucket, byte[] key, byte @Nullable [] value) {
        if (value == null) {
            bucket.delete(inBucket(key));
        } else {
            bucket.put(inBucket(key), row(key, value));
        }
    }

    /** Adds a put to a batch, or a delete if the value is null. */
    static void put(Batch batch, Bucket bucket, byte[] key, byte @Nullable [] value) {
        if (value == null) {
            batch.delete(bucket, inBucket(key));
        } else {
            batch.put(bucket, inBucket(key), row(key, value));
        }
    }

    private static byte[] inBucket(byte[] key) {
        if (!isLong(key)) {
            return key;
        }
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            int tailBytes = key.length - PREFIX_BYTES;
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(tailBytes).array());
            digest.update(key, PREFIX_BYTES, Math.max(0, tailBytes - SUFFIX_BYTES));
            return ByteBuffer.allocate(PREFIX_BYTES + DIGEST_BYTES + SUFFIX_BYTES)
                    .put(key, 0, PREFIX_BYTES)
                    .put(digest.digest())
                    .put(key, key.length - SUFFIX_BYTES, SUFFIX_BYTES)
                    .array();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] row(byte[] key, byte[] value) {
        if (!isLong(key)) {
            return value;
        }
        int tailBytes = key.length - PREFIX_BYTES;
        return ByteBuffer.allocate(Integer.BYTES + tailBytes + value.length)
                .putInt(tailBytes)
                .put(key, PREFIX_BYTES, tailBytes)
                .put(value)
                .array();
    }

    /**
     * Reconstructs a long key from the prefix in the bucket key and the tail in the stored value.
     */
    static byte[] keyOf(byte[] inBucket, byte[] row) {
        int tailBytes = tailEnd(row) - Integer.BYTES;
        byte[] key = Arrays.copyOf(inBucket, PREFIX_BYTES + tailBytes);
        System.arraycopy(row, Integer.BYTES, key, PREFIX_BYTES, tailBytes);
        return key;
    }

    /** Extracts the user's value from the stored value (row) of a long key. */
    static byte[] valueOf(byte[] row) {
        return Arrays.copyOfRange(row, tailEnd(row), row.length);
    }

    /** Orders the rows of long keys with the same prefix by their keys. */
    static int compareTails(byte[] left, byte[] right) {
        return Arrays.compareUnsigned(
                left, Integer.BYTES, tailEnd(left), right, Integer.BYTES, tailEnd(right));
    }

    private static int tailEnd(byte[] row) {
        return Integer.BYTES + ByteBuffer.wrap(row).getInt();
    }

    static boolean haveSamePrefix(byte[] left, byte[] right) {
        return isLong(left)
                && isLong(right)
                && Arrays.equals(left, 0, PREFIX_BYTES, right, 0, PREFIX_BYTES);
    }

    /**
     * Returns the bucket range between two long keys that differ only in their last bytes. Within
     * it, keys of the same length are in order.
     */
    static Range between(byte[] from, byte[] to, boolean isReversed) {
        Range range = Range.of(inBucket(from), inBucket(to));
        return isReversed ? range.reversed() : range;
    }

    /**
     * Returns a range of the bucket that covers a range of keys. A long bound is widened to all
     * keys with its prefix.
     */
    static Range covering(Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        if ((from == null || !isLong(from)) && (to == null || !isLong(to))) {
            return range;
        }
        Range wide =
                Range.of(
                        from != null && isLong(from) ? Arrays.copyOf(from, PREFIX_BYTES) : from,
                        to != null && isLong(to)
                                ? Range.prefix(Arrays.copyOf(to, PREFIX_BYTES)).to()
                                : to);
        return range.isReversed() ? wide.reversed() : wide;
    }
}
