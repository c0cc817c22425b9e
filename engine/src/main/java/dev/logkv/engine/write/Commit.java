package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.read.ConflictChecker;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.read.ReadState;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * What a transaction writes: a batch that is refused if somebody has changed what the transaction
 * has read.
 *
 * <p>Most of that is found out {@linkplain #checkAhead before} the write lock is taken. Under the
 * lock only those operations are looked at that came since.
 */
public final class Commit implements Mutation {

    /** So few operations are looked at under the lock, rather than twice. */
    private static final long FEW = 64;

    private final Several batch;
    private final Supplier<WrittenKeys> written;
    private final ReadSet reads;
    private final ReadState state;
    private final ConflictChecker changes;
    private final InstantSource clock;

    /** Up to which sequence number nobody has changed what was read. */
    private long checkedTo;

    /**
     * @param written what the batch changes
     * @param sequence at which the transaction has read, registered until this is written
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
     * Checks what was read against all that is visible by now. Without a lock.
     *
     * @throws LogKVException.Conflict if some of it was changed
     */
    public void checkAhead() {
        long visible = state.visibleSequence();
        boolean isInTables = state.view().oldestMemtable().firstSequence() > checkedTo + 1;
        if (visible - checkedTo > FEW || isInTables) {
            checkUpTo(visible);
        }
    }

    @Override
    public void check() {
        batch.check();
        checkUpTo(state.visibleSequence());
        checkNotExpired(reads, clock);
    }

    private void checkUpTo(long visible) {
        if (changes.any(reads, checkedTo, visible)) {
            throw conflict();
        }
        checkedTo = visible;
    }

    /**
     * Checks that every value is still there that was read.
     *
     * @throws LogKVException.Conflict if one has expired
     */
    public static void checkNotExpired(ReadSet reads, InstantSource clock) {
        if (reads.expiryMillis() <= clock.millis()) {
            throw expired();
        }
    }

    /** Returns what a transaction is told that has read a value which has expired. */
    public static LogKVException.Conflict expired() {
        return new LogKVException.Conflict(
                "a value that this transaction has read has expired: run the transaction again");
    }

    static LogKVException.Conflict conflict() {
        return new LogKVException.Conflict(
                "somebody has changed what this transaction has read: run the transaction again");
    }

    /** Returns whether one of these writes changes what was read. */
    boolean isOvertakenBy(StagedGroup staged) {
        return !reads.isEmpty() && staged.keys().change(reads);
    }

    /** {@inheritDoc} Of a batch only the buckets are known. */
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
