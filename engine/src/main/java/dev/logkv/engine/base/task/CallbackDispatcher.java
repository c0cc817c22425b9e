package dev.logkv.engine.base.task;

import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers items to a user callback, one at a time and in order, on a dedicated thread. Senders
 * never wait for the callback, because it may need a lock or a class initialization that the sender
 * holds, or may never return.
 *
 * <p>The thread exists only while items are queued. Each delivery happens-before the next, even on
 * a new thread. Thread-safe; the callback itself may also send.
 */
final class CallbackDispatcher<T> {

    /** The queue capacity. Further items are dropped. */
    static final int WAITING_MAX = 1_000;

    private final Scheduler scheduler;
    private final String name;
    private final Consumer<? super T> receiver;
    private final Runnable delivery = this::deliver; // preallocated: memory may run out later

    // Guarded by this.
    private final Queue<T> waiting = Queues.failureAtomic();
    private boolean isUnderWay;
    private Scheduler.@Nullable Errand latest;
    private long dropped;

    /**
     * Creates a dispatcher.
     *
     * @param name the thread name
     * @param receiver the callback; its exceptions are ignored, so it must report them itself
     */
    CallbackDispatcher(Scheduler scheduler, String name, Consumer<? super T> receiver) {
        this.scheduler = scheduler;
        this.name = name;
        this.receiver = receiver;
    }

    /**
     * Queues an item. Never throws, and never waits for the receiver.
     *
     * @return whether the item was queued; if not, it is counted as dropped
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

    /** Returns the number of dropped items. */
    synchronized long dropped() {
        return dropped;
    }

    /**
     * Waits up to a timeout until all previously sent items are delivered. Does not wait if the
     * receiver itself calls it.
     *
     * @return whether they are delivered
     */
    boolean await(long millis) {
        Scheduler.Errand errand;
        synchronized (this) {
            setOut();
            errand = latest;
        }
        return errand == null || errand.await(millis);
    }

    /** Starts the delivery thread if one is needed. If that fails, the next call tries again. */
    private void setOut() {
        if (isUnderWay || waiting.isEmpty()) {
            return;
        }
        isUnderWay = true;
        try {
            latest = scheduler.detach(name, delivery);
        } catch (Throwable t) {
            isUnderWay = false;
        }
    }

    private void deliver() {
        for (T next = next(); next != null; next = next()) {
            Thread.interrupted(); // the previous callback may have set the flag
            try {
                receiver.accept(next);
            } catch (Throwable t) {
                // Later items must still be delivered.
            }
        }
    }

    private synchronized @Nullable T next() {
        T next = waiting.poll();
        isUnderWay = next != null;
        return next;
    }
}
