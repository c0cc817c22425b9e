package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.Range;
import dev.logkv.engine.typed.map.MapSource;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Backs a typed map with a bucket as seen by a transaction.
 *
 * @param expiry the expiry policy for the values that the map stores, or null if it names none
 */
record TransactionSource(
        StoreTransaction transaction, Bucket bucket, @Nullable Expiry expiry, InstantSource clock)
        implements MapSource {

    @Override
    public BucketReader reader() {
        return transaction.reader(bucket);
    }

    @Override
    public boolean allowsReadAhead() {
        // Reading ahead would miss the transaction's later writes, and cause needless conflicts.
        return false;
    }

    @Override
    public boolean compareAndSet(
            byte[] key, byte @Nullable [] expected, byte @Nullable [] next, boolean isPut) {
        synchronized (transaction.lock) {
            Entry present = transaction.entry(bucket, key);
            boolean isExpected = Arrays.equals(valueOf(present), expected);
            if (isExpected) {
                replace(key, present, next, isPut);
            }
            return isExpected;
        }
    }

    @Override
    public byte @Nullable [] putIfAbsent(byte[] key, byte[] value) {
        synchronized (transaction.lock) {
            Entry present = transaction.entry(bucket, key);
            if (present == null) {
                replace(key, null, value, true);
            }
            return valueOf(present);
        }
    }

    @Override
    public byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function) {
        synchronized (transaction.lock) {
            return computeUnshared(key, function);
        }
    }

    /** Like {@link #compute}, for a transaction that no other thread can use meanwhile. */
    byte @Nullable [] computeUnshared(byte[] key, UnaryOperator<byte @Nullable []> function) {
        boolean[] hasExpired = {false};
        Entry present = transaction.entry(bucket, key, expired -> hasExpired[0] = true);
        byte[] next = function.apply(valueOf(present));
        replace(key, present, next, false);
        if (next == null && hasExpired[0]) {
            delete(key);
        }
        return next;
    }

    @Override
    public void deleteExpired(byte[] key) {
        synchronized (transaction.lock) {
            var ignored = transaction.entry(bucket, key, expired -> delete(key));
        }
    }

    @Override
    public void delete(byte[] key) {
        transaction.delete(bucket, key);
    }

    @Override
    public void deleteRange(Range range) {
        transaction.deleteRange(bucket, range);
    }

    private void replace(
            byte[] key, @Nullable Entry present, byte @Nullable [] next, boolean isPut) {
        if (next != null) {
            Instant now = Instant.ofEpochMilli(clock.millis());
            Instant until =
                    Arguments.expiry(expiry, isPut)
                            .resolve(present == null ? null : present.expiry(), now);
            if (until == null) {
                transaction.put(bucket, key, next);
            } else {
                transaction.put(bucket, key, next, until);
            }
        } else if (present != null) {
            delete(key);
        }
    }

    private static byte @Nullable [] valueOf(@Nullable Entry entry) {
        return entry == null ? null : entry.value();
    }
}
