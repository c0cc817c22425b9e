package dev.logkv.engine.store.read;

import dev.logkv.Event;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.OverlapGuard;
import dev.logkv.engine.base.task.Scheduler;
import java.lang.ref.PhantomReference;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.util.LongSummaryStatistics;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Detects leaked cursors and snapshots. They pin files, or old versions that a compaction would
 * otherwise drop. If one becomes unreachable without being closed, its {@link Pin} is closed and an
 * {@link Event.Leaked} is fired. Thread-safe.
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

    /** A closed cursor whose move on another thread still needs the pin. */
    private record Closing(Pin pin, OverlapGuard moves) {}

    /** The number of open objects, and the age of the oldest or 0. */
    public record Census(int count, long oldestAgeMillis) {}

    private final Readers readers;
    private final Scheduler scheduler;
    private final Events events;
    private final ReferenceQueue<Object> unreachable = new ReferenceQueue<>();
    private final Queue<Closing> closing = new ConcurrentLinkedQueue<>();

    // The objects that are still to be traced: of the first ones, and of the current burst.
    private final AtomicLong firstLeft = new AtomicLong(TRACED_FIRST);
    private final AtomicLong burstLeft = new AtomicLong();

    /** The length of the next burst, or 0 once a leak has been located. Guarded by this. */
    private long burst = TRACED_FIRST;

    public Leaks(Readers readers, Scheduler scheduler, Events events) {
        this.readers = readers;
        this.scheduler = scheduler;
        this.events = events;
    }

    /**
     * A reference to the cursor or snapshot that holds a pin. The garbage collector queues it for
     * {@link #poll} if that holder becomes unreachable while the pin is open.
     */
    final class Watch extends PhantomReference<Object> {
        private final Pin pin;
        private final String what;
        private final long openedMillis = scheduler.millis();
        private final @Nullable Throwable place;

        private Watch(Object holder, Pin pin, String what, @Nullable Throwable place) {
            super(holder, unreachable);
            this.pin = pin;
            this.what = what;
            this.place = place;
        }

        private void forgotten() {
            if (pin.release()) {
                adjustTracing(place != null);
                events.fire(new Event.Leaked(what, scheduler.millis() - openedMillis, place));
            }
        }
    }

    /**
     * Watches a newly opened cursor or snapshot.
     *
     * @param what its kind, in one word
     */
    public void watch(Object holder, String what, Pin pin) {
        poll();
        boolean isFirst = take(firstLeft);
        boolean isInBurst = take(burstLeft);
        boolean isTraced = readers.countWatched(pin) % TRACED_EACH == 0 || isFirst || isInBurst;
        Throwable place = isTraced ? new Throwable("the " + what + " was opened here") : null;
        pin.watch = new Watch(holder, pin, what, place);
    }

    /** Counts down, unless the count is used up. Threads then only read it. */
    private static boolean take(AtomicLong left) {
        return left.get() > 0 && left.getAndDecrement() > 0;
    }

    /**
     * Closes a cursor's pin once its move has ended. The moving thread usually closes it first. But
     * a move ends without a fence, so that thread can miss a close in the last nanoseconds.
     */
    void closeAfterMove(Pin pin, OverlapGuard moves) {
        closing.add(new Closing(pin, moves));
        if (pin.watch != null) {
            pin.watch.clear(); // the cursor is no leak
        }
    }

    /** Releases and reports leaked objects. Cheap if there are none. */
    public void poll() {
        for (Reference<?> found; (found = unreachable.poll()) != null; ) {
            if (found instanceof Watch watch) {
                watch.forgotten();
            }
        }
        if (!closing.isEmpty()) {
            closing.removeIf(Leaks::tryClose);
        }
    }

    private static boolean tryClose(Closing cursor) {
        boolean hasEnded = !cursor.moves.isChanging();
        if (hasEnded) {
            cursor.pin.close();
        }
        return hasEnded;
    }

    private synchronized void adjustTracing(boolean isLocated) {
        if (isLocated) {
            burst = 0;
        }
        burstLeft.set(burst);
        burst = Math.min(2 * burst, BURST_MAX);
    }

    /** Counts the open objects of some kinds. */
    public Census census(Set<String> kinds) {
        var opened = new LongSummaryStatistics();
        readers.visit(pin -> {
            Watch watch = pin.watch;
            if (watch != null && kinds.contains(watch.what)) {
                opened.accept(watch.openedMillis);
            }
        });
        int count = (int) opened.getCount();
        return new Census(count, count == 0 ? 0 : scheduler.millis() - opened.getMin());
    }
}
