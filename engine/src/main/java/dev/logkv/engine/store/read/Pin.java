package dev.logkv.engine.store.read;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One reader's entry in {@link Readers}. It keeps a view's memtables and files open, or keeps the
 * versions that are visible at a sequence number, or both. Any thread may close it.
 */
public final class Pin implements AutoCloseable {

    /** The value of {@link #sequence} and {@link #millis} if the pin does not hold them back. */
    static final long NONE = Long.MAX_VALUE;

    private final Readers readers;
    final int stripe;

    // What the pin keeps. These fields are set under the stripe's lock, and then never change.
    @Nullable View view;
    long sequence = NONE;
    long millis = NONE;

    // Guarded by the stripe's lock.
    boolean isOpen;
    @Nullable Pin newer;
    @Nullable Pin older;

    /** Whether the reclaimer waits for this pin's view. */
    boolean wakesReclaimer;

    /** Whether a flush or a compaction may have kept versions for this pin. */
    boolean wakesCompaction;

    /**
     * The leak detector of a reader that the application must close. The registry keeps it
     * reachable through this field. The statistics read it without a lock, and may miss a new one.
     */
    Leaks.@Nullable Watch watch;

    /** The reader's own skip hints, which are closed with this pin. */
    @Nullable SkipHints hints;

    Pin(Readers readers, int stripe) {
        this.readers = readers;
        this.stripe = stripe;
    }

    /** Returns the pinned view, which must exist. */
    public View view() {
        return Objects.requireNonNull(view);
    }

    /** Returns the sequence number at which the snapshot reads. */
    public long sequence() {
        return sequence;
    }

    /**
     * Returns the start time of the snapshot's transaction. The transaction does not see entries
     * that had expired by then. The clock is read just before the sequence number, so those entries
     * had also expired when the snapshot was taken.
     */
    public long millis() {
        return millis;
    }

    /** Releases what the pin keeps. Idempotent. */
    @Override
    public void close() {
        release();
    }

    /** Closes the pin, and returns whether it was open. */
    boolean release() {
        boolean wasOpen = readers.remove(this);
        if (wasOpen && hints != null) {
            hints.close();
        }
        return wasOpen;
    }
}
