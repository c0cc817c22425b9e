package dev.logkv.engine.store.read;

import dev.logkv.Cursor;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.measure.Recorded;
import dev.logkv.engine.base.task.OverlapGuard;
import dev.logkv.engine.log.values.ValueSegments;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of the public {@link Cursor}. It wraps a {@link ViewScan}, and adds value
 * access, latency metrics, and checks for misuse and unreadable files. Not thread-safe; overlapping
 * calls are detected and fail.
 */
public final class StoreCursor implements SeekableCursor {

    /** The kind under which {@link Leaks} tracks cursors. */
    public static final String KIND = "cursor";

    /**
     * The number of cursor steps per timed step; timing every step would cost too much. The first
     * step of a sampled scan is also timed.
     */
    private static final int STEPS_MEASURED = 256;

    private final ViewScan scan;
    private final Navigator navigator;
    private final ValueSegments values;
    private final Health health;
    private final Measures measures;
    private final @Nullable Leaks leaks;
    private final OverlapGuard guard = new OverlapGuard(KIND);

    /**
     * The number of scans that this scan represents in the latency metrics. It is 0 if the scan is
     * not sampled, and is reset to 0 by the first step.
     */
    private int measured;

    /** The time taken to open this cursor, in nanoseconds, if the scan is sampled. */
    private final long openNanos;

    /** The number of steps until the next timed one. */
    private int toMeasured;

    private boolean atEntry;
    private volatile boolean closed;
    private boolean released;

    /** Whether the caller has a slice of the current entry. */
    private boolean isLent;

    /** The operation whose value the caller has a slice of, or null. */
    private @Nullable Operation lentValue;

    /**
     * The failure of an earlier move, which every later move rethrows. The positions of the sources
     * are undefined after it, so continuing could omit entries.
     */
    private @Nullable Throwable failure;

    /**
     * Creates a cursor.
     *
     * @param scan owned by this cursor, which closes it
     * @param values the value segments that contain separated values
     * @param leaks the leak tracker, or null if this cursor is not tracked
     * @param measured the sampling weight of this scan, or 0 if it is not sampled
     * @param beganNanos the start time of a sampled scan
     */
    StoreCursor(
            ViewScan scan,
            Navigator navigator,
            ValueSegments values,
            Health health,
            @Nullable Leaks leaks,
            Measures measures,
            int measured,
            long beganNanos) {
        this.scan = scan;
        this.navigator = navigator;
        this.values = values;
        this.health = health;
        this.measures = measures;
        this.measured = measured;
        this.toMeasured = measured == 0 ? STEPS_MEASURED : 1;
        this.leaks = leaks;
        if (leaks != null) {
            leaks.watch(this, KIND, scan.pin());
        }
        this.openNanos = measured == 0 ? 0 : System.nanoTime() - beganNanos;
    }

    @Override
    public boolean move(Move move) {
        int stamp = guard.beginChange();
        try {
            return --toMeasured > 0 ? perform(move) : performMeasured(move);
        } finally {
            endChange(stamp);
        }
    }

