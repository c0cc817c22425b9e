package dev.logkv.engine.task;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hands things to code of the user, one at a time and in order, on a thread that does nothing else.
 * Such code may wait for whoever sends, for a lock or a class that he has, or may never return; so
 * nobody who sends waits for it.
 *
 * <p>There is a thread only while there is something to hand over. Each thread sees what the code
 * did on the one before. May be used by many threads, the receiver's own too.
 */
final class CallbackDispatcher<T> {

    /** So many wait at most: whoever is further behind does not read them any more. */
    static final int WAITING_MAX = 1_000;

    private final Scheduler scheduler;
    private final String name;
    private final Consumer<? super T> receiver;
    private final Runnable round = this::deliver; // made here: there may be no memory later

    // Guarded by this.
    private final Queue<T> waiting = new ArrayDeque<>();
    private boolean isUnderWay;
    private Scheduler.@Nullable Errand latest;
    private long dropped;

    /**
     * @param name of the thread
     * @param receiver what it throws is ignored, so it tells of it itself
     */
    CallbackDispatcher(Scheduler scheduler, String name, Consumer<? super T> receiver) {
        this.scheduler = scheduler;
        this.name = name;
        this.receiver = receiver;
    }

    /**
     * Takes something to hand over. Never throws, and never waits for the receiver.
     *
     * @return whether it was taken; if not, it is counted as dropped
     */
    synchronized boolean send(T thing) {
        if (waiting.size() >= WAITING_MAX) {
            dropped++;
            return false;
        }
        try {
            waiting.add(thing);
        } catch (OutOfMemoryError e) {
            dropped++;
            return false;
        }
        setOut();
        return true;
    }

    /** Returns how many things were not taken. */
    synchronized long dropped() {
        return dropped;
    }

    /**
     * Waits until everything that was sent before is handed over, but not longer than told, and not
     * at all if the receiver itself calls this.
     *
     * @return whether it is
     */
    boolean await(long millis) {
        Scheduler.Errand errand;
        synchronized (this) {
            setOut();
            errand = latest;
        }
        return errand == null || errand.await(millis);
    }

    /** Where no thread can be had, what waits is handed over after the next call. */
    private void setOut() {
        if (isUnderWay || waiting.isEmpty()) {
            return;
        }
        isUnderWay = true;
        try {
            latest = scheduler.detach(name, round);
        } catch (Throwable t) {
            isUnderWay = false;
        }
    }

    private void deliver() {
        for (T next = next(); next != null; next = next()) {
            Thread.interrupted(); // the call before may have left the flag
            try {
                receiver.accept(next);
            } catch (Throwable t) {
                // What comes next must be handed over all the same.
            }
        }
    }

    private synchronized @Nullable T next() {
        T next = waiting.poll();
        isUnderWay = next != null;
        return next;
    }
}
