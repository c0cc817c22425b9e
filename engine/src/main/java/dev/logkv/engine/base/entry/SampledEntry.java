package dev.logkv.engine.base.entry;

/**
 * One entry of a byte-weighted sample. It stands for {@code bytes} bytes of the files that were
 * sampled.
 *
 * @param key the entry's key
 * @param sequence its sequence number, as stored
 * @param expiryMillis when it expires: {@link Operation#NEVER}, a time, or {@link #TOMBSTONE}
 * @param bytes its weight
 * @param valueBytes the part of the weight that replacing the entry with a tombstone would free
 * @param isSeparated whether it stands for bytes in the value log
 */
public record SampledEntry(
        BucketKey key,
        long sequence,
        long expiryMillis,
        long bytes,
        long valueBytes,
        boolean isSeparated) {

    /** The expiry time of a tombstone, which is never live. */
    public static final long TOMBSTONE = Long.MIN_VALUE;

    /** Approximate bytes that an entry takes besides its key and value, in a table or the log. */
    private static final int OVERHEAD_BYTES = 16;

    /**
     * Returns a sample entry that represents bytes of the table or log segment that contains the
     * operation.
     */
    public static SampledEntry inline(Operation operation, long sequence, long bytes) {
        long size = sizeOf(operation);
        double value = size - operation.keyBytes() - OVERHEAD_BYTES;
        boolean isPut = OperationKind.isPut(operation.kind());
        return new SampledEntry(
                BucketKey.of(operation),
                sequence,
                isPut ? operation.expiryMillis() : TOMBSTONE,
                bytes,
                isPut ? (long) (bytes * value / size) : 0,
                false);
    }

    /** Samples the value that an operation points to. */
    public static SampledEntry separated(Operation operation, long sequence, long bytes) {
        return new SampledEntry(
                BucketKey.of(operation), sequence, operation.expiryMillis(), bytes, bytes, true);
    }

    /** Returns the approximate size of an operation in the file that contains it. */
    public static long sizeOf(Operation operation) {
        return (long) operation.keyBytes() + operation.storedBytes() + OVERHEAD_BYTES;
    }

    /** Returns this entry with its weight multiplied. */
    public SampledEntry scaled(double factor) {
        return new SampledEntry(
                key,
                sequence,
                expiryMillis,
                (long) (bytes * factor),
                (long) (valueBytes * factor),
                isSeparated);
    }
}
