package dev.logkv.engine.store.read;

import dev.logkv.engine.base.encoding.ThreadStripes;
import dev.logkv.engine.base.task.Signal;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The registry of a store's readers, like LMDB's reader table. Thread-safe.
 *
 * <p>It is {@linkplain ThreadStripes striped} by thread. A stripe has the counters of {@link
 * PointReads}, a lock, and a list of {@link Pin}s, which are the longer reads. A reader writes only
 * the stripe of the thread that opened it. Background tasks <i>visit</i> the stripes one by one.
 *
 * <p>One rule gives all invariants: <b>a reader loads what it pins while it holds its stripe's
 * lock, and a visitor loads the same variable before it takes any lock.</b> If the reader has the
 * lock first, the visitor finds its pin. Otherwise the visitor's load happens before the reader's,
 * so the reader gets the same value or a later one. It follows that:
 *
 * <ol>
 *   <li>every pinned view is in {@link #liveViews}, or is newer than all of those;
 *   <li>every snapshot reads at one of the {@link #sequences}, or above all of those;
 *   <li>no transaction begins before {@link #expiryMillis}, unless the clock is set back.
 * </ol>
 *
 * <p>The argument needs only the happens-before edge from an unlock to the next lock, and no order
 * between a store and a later load. It therefore holds on Arm as on x86.
 *
 * <p>The lock is a spin lock in the stripe's own cache line. A monitor would be in an object's
 * header, which no padding can separate from the object before it. No holder blocks, or runs
 * application code.
 */
public final class Readers {

    // The words of a stripe, after those of PointReads.
    private static final int LOCK = PointReads.WORDS;
    private static final int WATCHED = LOCK + 1;

    /** The attempts to take a lock before the thread parks, since the holder may be preempted. */
    private static final int SPINS = 64;

    private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] words = new long[ThreadStripes.length(ThreadStripes.LONGS)];

    /** The newest pin of each stripe. Guarded by that stripe's lock. */
    private final @Nullable Pin[] newest = new Pin[ThreadStripes.length(ThreadStripes.INTS)];

    private final PointReads pointReads = new PointReads(words);

    /** The number of times that {@link #expiryMillis} has read the clock. */
    private final AtomicInteger clockReads = new AtomicInteger();

    /**
     * Always 0. If the call of {@link #unlock} fails for lack of stack or memory, its caller
     * releases the lock without a call: it writes this field, and copies it to the lock's word. The
     * two volatile accesses order that plain store after the critical section.
     */
    private volatile long unlocked;

    private final ReadState state;
    private final Signal toReclaim;
    private volatile Runnable onRelease = () -> {};

    /**
     * Creates an empty registry.
     *
     * @param toReclaim sent when a replaced view may have lost its last pin
     */
    Readers(ReadState state, Signal toReclaim) {
        this.state = state;
        this.toReclaim = toReclaim;
    }

    public PointReads pointReads() {
        return pointReads;
    }

    /**
     * Sets the listener that runs when a snapshot is released. The listener is skipped if no flush
     * or compaction can have kept data for that snapshot. It runs on the thread that closes the
     * snapshot, so it must be cheap.
     */
    public void onRelease(Runnable listener) {
        onRelease = listener;
    }

    /**
     * Pins the current view, or that of another pin. The latter joins the other's stripe, because a
     * visitor could otherwise pass one stripe before it is added, and the other after that is gone.
     *
     * @throws IllegalStateException if the other pin is closed
     */
    Pin pinView(@Nullable Pin owner) {
        Pin pin = new Pin(this, owner == null ? ThreadStripes.own() : owner.stripe);
        int lock = lock(pin.stripe);
        try {
            if (owner != null && !owner.isOpen) {
                throw new IllegalStateException("the snapshot or transaction is closed");
            }
            pin.view = owner == null ? state.view() : owner.view;
            add(pin);
        } finally {
            try {
                unlock(lock);
            } catch (StackOverflowError | OutOfMemoryError e) {
                unlocked = 0;
                words[lock] = unlocked;
            }
        }
        return pin;
    }

    /**
     * Pins the visible sequence number, for a snapshot or a transaction.
     *
     * @param clock gives a transaction its start time; null for a snapshot
     * @param sequenceMin the lowest sequence number for the pin; it may exceed the visible one, to
     *     include pending synced writes
     * @param keepsView whether to pin the view too. A read-only store must, because the compactions
     *     of the writing process do not know of its readers
     */
    Pin pinSequence(@Nullable InstantSource clock, long sequenceMin, boolean keepsView) {
        Pin pin = new Pin(this, ThreadStripes.own());
        while (true) {
            // The clock is application code, so it is read outside the lock. The reading is as good
            // as one under the lock if no visitor has read the clock in between.
            int clockReadsBefore = clockReads.get();
            pin.millis = clock == null ? Pin.NONE : clock.millis();
            int lock = lock(pin.stripe);
            try {
                if (clockReads.get() == clockReadsBefore) {
                    View view = keepsView ? state.view() : null;
                    long visible = Math.max(state.visibleSequence(), sequenceMin);
                    // A refresh publishes its number before its view.
                    pin.sequence = view == null ? visible : Math.min(visible, view.lastSequence());
                    pin.view = view;
                    add(pin);
                    return pin;
                }
            } finally {
                try {
                    unlock(lock);
                } catch (StackOverflowError | OutOfMemoryError e) {
                    unlocked = 0;
                    words[lock] = unlocked;
                }
            }
        }
    }

    private void add(Pin pin) {
        int at = ThreadStripes.start(pin.stripe, ThreadStripes.INTS);
        Pin older = newest[at];
        if (older != null) {
            older.newer = pin;
        }
        pin.older = older;
        pin.isOpen = true;
        newest[at] = pin;
    }

    /** Removes a pin, and wakes the tasks that wait for it. Returns false if it was closed. */
    boolean remove(Pin pin) {
        int at = ThreadStripes.start(pin.stripe, ThreadStripes.INTS);
        int lock = lock(pin.stripe);
        try {
            if (!pin.isOpen) {
                return false;
            }
            if (pin.older != null) {
                pin.older.newer = pin.newer;
            }
            if (pin.newer == null) {
                newest[at] = pin.older;
            } else {
                pin.newer.older = pin.older;
            }
            pin.isOpen = false;
            pin.newer = null;
            pin.older = null;
        } finally {
            try {
                unlock(lock);
            } catch (StackOverflowError | OutOfMemoryError e) {
                unlocked = 0;
                words[lock] = unlocked;
            }
        }
        if (pin.wakesReclaimer) {
            toReclaim.send();
        }
        if (pin.wakesCompaction) {
            onRelease.run();
        }
        return true;
    }

    /**
     * Returns the current view and all pinned ones. One pin of each replaced view will wake the
     * reclaimer, which then calls this again.
     */
    public Set<View> liveViews() {
        Set<View> live = new HashSet<>();
        live.add(state.view());
        visit(pin -> pin.wakesReclaimer |= pin.view != null && live.add(pin.view));
        return live;
    }

    /**
     * Returns the sequence numbers at which readers may read from now on: those of the open
     * snapshots in ascending order, and finally the newest visible one. A flush or compaction keeps
     * every version that is visible at one of them.
     */
    public long[] sequences() {
        long visible = state.visibleSequence();
        LongStream.Builder all = LongStream.builder().add(visible);
        visit(pin -> {
            if (pin.sequence != Pin.NONE) {
                pin.wakesCompaction = true;
                // A higher number is that of writes that are not in the caller's input.
                all.add(Math.min(pin.sequence, visible));
            }
        });
        return all.build().sorted().distinct().toArray();
    }

    /**
     * Returns the time by which an entry must have expired for compactions to drop it: the current
     * time, or the start of the oldest open transaction if that is earlier.
     */
    public long expiryMillis(InstantSource clock) {
        long[] earliest = {clock.millis()};
        clockReads.incrementAndGet();
        visit(pin -> earliest[0] = Math.min(earliest[0], pin.millis));
        return earliest[0];
    }

    /** Passes each open pin to a visitor, under the lock of its stripe. */
    void visit(Consumer<Pin> visitor) {
        for (int stripe = 0; stripe < ThreadStripes.COUNT; stripe++) {
            int lock = lock(stripe);
            try {
                Pin first = newest[ThreadStripes.start(stripe, ThreadStripes.INTS)];
                for (Pin pin = first; pin != null; pin = pin.older) {
                    visitor.accept(pin);
                }
            } finally {
                try {
                    unlock(lock);
                } catch (StackOverflowError | OutOfMemoryError e) {
                    unlocked = 0;
                    words[lock] = unlocked;
                }
            }
        }
    }

    /**
     * Counts a reader that {@link Leaks} watches, and returns its stripe's count. Races miscount.
     */
    long countWatched(Pin pin) {
        return ++words[ThreadStripes.start(pin.stripe, ThreadStripes.LONGS) + WATCHED];
    }

    /** Takes a stripe's lock, and returns the index of its word. */
    private int lock(int stripe) {
        int lock = ThreadStripes.start(stripe, ThreadStripes.LONGS) + LOCK;
        for (int spins = SPINS; !WORD.compareAndSet(words, lock, 0L, 1L); ) {
            if (spins > 0) {
                spins--;
                Thread.onSpinWait();
            } else {
                LockSupport.parkNanos(1);
            }
        }
        return lock;
    }

    /** Releases a lock. The call itself can fail; see {@link #unlocked}. */
    private void unlock(int lock) {
        WORD.setRelease(words, lock, 0L);
    }
}
