package dev.logkv.engine.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.log.Log;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.read.Health;
import dev.logkv.engine.read.ReadState;
import java.io.IOException;

/**
 * The memtable that receives writes, kept in agreement with the log and the published sequence
 * number. Callers hold the write lock.
 *
 * <p>A write changes these three one after another, and an error can strike in between, when no
 * heap or stack is left to handle it. So the writer declares them <i>in doubt</i> first, and clears
 * that last. The next writer that finds the doubt recovers if a stack overflow caused it, and
 * otherwise makes the store read-only.
 */
public final class ActiveMemtable {

    private final Log log;
    private final Appender appender;
    private final ReadState state;
    private final Health health;
    private final MemtableRebuilder rebuilder;
    private final Reclaimer reclaimer;

    private Memtable memtable;
    private boolean isInDoubt;

    /** Whether the doubt is due to a stack overflow in a buffered write. */
    private boolean hasOverflowed;

    /** Takes over the view's active memtable. */
    public ActiveMemtable(
            Log log,
            Appender appender,
            ReadState state,
            Health health,
            MemtableRebuilder rebuilder,
            Reclaimer reclaimer) {
        this.log = log;
        this.appender = appender;
        this.state = state;
        this.health = health;
        this.rebuilder = rebuilder;
        this.reclaimer = reclaimer;
        this.memtable = state.view().active();
    }

    Memtable get() {
        return memtable;
    }

    /** Switches to the memtable of a new segment, which the view already has. */
    void set(Memtable next) {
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
            hasOverflowed = true; // no method call: the stack is exhausted
            throw e;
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

    /** Declares that the log or the view is about to change. */
    void beginChange() {
        isInDoubt = true;
    }

    /** Declares that the change is complete and published, or was rolled back. */
    void endChange() {
        isInDoubt = false;
    }

    /** Returns whether a change has begun and not ended. */
    boolean isInDoubt() {
        return isInDoubt;
    }

    /** Returns whether a stack overflow has interrupted the last write. */
    boolean hasOverflowed() {
        return hasOverflowed;
    }

    /** Recovers from an interrupted write if possible; otherwise makes the store read-only. */
    void resolveDoubt() {
        if (hasOverflowed) {
            recoverFromOverflow();
        }
        if (isInDoubt) {
            health.poison(
                    "an error interrupted a write after it reached the log and before it was indexed",
                    null);
        }
    }

    /**
     * The interrupted write takes effect if its record is complete in the log. The memtable is
     * rebuilt, because it may contain only part of the record.
     */
    private void recoverFromOverflow() {
        StackHeadroom.check(); // on overflow, the next writer recovers
        hasOverflowed = false;
        try {
            log.rescanEnd();
        } catch (IOException e) {
            throw new LogKVException.Io(
                    "cannot read the end of the log after an interrupted write: " + e, e);
        }
        rebuild(new StackOverflowError("in a write"));
        state.publish(log.nextSequence() - 1);
        isInDoubt = false;
    }

    /** Replaces the memtable by one that is built from the active segment. */
    private void rebuild(Throwable cause) {
        Memtable failed = memtable;
        Memtable rebuilt = rebuilder.rebuild(log.active(), failed, cause);
        try {
            state.update(view -> view.replacing(failed, rebuilt));
        } finally {
            memtable = state.view().active(); // follow the view, even after a failure
        }
        reclaimer.retire(failed);
    }
}