    /**
     * Ends a call that excludes all others, and completes a close that another thread has begun.
     */
    private void endChange(int stamp) {
        try {
            guard.endChange(stamp);
            if (closed) {
                close();
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private boolean performMeasured(Move move) {
        int scans = measured;
        measured = 0;
        toMeasured = STEPS_MEASURED;
        Recorded event = measures.read(scans == 0 ? "step" : "scan");
        long began = System.nanoTime();
        boolean found = perform(move);
        long nanos = System.nanoTime() - began;
        if (scans > 0) {
            measures.scans().add(openNanos + nanos, scans);
        } else {
            measures.steps().add(nanos, STEPS_MEASURED);
        }
        event.ended(0, 0);
        return found;
    }

    private boolean perform(Move move) {
        checkOpen();
        atEntry = false;
        if (failure != null) {
            throw health.explain(failure);
        }
        try {
            checkLent();
            boolean found = navigator.prepare(move) && scan.next();
            MappedReads.settle();
            values.checkNotRecycled();
            atEntry = found;
        } catch (RuntimeException | Error e) {
            throw fail(e);
        } finally {
            Reference.reachabilityFence(this); // or it could be reported as leaked mid-move
        }
        navigator.arrived(atEntry);
        return atEntry;
    }

    /**
     * Moves before the first entry of another range of the bucket. It is for a transaction, which
     * has its own {@link Navigator}, calls only {@link #next}, and excludes other threads.
     */
    public void restart(KeyRange rest) {
        checkOpen();
        atEntry = false;
        try {
            checkLent();
            scan.restart(rest);
        } catch (RuntimeException | Error e) {
            throw fail(e);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private RuntimeException fail(Throwable thrown) {
        // Record the failure first, because explain() throws most Errors instead of returning.
        failure = thrown;
        RuntimeException explained = explain(thrown);
        failure = explained;
        return explained;
    }

    @Override
    public byte[] key() {
        int stamp = guard.beginRead();
        try {
            Operation entry = entry();
            byte[] key = entry.copyOfKey();
            MappedReads.settle();
            values.checkNotRecycled();
            return key;
        } catch (RuntimeException | Error e) {
            throw explain(e);
        } finally {
            endRead(stamp);
        }
    }

    @Override
    public byte[] value() {
        boolean changes = valueChanges();
        int stamp = changes ? guard.beginChange() : guard.beginRead();
        try {
            byte[] value = values.copyOfValue(entry(), false);
            MappedReads.settle();
            values.checkNotRecycled();
            return value;
        } catch (RuntimeException | Error e) {
            throw explain(e);
        } finally {
            endValue(stamp, changes);
        }
    }

    @Override
    public @Nullable Instant expiry() {
        return instantOf(expiryMillis());
    }

    /** Converts an expiry time to its API form, which is null for no expiry. */
    public static @Nullable Instant instantOf(long expiryMillis) {
        return expiryMillis == Operation.NEVER ? null : Instant.ofEpochMilli(expiryMillis);
    }

    @Override
    public MemorySegment keySegment() {
        int stamp = guard.beginRead();
        try {
            Operation entry = entry();
            return lend(MappedReads.touched(entry.bytes(), entry.keyOffset(), entry.keyBytes()));
        } catch (RuntimeException | Error e) {
            throw explain(e);
        } finally {
            endRead(stamp);
        }
    }

    @Override
    public MemorySegment valueSegment() {
        boolean changes = valueChanges();
        int stamp = changes ? guard.beginChange() : guard.beginRead();
        try {
            Operation entry = entry();
            MemorySegment value = lend(values.value(entry, false));
            lentValue = entry;
            return value;
        } catch (RuntimeException | Error e) {
            throw explain(e);
        } finally {
            endValue(stamp, changes);
        }
    }

    private MemorySegment lend(MemorySegment slice) {
        values.checkNotRecycled();
        isLent = true;
        return slice;
    }

    /**
     * Throws if a slice that was returned to the caller may have been overwritten since. This can
     * happen in a read-only store, when the writing process recycles a log segment.
     */
    private void checkLent() {
        if (isLent) {
            Operation lent = lentValue;
            isLent = false;
            lentValue = null;
            if (lent == null) {
                values.checkNotRecycled();
            } else {
                values.checkNotRecycled(lent);
            }
        }
    }

    private RuntimeException explain(Throwable thrown) {
        return health.explain(closed ? thrown : values.causeOf(thrown));
    }

    LiveEntries entries() {
        return scan.entries();
    }

    /** Returns when the entry expires, or {@link Operation#NEVER}. */
    public long expiryMillis() {
        int stamp = guard.beginRead();
        try {
            return entry().expiryMillis();
        } finally {
            endRead(stamp);
        }
    }

    private Operation entry() {
        checkOpen();
        if (!atEntry) {
            throw notAtEntry();
        }
        return entries().current();
    }

    /**
     * Returns whether reading the value must exclude other reads, because it is decoded on demand.
     */
    private boolean valueChanges() {
        return entries().current().isValueDeferred();
    }

    private void endValue(int stamp, boolean changes) {
        if (changes) {
            endChange(stamp);
            checkNotClosed();
        } else {
            endRead(stamp);
        }
    }

    /** Ends a read, and throws if another thread moved or closed this cursor during it. */
    private void endRead(int stamp) {
        try {
            guard.endRead(stamp);
            checkNotClosed();
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /** Returns the exception for reading a cursor that is not positioned at an entry. */
    public static IllegalStateException notAtEntry() {
        return new IllegalStateException(
                "the cursor is not at an entry: call next() or seek(), and read only if it returns true");
    }

    private void checkOpen() {
        checkNotClosed();
        health.checkOpen();
    }

    private void checkNotClosed() {
        if (closed) {
            throw new IllegalStateException("the cursor is closed");
        }
    }

    @Override
    public void close() {
        closed = true;
        if (released) {
            return;
        }
        if (guard.isChanging()) {
            // Another thread is moving or reading a value. It still needs the files, and calls
            // close() again.
            if (leaks != null) {
                leaks.closeAfterMove(scan.pin(), guard);
            }
        } else {
            released = true;
            try {
                if (!health.isClosed()) {
                    checkLent();
                }
            } finally {
                scan.pin().close();
            }
        }
    }
}
