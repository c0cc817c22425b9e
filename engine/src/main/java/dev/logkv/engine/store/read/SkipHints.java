package dev.logkv.engine.store.read;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory cache of key ranges without live keys ({@link Gap}s), which lets later scans skip
 * long sequences of tombstones and expired entries. Thread-safe.
 *
 * <p>A reader takes the gaps before its view and sequence number, so that no gap is newer than the
 * state it reads. A snapshot, a transaction or a cursor that seeks therefore has a {@linkplain
 * #fork fork}: the gaps that were known when it began, and those that it finds itself.
 */
public final class SkipHints {

    /**
     * The store's gaps take at most 1/32 of the memory budget. All forks together may add as much
     * again.
     */
    private static final int BUDGET_FRACTION = 32;

    private final long bytesMax;

    /** The hints from which this fork was made, or null. */
    private final @Nullable SkipHints origin;

    /** The bytes that all open forks have added. */
    private final AtomicLong forkBytes;

    private final DeadSteps deadSteps;

    private volatile Gaps gaps;

    // The bytes that this fork has added. Guarded by this.
    private long addedBytes;
    private boolean isClosed;

    public SkipHints(long memoryBudget) {
        this(memoryBudget / BUDGET_FRACTION, null, new AtomicLong(), Gaps.NONE);
    }

    private SkipHints(long bytesMax, @Nullable SkipHints origin, AtomicLong forkBytes, Gaps gaps) {
        this.bytesMax = bytesMax;
        this.origin = origin;
        this.deadSteps = origin == null ? new DeadSteps() : origin.deadSteps;
        this.forkBytes = forkBytes;
        this.gaps = gaps;
    }

    /**
     * Returns the hints of a reader that began when these hints had the given gaps. The caller must
     * {@link #close} them.
     */
    SkipHints fork(Gaps known) {
        return new SkipHints(bytesMax, this, forkBytes, known);
    }

    /**
     * Returns a copy whose new gaps are not shared with the store, for a reader that sees writes
     * which are not yet visible to others.
     */
    SkipHints detached() {
        return new SkipHints(bytesMax, null, new AtomicLong(), gaps);
    }

    /** Returns the count of the steps that no gap has saved. */
    public DeadSteps deadSteps() {
        return deadSteps;
    }

    public boolean isEmpty() {
        return gaps.isEmpty();
    }

    Gaps gaps() {
        return gaps;
    }

    /**
     * Adds a gap that a scan has found in committed data, evicting other gaps if the memory limit
     * is reached. The new gap is kept even if it alone exceeds the limit.
     */
    void add(Gap gap) {
        if (origin != null) {
            origin.add(gap);
        }
        synchronized (this) {
            if (isClosed) {
                return;
            }
            Gaps before = gaps;
            boolean isFull =
                    before.bytes() + gap.bytes() > bytesMax
                            || (addedBytes > gap.bytes() && forkBytes.get() > bytesMax);
            gaps = (isFull ? before.halved() : before).with(gap);
            if (origin != null) {
                charge(Math.max(0, addedBytes + gaps.bytes() - before.bytes()));
            }
        }
    }

    /** Returns the approximate heap usage of the store's hints and its forks, in bytes. */
    long bytes() {
        return gaps.bytes() + forkBytes.get();
    }

    /** Releases a fork. */
    synchronized void close() {
        isClosed = true;
        gaps = Gaps.NONE;
        charge(0);
    }

    private void charge(long bytes) {
        if (bytes != addedBytes) {
            forkBytes.addAndGet(bytes - addedBytes);
            addedBytes = bytes;
        }
    }
}
