package dev.logkv.engine.store;

import static java.util.Objects.requireNonNull;

import dev.logkv.engine.base.encoding.ThreadStripes;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the transaction whose body a thread runs, to catch access that bypasses the transaction. A
 * direct write is rejected: it would not be part of the transaction, and would be repeated on each
 * retry. A direct read {@linkplain JoinedReader joins} the transaction.
 */
final class TransactionScope extends ThreadLocal<TransactionScope.@Nullable Callback> {

    /** User code that a thread runs in a transaction. */
    record Callback(CallbackKind kind, StoreTransaction transaction) {}

    /** The kind of user code that a thread runs. */
    enum CallbackKind {
        /** The body of {@code transact}, whose direct reads join its transaction. */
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
    void enter(CallbackKind kind, StoreTransaction transaction) {
        // Write the flag only once, because a write invalidates a cache line that every get reads.
        if (!isUsed) {
            isUsed = true;
        }
        RUNNING.incrementAndGet(stripe());
        set(new Callback(kind, transaction));
    }

    /** Marks the running callback as a {@link CallbackKind#PASS}. */
    void enterPass() {
        set(new Callback(CallbackKind.PASS, requireNonNull(get()).transaction()));
    }

    void exit() {
        RUNNING.decrementAndGet(stripe());
        set(null);
    }

    private static int stripe() {
        return ThreadStripes.start(ThreadStripes.own(), ThreadStripes.INTS);
    }

    /**
     * Returns the transaction that the calling thread's direct reads join. Returns null outside the
     * body of {@code transact}, and after the body has closed its transaction.
     */
    @Nullable StoreTransaction enclosing() {
        Callback running = isUsed && RUNNING.getPlain(stripe()) != 0 ? get() : null;
        return running != null
                        && running.kind() == CallbackKind.BODY
                        && !running.transaction().hasEnded()
                ? running.transaction()
                : null;
    }

    /** Throws if the calling thread is inside a callback, where direct writes are not allowed. */
    void check() {
        if (get() != null) {
            throw refusal();
        }
    }

    /** Refuses a read of a migrating bucket if the calling thread runs the migration's function. */
    void checkNotInPass(String bucket) {
        if (isInPass()) {
            throw new IllegalStateException(
                    "a migration must not read bucket '%s' while its records are being converted: first copy what it needs to another bucket"
                            .formatted(bucket));
        }
    }

    private boolean isInPass() {
        Callback running = get();
        return running != null && running.kind() == CallbackKind.PASS;
    }

    /** Returns the exception for a direct write from inside a callback. */
    IllegalStateException refusal() {
        if (isInPass()) {
            return new IllegalStateException(
                    "a migration or an index function must not write to the store: write before or after the bucket is opened");
        }
        return new IllegalStateException(
                "cannot write to the store directly inside transact or compute: write"
                        + " through the transaction passed to the body, or after the call"
                        + " returns");
    }
}
