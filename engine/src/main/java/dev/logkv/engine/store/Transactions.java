package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.store.TransactionScope.CallbackKind;
import dev.logkv.engine.task.Scheduler;
import dev.logkv.engine.write.Invitation;
import dev.logkv.engine.write.StarvationGuard;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs transaction bodies, and retries them on conflict. The first attempts run back to back,
 * because the conflicting writer has already finished; later ones use exponential backoff. After
 * {@value #ATTEMPTS} failed attempts, or fewer slow ones, {@link StarvationGuard} gives the
 * transaction priority, once it loses to another write. Priority does not help against expiry, and
 * would stall writers.
 */
final class Transactions {

    private static final int ATTEMPTS = 8;

    /** The time after its first conflict from which a transaction is starved in any case. */
    private static final long STARVED_MILLIS = 1_000;

    /**
     * The number of turns before a transaction fails. A body that waits for a conflicting writer
     * outlasts every turn, and makes the next one longer.
     */
    private static final int TURNS = 3;

    /** The number of attempts made without a pause. */
    private static final int AT_ONCE = 3;

    /** The longest body that gets an {@link Invitation}, since other writers wait for it. */
    private static final long QUICK_MILLIS = 1;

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
                transaction -> transaction.source(bucket, expiry).computeUnshared(key, function),
                durability);
    }

    private <T extends @Nullable Object, X extends Exception> T run(
            CallbackKind callback, Attempt<T, X> body, Durability durability) throws X {
        parts.isolation().scope().check();
        Scheduler scheduler = parts.environment().scheduler();
        Conflicts conflicts = new Conflicts();
        long endMillis = Long.MAX_VALUE;
        long starvedMillis = Long.MAX_VALUE;
        Invitation invitation = null;
        while (true) {
            StoreTransaction transaction = new StoreTransaction(parts, false, invitation);
            try {
                return runOnce(
                        callback,
                        body,
                        transaction,
                        durability,
                        conflicts,
                        conflicts.count() < ATTEMPTS - 1);
            } catch (LogKVException.Conflict e) {
                checkOwn(e, transaction);
                conflicts.add(e);
            } finally {
                if (invitation != null && transaction.next() == null) {
                    awaitVisible(invitation);
                }
            }
            invitation = transaction.next();
            long now = scheduler.millis();
            starvedMillis = Math.min(starvedMillis, now + STARVED_MILLIS);
            boolean isStarved =
                    conflicts.count() >= ATTEMPTS || (now >= starvedMillis && invitation == null);
            if (isStarved && !conflicts.isLastExpiry()) {
                return runWithPriority(callback, body, durability, transaction, conflicts);
            }
            if (conflicts.count() >= ATTEMPTS) {
                if (now >= endMillis) {
                    throw conflicts.summary();
                }
                endMillis = Math.min(endMillis, now + EXPIRY_RETRY_MILLIS);
            }
            if (conflicts.count() >= AT_ONCE && invitation == null) {
                scheduler.pause(PAUSE_NANOS << (Math.min(conflicts.count(), ATTEMPTS) - AT_ONCE));
            }
        }
    }

    /** Holds back the result of an attempt until the writes that it has read are durable. */
    private void awaitVisible(Invitation invitation) {
        invitation.decline();
        if (parts.state().visibleSequence() < invitation.sequence()) {
            parts.writePath().settleDoubt();
        }
        if (parts.state().visibleSequence() < invitation.sequence()) {
            parts.health().checkOpen();
            throw new LogKVException.Io(
                    "the transaction has read writes that could not be synced to disk: "
                            + parts.health().readOnlyReason().orElse("the store has failed"),
                    null);
        }
    }

    /**
     * Retries in up to {@value #TURNS} turns. The first turn protects what the previous attempt
     * read. The later turns also protect each whole bucket in which the attempts read different
     * keys, because the next attempt's keys are then unknown.
     *
     * @param lost the last attempt without priority
     */
    private <T extends @Nullable Object, X extends Exception> T runWithPriority(
            CallbackKind callback,
            Attempt<T, X> body,
            Durability durability,
            StoreTransaction lost,
            Conflicts conflicts)
            throws X {
        StarvationGuard guard = parts.isolation().starvationGuard();
        StoreTransaction transaction = lost;
        ReadSet widened = lost.reads();
        for (int turns = 0; turns < TURNS; turns++) {
            try (var turn =
                    guard.begin(widened, transaction.written(), conflicts.slowestMillis())) {
                do {
                    transaction = new StoreTransaction(parts, false, null);
                    try {
                        return runOnce(callback, body, transaction, durability, conflicts, false);
                    } catch (LogKVException.Conflict e) {
                        checkOwn(e, transaction);
                        conflicts.add(e);
                    }
                    widened = widened.widenedBy(transaction.reads());
                    turn.announce(turns == 0 ? transaction.reads() : widened);
                } while (!turn.isOver());
            }
            if (conflicts.isLastExpiry() && conflicts.count() > ATTEMPTS) {
                break;
            }
        }
        throw conflicts.summary();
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
            Durability durability,
            Conflicts conflicts,
            boolean isRetried)
            throws X {
        T result;
        Scheduler scheduler = parts.environment().scheduler();
        boolean mayBeInvited = isRetried && durability == Durability.SYNC;
        boolean isTimed = mayBeInvited || conflicts.count() > 0; // the usual case reads no clock
        long began = isTimed ? scheduler.millis() : 0;
        try {
            parts.isolation().scope().enter(callback);
            result = body.run(transaction);
        } catch (Throwable failure) {
            transaction.close();
            LogKVException.Conflict conflict = transaction.conflict();
            if (conflict != null) {
                throw conflict;
            }
            throw failure;
        } finally {
            parts.isolation().scope().exit();
        }
        long millis = isTimed ? scheduler.millis() - began : 0;
        conflicts.addDuration(millis);
        if (transaction.end()) { // the body may have closed it to abort
            transaction.commitNow(durability, mayBeInvited && millis <= QUICK_MILLIS);
        }
        return result;
    }
}
