package dev.logkv.engine.store;

import dev.logkv.engine.codec.ThreadStripes;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * A thread-local flag that is set while a thread runs the body of a transaction, to catch access
 * that bypasses the transaction. A direct write is rejected: it would not be part of the
 * transaction, and would be repeated on each retry. So is a direct read, which is not checked for
 * conflicts.
 */
final class TransactionScope extends ThreadLocal<TransactionScope.@Nullable CallbackKind> {

    /** The kind of user code that a thread runs. */
    enum CallbackKind {
        /** The body of {@code transact}, which should read through its transaction. */
        BODY,
        /**
         * The function of {@code compute}, or an index function, which has no transaction to read
         * through.
         */
        FUNCTION,
        /**
         * A migration or index function that runs over all records of a bucket, and has no
         * transaction to read through.
         */
        PASS
    }

    /**
     * The number of running callbacks in all stores, striped by thread. If its thread's counter is
     * zero, a read skips the thread-local lookup, which allocates on each new thread.
     */
    private static final AtomicIntegerArray RUNNING =
            new AtomicIntegerArray(ThreadStripes.length(ThreadStripes.INTS));

    /**
     * Whether a callback has ever run. Not volatile: only the callback's own thread must see it.
     */
    boolean isUsed;

    /** Marks the calling thread as running a callback, until {@link #exit}. */
    void enter(CallbackKind callback) {
        // Write the flag only once, because a write invalidates a cache line that every get reads.
        if (!isUsed) {
            isUsed = true;
        }
        RUNNING.incrementAndGet(stripe());
        set(callback);
    }

    void exit() {
        RUNNING.decrementAndGet(stripe());
        set(null);
    }

    private static int stripe() {
        return ThreadStripes.start(ThreadStripes.own(), ThreadStripes.INTS);
    }

    /**
     * Throws if the calling thread runs a transaction's body, which must read through its
     * transaction.
     */
    void checkRead() {
        if (RUNNING.getPlain(stripe()) != 0 && get() == CallbackKind.BODY) {
            throw new IllegalStateException(
                    "cannot read the store directly inside transact, because updates could be lost: read through the transaction, as with bucket.in(tx) or tx.get(bucket, key). To read outside it on purpose, use a snapshot");
        }
    }

    /** Throws if the calling thread is inside a callback, where direct writes are not allowed. */
    void check() {
        if (get() != null) {
            throw refusal();
        }
    }

    /** Refuses a read of a migrating bucket if the calling thread runs the migration's function. */
    void checkNotInPass(String bucket) {
        if (get() == CallbackKind.PASS) {
            throw new IllegalStateException(
                    "a migration must not read bucket '%s' while its records are being converted: first copy what it needs to another bucket"
                            .formatted(bucket));
        }
    }

    /** Returns the exception for a direct write from inside a callback. */
    IllegalStateException refusal() {
        if (get() == CallbackKind.PASS) {
            return new IllegalStateException(
                    "a migration or an index function must not write to the store: write before or after the bucket is opened");
        }
        return new IllegalStateException(
                "cannot write to the store directly inside transact or compute: write"
                        + " through the transaction passed to the body, or after the call"
                        + " returns");
    }
}
