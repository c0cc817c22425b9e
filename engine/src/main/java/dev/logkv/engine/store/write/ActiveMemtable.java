package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.read.ReadState;
import java.io.IOException;

/**
 * Keeps three things in agreement: the log, the memtable that receives writes, and the published
 * sequence number. Callers hold the write lock.
 *
 * <p>A write changes the three one after another. An {@link OutOfMemoryError} or {@link
 * StackOverflowError} can strike in between, when no heap or stack is left to handle it. So the
 * writer first marks the state as <i>in doubt</i> and records the steps that complete its change to
 * the log. It clears the flag after it has published the write.
 *
 * <p>A thread that finds the state in doubt rolls forward: it repeats the recorded steps, indexes
 * what the log then contains, and publishes the last sequence number. Rolling forward can be
 * interrupted and repeated any number of times. It makes the store read-only only if it fails for a
 * reason other than a lack of memory or stack.
 */
public final class ActiveMemtable {

    private static final String INTERRUPTED = "an error interrupted a write to the log";

    // A constant, so that the lambda is linked in advance. Linking needs free memory.
    @SuppressWarnings("UnnecessaryLambda")
    private static final Runnable NOTHING = () -> {};

    private final Log log;
    private final Appender appender;
    private final ReadState state;
    private final Health health;
    private final MemtableRebuilder rebuilder;
    private final Reclaimer reclaimer;
    private final Signal sync;

    private Memtable memtable;
    private boolean isInDoubt;

    /** The idempotent steps that complete the current change if an error interrupts it. */
    private Runnable completion = NOTHING;

    /**
     * Takes over the view's active memtable.
     *
     * @param sync wakes the task that completes an interrupted change if no caller does
     */
    public ActiveMemtable(
            Log log,
            Appender appender,
            ReadState state,
            Health health,
            MemtableRebuilder rebuilder,
            Reclaimer reclaimer,
            Signal sync) {
        this.log = log;
        this.appender = appender;
        this.state = state;
        this.health = health;
        this.rebuilder = rebuilder;
        this.reclaimer = reclaimer;
        this.sync = sync;
        this.memtable = state.view().active();
    }

    /**
     * Closes the active segment, and any rebuilt memtable that no writer has taken yet. They are
     * closed here because an interrupted change may have left them out of the view, whose contents
     * are closed separately.
     */
    void close() throws IOException {
        rebuilder.close();
        log.active().close();
    }

    Memtable get() {
        return memtable;
    }

    /** Switches to the memtable of a new segment. The current view must already contain it. */
    void set(Memtable next) {
        assert state.view().active() == next : "the view must get the memtable first";
        memtable = next;
    }

    /** Completes any interrupted change, and then throws if the store is closed or read-only. */
    void checkWritable() {
        if (isInDoubt) {
            // Check this first, because a closed store must not complete the change.
            health.checkOpen();
            resolveDoubt();
        }
        health.checkWritable();
    }

    /**
     * Appends the record that the caller has started in the {@link Log}, without an fsync. Then
     * indexes the record and makes it visible to readers.
     */
    void appendBuffered(int operations, long now) {
        isInDoubt = true;
        try {
            index(appendToLog(operations, now), log.active().usedBytes());
            state.publish(log.nextSequence() - 1);
        } catch (StackOverflowError e) {
            throw e; // skip interrupted(): no stack is left for a call
        } catch (Throwable t) {
            interrupted();
            throw t;
        }
        isInDoubt = false;
    }

    private long appendToLog(int operations, long now) {
        try {
            return log.append(operations, now);
        } catch (StackOverflowError e) {
            throw e;
        } catch (Throwable t) {
            LogKVException refusal = appender.refused(t);
            isInDoubt = !(refusal instanceof LogKVException.OutOfSpace);
            throw refusal;
        }
    }

    /** Inserts the operations between two offsets of the active segment into the memtable. */
    void index(long from, long to) {
        try {
            memtable.index(from, to);
        } catch (StackOverflowError e) {
            throw e; // no stack is left for a rebuild
        } catch (Throwable t) {
            rebuild(t);
        }
    }

    /** Returns the sequence number of the last operation that is indexed, visible or not. */
    long indexedSequence() {
        return memtable.lastSequence();
    }

    /**
     * Runs steps that change the log or the view. The steps must be idempotent, because they are
     * repeated if an error interrupts them.
     */
    void change(Runnable steps) {
        beginChange(steps);
        try {
            steps.run();
        } catch (LogKVException.OutOfSpace unchanged) {
            endChange();
            throw unchanged;
        } catch (Throwable t) {
            interrupted();
            throw t;
        }
        endChange();
    }

    /**
     * Declares that the log or the view is about to change. The caller must then call {@link
     * #endChange} or {@link #interrupted}.
     *
     * @param steps completes the change, wherever it was interrupted
     */
    void beginChange(Runnable steps) {
        assert !isInDoubt : "the previous change is unfinished";
        completion = steps;
        isInDoubt = true;
    }

    /** Declares that the change is complete and published, or was rolled back. */
    void endChange() {
        isInDoubt = false;
        completion = NOTHING;
    }

    /**
     * Reports that an error has interrupted the current change, if there is one, so that the next
     * reader or the sync task completes the change. Does not allocate.
     */
    void interrupted() {
        if (isInDoubt) {
            health.setUnsettled(true);
            sync.send();
        }
    }

    /** Returns whether a change has begun and not ended. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /**
     * Completes an interrupted change, or makes the store read-only if that fails. If memory or
     * stack is still short, this method throws instead, and the next caller tries again.
     */
    void resolveDoubt() {
        if (!isInDoubt || health.isClosed()) {
            return;
        }
        if (health.isReadOnly()) {
            health.poison(INTERRUPTED, null);
            return;
        }
        StackHeadroom.check();
        try {
            rollForward();
        } catch (RuntimeException | InternalError e) {
            if (OutOfMemory.caused(e) || health.isClosed()) {
                throw e;
            }
            health.poison(INTERRUPTED, e);
        }
    }

    /**
     * Completes the interrupted change, and brings the memtable and the published sequence number
     * up to the end of the log. An interrupted write takes effect if its record is complete.
     */
    private void rollForward() {
        completion.run();
        completion = NOTHING;
        try {
            log.rescanEnd();
        } catch (IOException e) {
            throw new LogKVException.Io("cannot read the end of the log: " + e, e);
        }
        if (memtable.lastSequence() != log.nextSequence() - 1) {
            rebuild(new IllegalStateException(INTERRUPTED));
        }
        state.publish(log.nextSequence() - 1);
        endChange();
        health.setUnsettled(false);
    }

    /** Replaces the memtable by one that is built from the active segment. */
    private void rebuild(Throwable cause) {
        Memtable failed = memtable;
        Memtable rebuilt = rebuilder.rebuild(log.active(), failed, cause);
        // Hand the old memtable to the reclaimer before updating the view, so that an error cannot
        // leak the memtable. This is safe because the reclaimer does not release a memtable while a
        // view contains it.
        reclaimer.retire(failed);
        try {
            state.update(view -> view.replacing(failed, rebuilt));
        } finally {
            // Use the same memtable as the view, whether or not the update has succeeded.
            memtable = state.view().active();
            if (memtable == rebuilt) {
                rebuilder.taken();
            }
        }
    }
}
