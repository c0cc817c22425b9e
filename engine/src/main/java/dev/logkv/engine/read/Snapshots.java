package dev.logkv.engine.read;

import java.time.InstantSource;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The registry of open snapshots, including those of transactions. Thread-safe.
 *
 * <p>A flush or compaction fetches their sequence numbers before it starts, and keeps every version
 * that is visible at one of them. A snapshot that is taken later reads at or above the sequence
 * number that was visible at the fetch. Both actions take the same lock, so no snapshot is missed.
 */
public final class Snapshots {

    private final ReadState state;

    // The fields below are guarded by this.

    /** The head of the linked list of open snapshots, which is in creation order. */
    private @Nullable Held oldest;

    private @Nullable Held newest;

    /** The number of calls to {@link #sequences}. */
    private long asked;

    private Runnable onRelease = () -> {};

    public Snapshots(ReadState state) {
        this.state = state;
    }

    /** An open snapshot. */
    public static final class Held {

        private static final long NO_TIME = Long.MAX_VALUE;

        private final long sequence;
        private final long millis;

        // Guarded by the enclosing Snapshots.
        private final long asked;
        private @Nullable Held older;
        private @Nullable Held newer;

        private Held(long sequence, long millis, long asked, @Nullable Held older) {
            this.sequence = sequence;
            this.millis = millis;
            this.asked = asked;
            this.older = older;
        }

        /** Returns the sequence number that was visible when the snapshot was taken. */
        public long sequence() {
            return sequence;
        }

        /**
         * Returns the start time of the snapshot's transaction. The transaction does not see
         * entries that had expired by then. The clock is read just before the sequence number, so
         * those entries had also expired when the snapshot was taken.
         */
        public long millis() {
            return millis;
        }
    }

    /**
     * Sets the listener that runs when a snapshot is released. The listener is skipped if no flush
     * or compaction can have kept data for that snapshot. It runs on the thread that closes the
     * snapshot, so it must be cheap.
     */
    public synchronized void onRelease(Runnable onRelease) {
        this.onRelease = onRelease;
    }

    /** Takes a snapshot of the current state. The caller must {@link #release} it. */
    public synchronized Held take() {
        return hold(Held.NO_TIME, 0);
    }

    /**
     * Takes a snapshot for a transaction.
     *
     * @param sequenceMin the lowest sequence number for the snapshot; it may exceed the visible
     *     sequence number, to include pending synced writes
     */
    public synchronized Held take(InstantSource clock, long sequenceMin) {
        return hold(clock.millis(), sequenceMin);
    }

    private Held hold(long millis, long sequenceMin) {
        Held held = new Held(Math.max(state.visibleSequence(), sequenceMin), millis, asked, newest);
        if (newest == null) {
            oldest = held;
        } else {
            newest.newer = held;
        }
        newest = held;
        return held;
    }

    /** Releases a snapshot. Call it only once per snapshot. */
    public void release(Held held) {
        Runnable tell;
        synchronized (this) {
            Held before = held.older;
            Held after = held.newer;
            assert (before == null ? oldest : before.newer) == held : "released twice";
            if (after == null) {
                newest = before;
            } else {
                after.older = before;
            }
            if (before == null) {
                oldest = after;
            } else {
                before.newer = after;
            }
            if (asked == held.asked) {
                return;
            }
            tell = onRelease;
        }
        tell.run();
    }

    /**
     * Returns the sequence numbers at which readers may read from now on: those of the open
     * snapshots in ascending order, and finally the newest visible one.
     */
    public synchronized long[] sequences() {
        asked++;
        long visible = state.visibleSequence();
        LongStream.Builder all = LongStream.builder().add(visible);
        for (Held held = oldest; held != null; held = held.newer) {
            // Cap the number at the visible one. A snapshot's number is higher if it includes
            // pending synced writes, but those writes are not in the input of the flush or
            // compaction.
            all.add(Math.min(held.sequence, visible));
        }
        return all.build().sorted().distinct().toArray();
    }

    /**
     * Returns the time by which an entry must have expired for compactions to drop it: the current
     * time, or the start of the oldest open transaction if that is earlier.
     */
    public synchronized long expiryMillis(InstantSource clock) {
        long earliest = clock.millis();
        for (Held held = oldest; held != null; held = held.newer) {
            earliest = Math.min(earliest, held.millis);
        }
        return earliest;
    }
}
