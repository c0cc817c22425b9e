package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.store.TransactionScope.CallbackKind;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.write.StarvationGuard;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs transaction bodies, and retries them on conflict. The first attempts run back to back,
 * because the conflicting writer has already finished; later ones use exponential backoff. After
 * {@value #ATTEMPTS} failed attempts, {@link StarvationGuard} gives the transaction priority, once
 * it loses to another write. Priority does not help against expiry, and would stall writers.
 */
final class Transactions {

    private static final int ATTEMPTS = 8;

    /** The number of attempts made without a pause. */
    private static final int AT_ONCE = 3;

    /** The first backoff pause; it doubles with each attempt. */
    private static final long PAUSE_NANOS = 20_000;

    /** How long a transaction that loses to expiry is retried after {@link #ATTEMPTS}. */
    private static final long EXPIRY_RETRY_MILLIS = 100;

    /** A {@link Transaction.Body} that may use the internal methods of its transaction. */
    private interface Attempt<T extends @Nullable Object, X extends Exception> {
        T run(StoreTransaction transaction) throws X;
    }

    private final StoreParts parts;

    Transactions(StoreParts parts) {
        this.parts = parts;
    }

    <T extends @Nullable Object, X extends Exception> T run(
            Transaction.Body<T, X> body, Durability durability) throws X {
        return run(CallbackKind.BODY, body::run, durability);
    }

    /** Runs {@link Bucket#compute} as a transaction on one key, which must not change. */
    byte @Nullable [] compute(
            Bucket bucket,
            byte[] key,
            UnaryOperator<byte @Nullable []> function,
            Expiry expiry,
            Durability durability) {
        return run(
                CallbackKind.FUNCTION,
                transaction -> transaction.source(bucket, expiry).compute(key, function),
                durability);
    }

    private <T extends @Nullable Object, X extends Exception> T run(
            CallbackKind callback, Attempt<T, X> body, Durability durability) throws X {
        parts.transacting().check();
        Scheduler scheduler = parts.environment().scheduler();
        Conflicts conflicts = new Conflicts();
        long endMillis = Long.MAX_VALUE;
        while (true) {
            StoreTransaction transaction = new StoreTransaction(parts, false);
            try {
                return runOnce(callback, body, transaction, durability);
            } catch (LogKVException.Conflict e) {
                checkOwn(e, transaction);
                conflicts.add(e);
            }
            if (conflicts.count() >= ATTEMPTS) {
                if (!conflicts.isLastExpiry()) {
                    return runWithPriority(
                            callback, body, durability, transaction.reads(), conflicts);
                }
                if (scheduler.millis() >= endMillis) {
                    throw conflicts.summary();
                }
                endMillis = Math.min(endMillis, scheduler.millis() + EXPIRY_RETRY_MILLIS);
            }
            if (conflicts.count() >= AT_ONCE) {
                scheduler.pause(PAUSE_NANOS << (Math.min(conflicts.count(), ATTEMPTS) - AT_ONCE));
            }
        }
    }

    private <T extends @Nullable Object, X extends Exception> T runWithPriority(
            CallbackKind callback,
            Attempt<T, X> body,
            Durability durability,
            ReadSet reads,
            Conflicts conflicts)
            throws X {
        try (StarvationGuard.Turn turn = parts.starvationGuard().begin(reads)) {
            while (true) {
                StoreTransaction transaction = new StoreTransaction(parts, false);
                try {
                    return runOnce(callback, body, transaction, durability);
                } catch (LogKVException.Conflict e) {
                    checkOwn(e, transaction);
                    conflicts.add(e);
                    if (turn.isOver()) {
                        throw conflicts.summary();
                    }
                }
                turn.announce(transaction.reads());
            }
        }
    }

    /**
     * Rethrows a conflict that belongs to another transaction and merely propagated through the
     * body.
     */
    private static void checkOwn(LogKVException.Conflict conflict, StoreTransaction transaction) {
        if (conflict != transaction.conflict()) {
            throw conflict;
        }
    }

    private <T extends @Nullable Object, X extends Exception> T runOnce(
            CallbackKind callback,
            Attempt<T, X> body,
            StoreTransaction transaction,
            Durability durability)
            throws X {
        T result;
        parts.transacting().enter(callback);
        try {
            result = body.run(transaction);
        } catch (Throwable failure) {
            transaction.close();
            LogKVException.Conflict conflict = transaction.conflict();
            if (conflict != null) {
                throw conflict;
            }
            throw failure;
        } finally {
            parts.transacting().exit();
        }
        if (transaction.end()) { // the body may have closed it to abort
            transaction.commitNow(durability);
        }
        return result;
    }
}
