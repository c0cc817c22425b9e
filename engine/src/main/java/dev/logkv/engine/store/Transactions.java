package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.TransactionScope.CallbackKind;
import dev.logkv.engine.store.read.ReadSet;
import dev.logkv.engine.store.write.Invitation;
import dev.logkv.engine.store.write.StarvationGuard;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs transaction bodies, and retries them on conflict. The first attempts run back to back,
 * because the conflicting writer has already finished; later ones use exponential backoff.
 *
 * <p>A transaction is <i>starved</i> after {@value #ATTEMPTS} failed attempts, or sooner if the
 * attempts are slow. If its last conflict was with another write, {@link StarvationGuard} then
 * gives it a <i>grant</i>: a limited period of priority, in which writes to the data that it reads
 * must wait. A conflict caused by an expired value earns no grant, because priority cannot prevent
 * expiry and would only stall writers.
 */
final class Transactions {

    private static final int ATTEMPTS = 8;

    /**
     * The time from a transaction's first conflict until it counts as starved, regardless of the
     * number of attempts.
     */
    private static final long STARVED_MILLIS = 1_000;

    /**
     * The number of priority grants before a transaction fails. The limit is needed because a body
     * that waits for a conflicting writer makes every grant time out, and each grant would be
     * longer than the last.
     */
    private static final int GRANTS = 3;

    /** The number of attempts made without a pause. */
    private static final int AT_ONCE = 3;

    /**
     * The time limit for a body to count as quick. After a conflict, only a quick body's retry gets
     * an {@link Invitation} to join the pending group commit, because the group's other writers
     * must wait for that retry.
     */
    private static final long QUICK_MILLIS = 1;

    /** The first backoff pause; it doubles with each attempt. */
    private static final long PAUSE_NANOS = 20_000;

    /**
     * How long retries continue after {@link #ATTEMPTS} attempts, if the conflicts are caused by
     * values that expire before the commit.
     */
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

    /**
     * Runs a transaction that the engine has begun for a single write, whose callbacks may read the
     * store.
     */
    <T extends @Nullable Object> T runForWrite(
            Function<Transaction, T> body, Durability durability) {
        return run(CallbackKind.FUNCTION, body::apply, durability);
    }

    /**
     * Runs {@link Bucket#compute} as a transaction on one key. The caller must not modify the key
     * array.
     */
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

    /**
     * Waits until the pending writes that an invited attempt has read are durable, so that its
     * result cannot expose them earlier. Throws if they could not be synced.
     */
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
     * Retries with priority, in up to {@value #GRANTS} grants. The first grant protects what the
     * previous attempt read. The later grants also protect each whole bucket in which the attempts
     * read different keys, because the next attempt's keys are then unknown.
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
        for (int grants = 0; grants < GRANTS; grants++) {
            try (var grant =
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
                    grant.announce(grants == 0 ? transaction.reads() : widened);
                } while (!grant.isOver());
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
        // Time the body only if the duration is needed, so that the common case reads no clock.
        boolean isTimed = mayBeInvited || conflicts.count() > 0;
        long began = isTimed ? scheduler.millis() : 0;
        try {
            parts.isolation().scope().enter(callback, transaction);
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
        // Commit, unless the body has aborted the transaction by closing it.
        if (transaction.end()) {
            transaction.commitNow(durability, mayBeInvited && millis <= QUICK_MILLIS);
        }
        return result;
    }
}
