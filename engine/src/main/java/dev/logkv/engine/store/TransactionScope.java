package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.engine.codec.ThreadStripes;
import dev.logkv.engine.task.Events;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * A thread-local flag that is set while a thread runs the body of a transaction, to catch access
 * that bypasses the transaction. A direct write is rejected: it would not be part of the
 * transaction, and would be repeated on each retry. A direct read causes a warning, because it is
 * not checked for conflicts.
 */
final class TransactionScope extends ThreadLocal<TransactionScope.@Nullable CallbackKind> {

    /** The kind of user code that a thread runs. */
    enum CallbackKind {
        /** The body of {@code transact}, which should read through its transaction. */
        BODY,
        /** The function of {@code compute}, which has no transaction to read through. */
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

    private final AtomicBoolean hasWarned = new AtomicBoolean();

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

    /** Logs a warning the first time that a transaction body reads outside its transaction. */
    void checkRead(Events events) {
        if (RUNNING.getPlain(stripe()) != 0 && !hasWarned.get() && get() == CallbackKind.BODY) {
            warn(events);
        }
    }

    private void warn(Events events) {
        if (hasWarned.compareAndSet(false, true)) {
            events.warn(
                    "the body of transact reads outside its transaction at %s. Such a read is not"
                            + " checked for conflicts and misses the transaction's writes, so"
                            + " updates can be lost: use Transaction.get, entry, scan or asMap."
                            + " This is logged once for each open store",
                    caller());
        }
    }

    private static String caller() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(TransactionScope::isUserCode).findFirst())
                .map(Object::toString)
                .orElse("an unknown place");
    }

    private static boolean isUserCode(StackWalker.StackFrame frame) {
        String name = frame.getClassName();
        return !name.startsWith("dev.logkv.engine.")
                && !name.startsWith("java.")
                && !name.startsWith(Bucket.class.getName());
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
