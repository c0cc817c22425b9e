package dev.logkv.engine.base.task;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An elastic thread pool for the background workers of many stores. Idle stores need few threads,
 * busy ones get as many as they need, and no worker can block the others.
 *
 * <p>A runnable worker without a thread is queued, and an idle thread takes it. A thread whose own
 * worker was busy a moment ago is reassigned only as a last resort. If no other is idle, a new
 * thread starts, up to {@value #THREADS_MAX} threads, not counting blocked ones ({@link
 * #beginWait}). At that limit, a queued worker waits {@value #PATIENCE_MILLIS} milliseconds at most
 * and then gets an extra thread, because the other workers are long-running or depend on the queued
 * one.
 *
 * <p>One additional thread, the watcher, starts the others and keeps the timers of workers that
 * have no thread. A thread exits after {@value #LINGER_MILLIS} idle milliseconds. While the pool is
 * above its limit, timer-driven work does not reset that idle time. The watcher exits once no
 * threads and no workers remain.
 *
 * <p>The process may become unable to start threads. So {@value #THREADS_MIN} threads stay while
 * there are workers. After a start has failed, workers take turns on the threads that exist.
 *
 * <p>Thread-safe. The pool's monitor is held only briefly.
 */
public final class EngineThreads {

    /**
     * The soft limit on the number of shared threads. With the watcher and the thread that opens a
     * store, the total is eight.
     */
    static final int THREADS_MAX = 6;

    /**
     * The number of threads kept while there are workers: one to run a task, and one to run another
     * task that the first may wait for.
     */
    static final int THREADS_MIN = 2;

    /**
     * The delay before a failed thread start is retried. Each failure can trigger a full garbage
     * collection.
     */
    private static final long RESTART_NANOS = 500_000_000;

    /**
     * How long a queued worker waits at the thread limit before it gets an extra thread. Nearly
     * every pass (one run of a worker's step) is shorter, and the delay is tolerable for a caller.
     */
    private static final long PATIENCE_MILLIS = 10;

    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);

    private static final long LINGER_MILLIS = 2_000;

    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(LINGER_MILLIS);

    /** How long an idle thread preferably stays with its own worker, in nanoseconds. */
    private static final long HOT_NANOS = 1_000_000;

    /** The shortest interval between timer scans, because the watcher scans all timed workers. */
    private static final long POLL_NANOS = 10_000_000;

    /** Sentinels that {@link #settle} and {@link #watchOnce} return instead of a duration. */
    private static final long AT_ONCE = 0;

    private static final long OVER = -1;

    private static final EngineThreads SHARED = new EngineThreads();

    private final Consumer<Thread> starter;
    private final int cores = Runtime.getRuntime().availableProcessors();

    /** Why the last attempt to start a thread failed, or null. Written by the watcher. */
    private volatile @Nullable Error startFailure;

    /** When a thread last failed to start. Confined to the watcher. */
    private long startFailureNanos;

    // All guarded by this.
    private @Nullable ThreadWorker firstInQueue;
    private @Nullable ThreadWorker lastInQueue;

    /** Workers that have a timer but no thread. Preallocated to fit all workers. */
    private final ArrayList<ThreadWorker> timed = new ArrayList<>();

    /** The first in the list of idle threads, which is the most recently idle one. */
    private @Nullable EngineThread newestIdle;

    private int workers;

    /** The number of shared threads, excluding threads that are dedicated to one worker. */
    private int threads;

    /** The number of threads that are still starting. */
    private int starting;

    /** The number of threads that are blocked, see {@link #beginWait}. */
    private int waiting;

    private @Nullable Thread watch;

    /** When the watcher next wakes up. */
    private long watchNanos;

    /** Creates a pool that is separate from the shared one. */
    public EngineThreads() {
        this(Thread::start);
    }

    /**
     * @param starter starts each thread; tests make it fail
     */
    EngineThreads(Consumer<Thread> starter) {
        this.starter = starter;
    }

    /** Returns the default pool of the JVM. */
    public static EngineThreads shared() {
        return SHARED;
    }

    /** Starts a thread, which need not belong to the pool. */
    void start(Thread thread) {
        starter.accept(thread);
    }

    /** Registers a worker, which runs once it is woken. */
    synchronized void register(ThreadWorker worker) {
        timed.ensureCapacity(workers + 1);
        if (watch == null) {
            Thread started = ThreadScheduler.engineThread("logkv-watch", this::watch);
            start(started);
            watch = started;
        }
        workers++;
    }

    /** Registers a worker and starts a dedicated thread for all its passes. */
    void startConfined(ThreadWorker worker) {
        EngineThread own = new EngineThread(this, worker);
        worker.thread = own;
        start(own);
        synchronized (this) {
            workers++;
        }
    }

    /** Queues a worker for a thread, unless it already has one. */
    void enqueue(ThreadWorker worker) {
        long now = System.nanoTime();
        Thread called;
        synchronized (this) {
            append(worker, now);
            called = whoTakesTheFirst(now);
        }
        LockSupport.unpark(called);
    }

    /**
     * Appends a worker to the queue, unless it has a thread, is queued or has stopped. This method
     * must call no other method: it runs on application threads, and a stack overflow in the middle
     * would corrupt the queue.
     */
    private void append(ThreadWorker worker, long now) {
        if (worker.thread == null && !worker.isQueued && !worker.stopped) {
            worker.isQueued = true;
            worker.queuedNanos = now;
            if (lastInQueue == null) {
                firstInQueue = worker;
            } else {
                lastInQueue.nextInQueue = worker;
            }
            lastInQueue = worker;
        }
    }

    /** Returns the thread to unpark for the first queued task, or null if no wake-up is needed. */
    private @Nullable Thread whoTakesTheFirst(long now) {
        if (firstInQueue == null) {
            return null;
        }
        EngineThread hot = null;
        for (EngineThread at = newestIdle; at != null; at = at.older) {
            if (at.worker == null || now - at.workedNanos >= HOT_NANOS) {
                return at;
            }
            hot = at;
        }
        if (threads - waiting < THREADS_MAX && (hot == null || startFailure == null)) {
            return watch;
        }
        if (hot != null) {
            return hot;
        }
        return watchNanos - now > PATIENCE_NANOS ? watch : null;
    }

    /**
     * Stops a worker and waits for its running pass, if any. An idle thread that is bound to it
     * needs no waiting for, because it checks with the pool before it starts a pass.
     */
    void stop(ThreadWorker worker) {
        boolean interrupted = false;
        synchronized (this) {
            retire(worker);
            EngineThread host = worker.thread;
            if (host != null && host.isIdle) {
                unbind(host, worker);
            }
            LockSupport.unpark(host);
            while (worker.thread != null) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends a worker without waiting for its pass. Idempotent. */
    synchronized void retire(ThreadWorker worker) {
        if (worker.stopped) {
            return;
        }
        worker.stopped = true;
        forgetTime(worker);
        if (--workers == 0) {
            LockSupport.unpark(watch);
            for (EngineThread at = newestIdle; at != null; at = at.older) {
                // Wake the idle threads so that they exit; the last ones park without a timeout.
                LockSupport.unpark(at);
            }
        }
    }

    /** Returns whether the pool has a spare CPU core and could run one more worker right away. */
    synchronized boolean hasIdleCore() {
        int running = threads - waiting;
        for (EngineThread at = newestIdle; at != null; at = at.older) {
            running--;
        }
        return firstInQueue == null
                && startFailure == null
                && running < Math.min(cores, THREADS_MAX);
    }

    /** Returns whether the last attempt to start a thread has failed. */
    boolean isStarved() {
        return startFailure != null;
    }

    /** See {@link Scheduler.Worker#starvation}. */
    synchronized @Nullable Error starvation(ThreadWorker worker, long millis) {
        long waitedMillis = (System.nanoTime() - worker.queuedNanos) / 1_000_000;
        return worker.isQueued && waitedMillis >= Math.max(millis, 2 * PATIENCE_MILLIS)
                ? startFailure
                : null;
    }

    /**
     * Notes that the calling thread is about to block, possibly on a worker that needs a thread.
     */
    void beginWait() {
        Thread called;
        synchronized (this) {
            waiting++;
            called = whoTakesTheFirst(System.nanoTime());
        }
        LockSupport.unpark(called);
    }

    synchronized void endWait() {
        waiting--;
    }

    /**
     * Parks the calling thread until it has a pass to run, possibly for a different worker.
     *
     * @return true if there is a pass; false if the thread must exit
     */
    boolean awaitWork(EngineThread thread) {
        thread.workedNanos = System.nanoTime();
        long parkNanos = settle(thread);
        while (parkNanos > 0) {
            thread.park(parkNanos);
            parkNanos = settle(thread);
        }
        return parkNanos == AT_ONCE;
    }

    /** Decides what a thread does next, and returns how long it parks before it asks again. */
    private long settle(EngineThread thread) {
        long now = System.nanoTime();
        long parkNanos;
        Thread called;
        synchronized (this) {
            arrive(thread);
            ThreadWorker own = thread.worker;
            if (own != null && own.stopped) {
                unbind(thread, own);
                notifyAll();
                own = null;
            }
            if (startFailure != null && !thread.isConfined && takeFirst(thread, own, now)) {
                parkNanos = AT_ONCE;
            } else if (own != null && own.isDue(now)) {
                noteCall(thread, own, now);
                parkNanos = AT_ONCE;
            } else if (thread.isConfined) {
                parkNanos = own == null ? OVER : own.untilDue(now);
            } else if (takeFirst(thread, own, now)) {
                parkNanos = AT_ONCE;
            } else {
                parkNanos = idleOrRetire(thread, own, now);
            }
            called = whoTakesTheFirst(now);
        }
        LockSupport.unpark(called);
        return parkNanos;
    }

    private static void noteCall(EngineThread thread, ThreadWorker worker, long now) {
        if (worker.isWoken()) {
            thread.calledNanos = now;
        }
    }

    private void arrive(EngineThread thread) {
        if (thread.isNew && !thread.isConfined) {
            starting--;
        }
        thread.isNew = false;
        if (thread.isIdle) {
            thread.isIdle = false;
            if (thread.newer == null) {
                newestIdle = thread.older;
            } else {
                thread.newer.older = thread.older;
            }
            if (thread.older != null) {
                thread.older.newer = thread.newer;
            }
            thread.older = null;
            thread.newer = null;
        }
    }

    /** Adds a thread to the idle list, or retires it if it has been idle too long. */
    private long idleOrRetire(EngineThread thread, @Nullable ThreadWorker own, long now) {
        long since = threads - waiting > THREADS_MAX ? thread.calledNanos : thread.workedNanos;
        long lingersNanos = LINGER_NANOS - (now - since);
        if (lingersNanos <= 0) {
            if (own != null) {
                thread.worker = null;
                thread.callSpare();
                part(own, now);
            }
            if (threads > THREADS_MIN || workers == 0) {
                threads--;
                LockSupport.unpark(threads == 0 ? watch : null);
                return OVER;
            }
        }
        thread.isIdle = true;
        thread.older = newestIdle;
        if (newestIdle != null) {
            newestIdle.newer = thread;
        }
        newestIdle = thread;
        if (lingersNanos <= 0) {
            return ThreadWorker.DELAY_NANOS_MAX;
        }
        return own == null ? lingersNanos : Math.min(lingersNanos, own.untilDue(now));
    }

    /** Rebinds a thread to the first queued worker, if there is one. */
    private boolean takeFirst(EngineThread thread, @Nullable ThreadWorker own, long now) {
        ThreadWorker first = firstInQueue;
        while (first != null) {
            firstInQueue = first.nextInQueue;
            if (firstInQueue == null) {
                lastInQueue = null;
            }
            first.nextInQueue = null;
            first.isQueued = false;
            if (!first.stopped) {
                forgetTime(first);
                noteCall(thread, first, now);
                first.thread = thread;
                thread.worker = first;
                if (own != null) {
                    part(own, now);
                }
                return true;
            }
            first = firstInQueue;
        }
        return false;
    }

    /** Unbinds an idle worker from its thread. */
    private void part(ThreadWorker worker, long now) {
        worker.thread = null;
        // Clear the thread before reading the flag. A waker sets the flag before reading the
        // thread, so at least one side queues the worker.
        if (worker.isWoken()) {
            append(worker, now);
        } else if (worker.isTimed) {
            worker.timedAt = timed.size();
            timed.add(worker);
            if (worker.dueNanos - watchNanos < 0) {
                LockSupport.unpark(watch);
            }
        }
    }

    /** Unbinds a thread from a stopped worker, and drops its references to the worker. */
    private static void unbind(EngineThread thread, ThreadWorker stopped) {
        thread.worker = null;
        thread.callSpare();
        stopped.thread = null;
    }

    private void forgetTime(ThreadWorker worker) {
        int place = worker.timedAt;
        if (place >= 0) {
            ThreadWorker last = timed.removeLast();
            if (last != worker) {
                timed.set(place, last);
                last.timedAt = place;
            }
            worker.timedAt = -1;
        }
    }

    private void watch() {
        long parkNanos = watchOnce();
        while (parkNanos != OVER) {
            if (parkNanos > 0) {
                LockSupport.parkNanos(this, parkNanos);
            } else {
                startThread();
            }
            Thread.interrupted(); // a set flag would make every park return at once
            parkNanos = watchOnce();
        }
    }

    /**
     * Returns how long the watcher may park, {@code AT_ONCE} to start a thread, or {@code OVER} to
     * exit.
     */
    private long watchOnce() {
        long now = System.nanoTime();
        long parkNanos;
        Thread called;
        synchronized (this) {
            if (workers == 0 && threads == 0) {
                watch = null;
                return OVER;
            }
            parkNanos = enqueueDue(now);
            if (isShort(now)) {
                threads++;
                starting++;
                return AT_ONCE;
            }
            if (firstInQueue != null) {
                parkNanos = Math.min(parkNanos, PATIENCE_NANOS);
            }
            watchNanos = now + parkNanos;
            called = whoTakesTheFirst(now);
        }
        if (called != Thread.currentThread()) {
            LockSupport.unpark(called);
        }
        return parkNanos;
    }

    /** Queues the workers whose timers have expired, and returns the delay until the next scan. */
    private long enqueueDue(long now) {
        long parkNanos = ThreadWorker.DELAY_NANOS_MAX;
        for (int i = timed.size() - 1; i >= 0; i--) {
            ThreadWorker worker = timed.get(i);
            long leftNanos = worker.dueNanos - now;
            if (leftNanos <= 0) {
                forgetTime(worker); // swaps in a worker that was already scanned
                append(worker, now);
            } else {
                parkNanos = Math.min(parkNanos, leftNanos);
            }
        }
        return Math.max(parkNanos, POLL_NANOS);
    }

    /** Returns whether a queued worker needs a new thread. */
    private boolean isShort(long now) {
        if (startFailure != null && now - startFailureNanos < RESTART_NANOS) {
            return false;
        }
        if (startFailure == null && workers > 0 && threads < THREADS_MIN) {
            return true;
        }
        ThreadWorker unserved = firstInQueue;
        for (int i = 0; i < starting && unserved != null; i++) {
            unserved = unserved.nextInQueue;
        }
        if (unserved == null) {
            return false;
        }
        return threads - waiting < THREADS_MAX
                ? whoTakesTheFirst(now) == watch
                : newestIdle == null && now - unserved.queuedNanos >= PATIENCE_NANOS;
    }

    /**
     * Starts a thread. If memory is short, the existing threads do the work and the watcher
     * retries.
     */
    private void startThread() {
        try {
            start(new EngineThread(this, null));
            startFailure = null;
        } catch (Error e) {
            startFailure = e;
            startFailureNanos = System.nanoTime();
            synchronized (this) {
                threads--;
                starting--;
            }
        }
    }
}
