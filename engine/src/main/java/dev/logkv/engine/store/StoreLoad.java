package dev.logkv.engine.store;

import dev.logkv.Load;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.store.load.LoadInput;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link Load}: validates the entries of a bulk load and passes them to its
 * {@link LoadInput} one at a time. Thread-safe.
 */
final class StoreLoad implements Load {

    /** Keys up to this length are copied without allocating. */
    private static final int REUSED_KEY_BYTES_MAX = 512;

    /**
     * Guards all mutable state. Not {@code this}, which callers may lock for their own purposes.
     */
    private final Object lock = new Object();

    private final StoreBucket bucket;
    private final LoadInput input;

    /** A scratch array for each key length. */
    private final byte[] @Nullable [] keyCopies = new byte[REUSED_KEY_BYTES_MAX + 1][];

    private boolean isEnded;

    /**
     * The exception that the input threw, if any. Its buffers may have lost entries, so the load
     * must fail.
     */
    private @Nullable Throwable failure;

    private StoreLoad(StoreBucket bucket, LoadInput input) {
        this.bucket = bucket;
        this.input = input;
    }

    /** Runs a source. Once this returns or throws, no thread of the source touches the input. */
    static <X extends Exception> void run(StoreBucket bucket, LoadInput input, Source<X> source)
            throws X {
        StoreLoad load = new StoreLoad(bucket, input);
        try {
            source.putAll(load);
        } finally {
            synchronized (load.lock) {
                load.isEnded = true;
            }
        }
        load.checkNotFailed();
    }

    @Override
    public void put(byte[] key, byte[] value) {
        put(key, value, null);
    }

    @Override
    public void put(byte[] key, byte[] value, @Nullable Instant expiry) {
        Arguments.checkKey(key);
        Arguments.checkValue(value);
        long expiryMillis = expiry == null ? Operation.NEVER : Arguments.expiryMillis(expiry);
        bucket.announce(StoreBucket.putKind(expiry != null), key, value);
        synchronized (lock) {
            checkUsable();
            try {
                input.add(copyOf(key), value, expiryMillis);
            } catch (RuntimeException | Error e) {
                failure = e;
                throw e;
            }
        }
    }

    private void checkUsable() {
        if (isEnded) {
            throw new IllegalStateException(
                    "the load was used after its source returned: the source must"
                            + " wait for all threads that add to it");
        }
        checkNotFailed();
    }

    private void checkNotFailed() {
        if (failure instanceof RuntimeException e) {
            throw e;
        }
        if (failure instanceof Error e) {
            throw e;
        }
    }

    /**
     * Copies a key, because the input reads it twice (order check and store) and the caller may
     * modify it.
     */
    private byte[] copyOf(byte[] key) {
        if (key.length > REUSED_KEY_BYTES_MAX) {
            return key.clone();
        }
        byte[] copy = keyCopies[key.length];
        if (copy == null) {
            copy = new byte[key.length];
            keyCopies[key.length] = copy;
        }
        System.arraycopy(key, 0, copy, 0, key.length);
        return copy;
    }
}
