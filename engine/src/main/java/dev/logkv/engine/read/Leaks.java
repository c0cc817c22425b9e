package dev.logkv.engine.read;

import dev.logkv.Event;
import dev.logkv.engine.task.Events;
import dev.logkv.engine.task.Scheduler;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks open cursors and snapshots, and detects leaked ones. They pin files, or old versions that
 * a compaction would otherwise drop. If one becomes unreachable without being closed, its resources
 * are released and an {@link Event.Leaked} is fired. Thread-safe.
 *
 * <p>Capturing a stack trace costs more than many scans. So it is captured for the first {@value
 * #TRACED_FIRST} objects, then for one in {@value #TRACED_EACH}. Until a leak has been reported
 * with its stack trace, each leak starts a burst of captures that is twice as long as the one
 * before. One leak thus costs little, and a recurring one is soon located.
 *
 * <p>There is no cleaner thread: leaks are collected when another object is opened, by compactions,
 * and when statistics are read.
 */
public final class Leaks {

    private static final long TRACED_FIRST = 1_000;
    private static final long TRACED_EACH = 1_024;

    /** The most objects that are traced after one leak; it bounds the cost of leaks that cease. */
    private static final long BURST_MAX = 1_000_000;

    private final Scheduler scheduler;
    private final Events events;
    private final ReferenceQueue<Object> unreachable = new ReferenceQueue<>();
    private final Set<Handle> open = ConcurrentHashMap.newKeySet();
    private final AtomicLong opened = new AtomicLong();

    /** The number of the last object in the current burst of captures. */
    private volatile long tracedUntil = TRACED_FIRST;

    /** The length of the next burst, or 0 once a leak has been located. Guarded by this. */
    private long burst = TRACED_FIRST;

    public Leaks(Scheduler scheduler, Events events) {
        this.scheduler = scheduler;
        this.events = events;
    }

    /** Owns the resources of one cursor or snapshot until that is closed or found leaked. */
    public final class Handle extends PhantomReference<Object> {

        private final String what;
        private final long openedMillis;
        private final @Nullable Throwable place;
        private final Runnable release;

        private Handle(Object holder, String what, @Nullable Throwable place, Runnable release) {
            super(holder, unreachable);
            this.what = what;
            this.openedMillis = scheduler.millis();
            this.place = place;
            this.release = release;
        }

        /** Releases the resources. Idempotent. */
        public void close() {
            if (open.remove(this)) {
                release.run();
            }
        }

        private void forgotten() {
            if (open.remove(this)) {
                adjustTracing(place != null);
                release.run();
                events.fire(new Event.Leaked(what, scheduler.millis() - openedMillis, place));
            }
        }
    }

    /**
     * Registers a newly opened cursor or snapshot.
     *
     * @param what its kind, in one word
     * @param release releases its resources; must not refer to {@code holder}
     */
    public Handle opened(Object holder, String what, Runnable release) {
        poll();
        long number = opened.incrementAndGet();
        boolean traced = number <= tracedUntil || number % TRACED_EACH == 0;
        Handle handle =
                new Handle(
                        holder,
                        what,
                        traced ? new Throwable("the " + what + " was opened here") : null,
                        release);
        open.add(handle);
        return handle;
    }

    /** Releases and reports leaked objects. Cheap if there are none. */
    public void poll() {
        Reference<?> found = unreachable.poll();
        while (found != null) {
            if (found instanceof Handle handle) {
                handle.forgotten();
            }
            found = unreachable.poll();
        }
    }

    private synchronized void adjustTracing(boolean isLocated) {
        if (isLocated) {
            burst = 0;
        }
        tracedUntil = Math.max(TRACED_FIRST, opened.get() + burst);
        burst = Math.min(2 * burst, BURST_MAX);
    }

    /** Returns the number of open objects of a kind. */
    public int count(String what) {
        return (int) open.stream().filter(handle -> handle.what.equals(what)).count();
    }

    /**
     * Returns the age in milliseconds of the oldest open object of a kind, or 0 if there is none.
     */
    public long oldestAgeMillis(String what) {
        long now = scheduler.millis();
        return open.stream()
                .filter(handle -> handle.what.equals(what))
                .mapToLong(handle -> now - handle.openedMillis)
                .max()
                .orElse(0);
    }
}
