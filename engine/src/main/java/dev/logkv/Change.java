package dev.logkv;

import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One operation in a {@link ChangeBatch}. Changes are thread-safe as long as their arrays are not
 * modified.
 */
public sealed interface Change {

    /**
     * Returns the name that the bucket had at the time of the change; empty for the default bucket.
     */
    String bucket();

    /**
     * A put.
     *
     * @param expiry when the value expires, or null if it does not
     */
    @SuppressWarnings("ArrayRecordComponent") // compared by content
    record Put(String bucket, byte[] key, byte[] value, @Nullable Instant expiry)
            implements Change {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Put put
                    && bucket.equals(put.bucket)
                    && Arrays.equals(key, put.key)
                    && Arrays.equals(value, put.value)
                    && Objects.equals(expiry, put.expiry);
        }

        @Override
        public int hashCode() {
            return Objects.hash(bucket, Arrays.hashCode(key), Arrays.hashCode(value), expiry);
        }
    }

    /** The deletion of a key, which may not have existed. */
    @SuppressWarnings("ArrayRecordComponent") // compared by content
    record Delete(String bucket, byte[] key) implements Change {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Delete delete
                    && bucket.equals(delete.bucket)
                    && Arrays.equals(key, delete.key);
        }

        @Override
        public int hashCode() {
            return Objects.hash(bucket, Arrays.hashCode(key));
        }
    }

    /** The deletion of all keys in a range. */
    record DeleteRange(String bucket, Range range) implements Change {}

    /** The deletion of a bucket and all its entries. */
    record DropBucket(String bucket) implements Change {}
}
