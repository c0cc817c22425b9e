package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import dev.logkv.engine.task.OutOfMemory;
import dev.logkv.engine.task.Signal;
import java.io.IOException;

/**
 * The memtable that receives writes, kept in agreement with the log and the published sequence
 * number. Callers hold the write lock.
 *
 * <p>A write changes these three one after another, and an error can strike in between, when no
 * heap or stack is left to handle it. So the writer declares them <i>in doubt</i> first, with the
 * steps that complete its change to the log, and clears that last. Whichever thread finds the doubt
 * rolls forward: it repeats those steps, indexes what the log then contains, and publishes it. That
 * can be interrupted and repeated any number of times. Only a failure other than a shortage makes
 * the store read-only.
 */
public final class ActiveMemtable {

    private static final String INTERRUPTED = "an error interrupted a write to the log";

    @SuppressWarnings("UnnecessaryLambda") // linked in advance, since linking needs memory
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

    /** The idempotent steps that complete the change in doubt. */
    private Runnable completion = NOTHING;

    /**
     * Takes over the view's active memtable.
     *
     * @param sync wakes the task that resolves a doubt if no caller does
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

    /** Closes what is missing from the view if an error has interrupted a change. */
    void close() throws IOException {
        rebuilder.close();
        log.active().close();
    }

    Memtable get() {
        return memtable;
    }

    /** Switches to the memtable of a new segment, which the view already has. */
    void set(Memtable next) {
        assert state.view().active() == next : "the view must get the memtable first";
        memtable = next;
    }

    /** Throws if the store is closed or read-only, after resolving any doubt. */
    void checkWritable() {
        if (isInDoubt) {
            health.checkOpen(); // first: a closed store must not attempt recovery
            resolveDoubt();
        }
        health.checkWritable();
    }

    /** Appends the log's started record without an fsync, indexes it and publishes it. */
    void appendBuffered(int operations, long now) {
        isInDoubt = true;
        try {
            index(appendToLog(operations, now), log.active().usedBytes());
            state.publish(log.nextSequence() - 1);
        } catch (StackOverflowError e) {
            throw e; // no method call: the stack is exhausted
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

    /** Makes a change to the log or the view. It must be idempotent, since it may be repeated. */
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

    /** Has the doubt, if there is one, resolved before the next read. Does not allocate. */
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
     * Completes an interrupted change, or else makes the store read-only. Throws if memory or stack
     * is still short, and leaves the doubt to the next thread.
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

    /** The interrupted write takes effect if its record is complete in the log. */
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
        reclaimer.retire(failed); // first: it is not released while the view has it
        try {
            state.update(view -> view.replacing(failed, rebuilt));
        } finally {
            memtable = state.view().active(); // follow the view, even after a failure
            if (memtable == rebuilt) {
                rebuilder.taken();
            }
        }
    }
}
