package dev.logkv.engine.typed;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Expiry;
import dev.logkv.Range;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The storage behind {@link Bucket#asMap}: forwards a typed map's reads and writes, as bytes, to
 * any {@link Bucket} implementation.
 */
public class BucketSource implements MapSource {

    private final Bucket bucket;
    private final Expiry expiry;

    /** Creates a source whose writes apply the given expiry policy. */
    public BucketSource(Bucket bucket, Expiry expiry) {
        this.bucket = bucket;
        this.expiry = expiry;
    }

    @Override
    public BucketReader reader() {
        return bucket;
    }

    @Override
    public boolean allowsReadAhead() {
        return true;
    }

    @Override
    public boolean compareAndSet(byte[] key, byte @Nullable [] expected, byte @Nullable [] next) {
        return expires()
                ? bucket.compareAndSet(key, expected, next, expiry)
                : bucket.compareAndSet(key, expected, next);
    }

    @Override
    public byte @Nullable [] putIfAbsent(byte[] key, byte[] value) {
        return expires() ? bucket.putIfAbsent(key, value, expiry) : bucket.putIfAbsent(key, value);
    }

    @Override
    public byte @Nullable [] compute(byte[] key, UnaryOperator<byte @Nullable []> function) {
        return expires() ? bucket.compute(key, function, expiry) : bucket.compute(key, function);
    }

    @Override
    public void delete(byte[] key) {
        bucket.delete(key);
    }

    @Override
    public void deleteRange(Range range) {
        bucket.deleteRange(range);
    }

    /**
     * Returns whether writes must call the {@link Bucket} overloads that take an expiry. They are
     * avoided if possible, because a user's implementation may not support them.
     */
    private boolean expires() {
        return !expiry.equals(Expiry.never());
    }
}
