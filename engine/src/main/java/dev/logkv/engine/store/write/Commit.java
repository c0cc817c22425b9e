package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.store.read.ConflictChecker;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.ReadSet;
import dev.logkv.engine.store.read.ReadState;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commit of an optimistic transaction: a batch that is rejected if another write has changed
 * anything in the transaction's read set.
 *
 * <p>Most of the conflict check runs {@linkplain #checkAhead before} the write lock is taken. Under
 * the lock, only the operations that arrived since are checked.
 */
public final class Commit implements Mutation {

    /**
     * {@link #checkAhead} skips its conflict check if at most this many operations are unchecked,
     * because checking so few under the write lock is cheap.
     */
    private static final long FEW = 64;

    private final Several batch;
    private final Supplier<WrittenKeys> written;
    private final ReadSet reads;
    private final ReadState state;
    private final ConflictChecker changes;
    private final InstantSource clock;

    /** The sequence number up to which the read set is known to be unchanged. */
    private long checkedTo;

    private boolean isRetried;
    private @Nullable Invitation accepted;
    private @Nullable Invitation received;

    /**
     * Creates the commit of one transaction.
     *
     * @param written supplies the keys that the batch changes
     * @param sequence the transaction's snapshot, which must stay registered until the commit is
     *     written
     */
    public Commit(
            Several batch,
            Supplier<WrittenKeys> written,
            ReadSet reads,
            ReadState state,
            ConflictChecker changes,
            InstantSource clock,
            long sequence) {
        this.batch = batch;
        this.written = written;
        this.reads = reads;
        this.state = state;
        this.changes = changes;
        this.clock = clock;
        this.checkedTo = sequence;
    }

    /**
     * Checks the read set against the writes that are visible so far. Call it without the write
     * lock.
     *
     * @throws LogKVException.Conflict if part of the read set has changed
     */
    public void checkAhead() {
        long visible = state.visibleSequence();
        boolean isInTables = state.view().oldestMemtable().firstSequence() > checkedTo + 1;
        if (visible - checkedTo > FEW || isInTables) {
            checkUpTo(visible);
        }
    }

    @Override
    public void check(long sequence) {
        batch.check(sequence);
        checkUpTo(sequence == ReadPath.LATEST ? state.visibleSequence() : sequence);
        if (reads.expiryMillis() <= clock.millis()) {
            throw expired();
        }
    }

    private void checkUpTo(long sequence) {
        if (changes.any(reads, checkedTo, sequence)) {
            throw conflict();
        }
        checkedTo = Math.max(checkedTo, sequence);
    }

    /** Returns the exception for a transaction that read a value which has since expired. */
    public static LogKVException.Conflict expired() {
        return new LogKVException.Conflict(
                "a value that this transaction read has expired: run the transaction again", true);
    }

    private static LogKVException.Conflict conflict() {
        return new LogKVException.Conflict(
                "another write has changed data that this transaction read: run the transaction again");
    }

    /**
     * Records the facts that group commit needs to handle a conflict of this transaction.
     *
     * @param accepted the {@link Invitation} to retry that this attempt has accepted, or null if
     *     the attempt was not invited
     * @param isRetried whether the transaction ran quickly and will be retried at once if this
     *     commit conflicts
     */
    public void setAttempt(@Nullable Invitation accepted, boolean isRetried) {
        this.accepted = accepted;
        this.isRetried = isRetried;
    }

    boolean isRetried() {
        return isRetried;
    }

    @Nullable Invitation accepted() {
        return accepted;
    }

    /**
     * Stores an {@link Invitation} for the transaction's retry. Call it before this commit fails.
     */
    void invite(Invitation invitation) {
        received = invitation;
    }

    /**
     * Returns the {@link Invitation} to retry the transaction, or null if none was offered. Call
     * this method only after the commit has failed with a conflict.
     */
    public @Nullable Invitation received() {
        return received;
    }

    /**
     * {@inheritDoc} A staged batch is assumed to change every key of its buckets, because its keys
     * are not decoded.
     */
    @Override
    public boolean dependsOn(StagedGroup staged) {
        return !reads.isEmpty() && staged.keys().mayChange(reads);
    }

    @Override
    public void addKeys(WrittenKeys target) {
        target.addAll(written.get());
    }

    @Override
    public void start(Log log) {
        batch.start(log);
    }

    @Override
    public int operations() {
        return batch.operations();
    }

    @Override
    public byte spaceKind() {
        return batch.spaceKind();
    }
}
