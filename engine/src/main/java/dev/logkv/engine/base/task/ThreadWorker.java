package dev.logkv.engine.base.task;

import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A background worker that runs on the {@link EngineThreads} pool. It keeps its thread while it has
 * work. When it is idle, the pool may give the thread to another worker.
 *
 * <p><b>No wake-up is lost.</b> A waker sets {@code woken} and then reads {@code thread}. The pool,
 * when it takes the thread away, sets {@code thread} to null and then reads {@code woken}. All four
 * accesses are volatile and thus totally ordered: either the pool sees the flag and queues the
 * worker, or the waker sees no thread and queues it. The same protocol holds between a waker and
 * the worker's parked thread, see {@link EngineThread#park}. {@code woken} is cleared before a pass
 * starts. That pass serves any earlier wake-up and sees the waker's writes; a later wake-up is
 * noticed when the pass ends.
 *
 * <p>While the worker has a thread, a wake-up costs one volatile write, plus a system call if the
 * thread is parked. Every waker that finds it parked unparks it, not only the first. The first
 * could overflow its stack between setting the flag and unparking, and the set flag would then
 * suppress all later unparks.
 */
final class ThreadWorker implements Scheduler.Worker {

    /** Longer delays count as infinite. This is several decades. */
    static final long DELAY_NANOS_MAX = Long.MAX_VALUE / 4;

    /** For thread names and messages. */
    final String name;

    private final Scheduler.Step step;
    private final EngineThreads threads;
    private final SystemLog log;
    private final AtomicBoolean woken = new AtomicBoolean();

    /** The thread that runs this worker, or null. Written under the pool's lock. */
    volatile @Nullable EngineThread thread;

    /** Written under the pool's lock. */
    volatile boolean stopped;

    /**
     * Whether a timer is set. Accessed by the worker's thread, or under the pool's lock if it has
     * none.
     */
    boolean isTimed;

    /** When the timer expires, in {@link System#nanoTime}. */
    long dueNanos;

    // Guarded by the pool's lock.
    boolean isQueued;
    long queuedNanos;
    @Nullable ThreadWorker nextInQueue;

    /** The index in the pool's list of timed workers, or -1. */
    int timedAt = -1;

    ThreadWorker(String name, Scheduler.Step step, EngineThreads threads, SystemLog log) {
        this.name = name;
        this.step = step;
        this.threads = threads;
        this.log = log;
    }

    @Override
    public void wake() {
        woken.set(true);
        EngineThread host = thread;
        if (host == null) {
            threads.enqueue(this);
        } else {
            host.wakeIfParked();
        }
    }

    @Override
    public void stop() {
        if (Thread.currentThread() == thread) {
            throw new IllegalStateException(
                    name + " cannot stop itself: stop it from another thread");
        }
        threads.stop(this);
    }

    @Override
    public @Nullable Error starvation(long millis) {
        return threads.isStarved() ? threads.starvation(this, millis) : null;
    }

    boolean isWoken() {
        return woken.get();
    }

    /** Returns whether the worker was woken or its timer has expired. */
    boolean isDue(long nowNanos) {
        return woken.get() || (isTimed && dueNanos - nowNanos <= 0);
    }

    /** Returns the nanoseconds until the timer expires, or the maximum if none is set. */
    long untilDue(long nowNanos) {
        return isTimed ? Math.max(1, dueNanos - nowNanos) : DELAY_NANOS_MAX;
    }

    /**
     * Runs the step repeatedly until no work is pending. If the pool cannot start threads, runs it
     * only once, so that other workers get the thread. Called on the worker's thread.
     */
    void work() {
        do {
            // Unlike set(), getAndSet() also reads the flag, which makes the writes of the waking
            // threads visible to the step.
            woken.getAndSet(false);
            Thread.interrupted(); // ignore stray interrupts from outside the engine
            long delayMillis = pass();
            if (delayMillis == Scheduler.DONE) {
                threads.retire(this);
                return;
            }
            isTimed = delayMillis != Scheduler.UNTIL_WOKEN;
            if (isTimed && delayMillis > 0) {
                long delayNanos = TimeUnit.MILLISECONDS.toNanos(delayMillis);
                isTimed = delayNanos < DELAY_NANOS_MAX;
                dueNanos = System.nanoTime() + delayNanos;
            } else if (isTimed) {
                woken.set(true);
            }
        } while (woken.get() && !stopped && !threads.isStarved());
    }

    private long pass() {
        try {
            return step.run();
        } catch (Throwable t) {
            report(t);
            return Scheduler.AFTER_THROW_MILLIS;
        }
    }

    private void report(Throwable thrown) {
        try {
            log.log(
                    Level.WARNING,
                    () -> "background worker " + name + " threw an exception",
                    thrown);
        } catch (Throwable t) {
            // No memory is left to log with. The thread must live, or the worker never runs again.
        }
    }
}
