package dev.logkv.engine.base.task;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A thread of the {@link EngineThreads} pool. It runs one worker's step repeatedly while the worker
 * has work; each run is a <i>pass</i>. Then it parks, still bound to the worker, and the pool may
 * reassign it.
 *
 * <p>It takes the worker's name, so that a thread dump shows the task and the store.
 */
final class EngineThread extends Thread {

    /** The name of a thread that has no worker. */
    private static final String SPARE = "logkv-spare";

    /** Whether this thread is dedicated to one worker, and ends with it. */
    final boolean isConfined;

    private final EngineThreads threads;

    /** The bound worker, or null. Written under the pool's lock. */
    volatile @Nullable ThreadWorker worker;

    private volatile boolean isParked;

    // Guarded by the pool's lock.
    boolean isNew = true;
    boolean isIdle;
    @Nullable EngineThread older;
    @Nullable EngineThread newer;

    /** When this thread last ran a pass, in {@link System#nanoTime}. */
    long workedNanos;

    /** When this thread last started work because of a wake-up, as opposed to a timer. */
    long calledNanos = System.nanoTime();

    /**
     * Creates an unstarted thread.
     *
     * @param confinedTo the only worker that it runs, or null for a shared thread
     */
    @SuppressWarnings("ThreadPriorityCheck") // do not inherit the creating thread's priority
    EngineThread(EngineThreads threads, @Nullable ThreadWorker confinedTo) {
        super(null, null, confinedTo == null ? SPARE : confinedTo.name, 0, false);
        this.threads = threads;
        this.worker = confinedTo;
        this.isConfined = confinedTo != null;
        setDaemon(true);
        setPriority(NORM_PRIORITY);
    }

    /** Returns the calling thread's pool, or null if it is not a shared pool thread. */
    static @Nullable EngineThreads sharedByCaller() {
        return Thread.currentThread() instanceof EngineThread caller && !caller.isConfined
                ? caller.threads
                : null;
    }

    @Override
    public void run() {
        while (threads.awaitWork(this)) {
            doPasses();
        }
    }

    private void doPasses() {
        ThreadWorker mine = worker;
        if (mine != null) {
            call(mine.name);
            mine.work();
        }
    }

    private void call(String name) {
        if (!getName().equals(name)) {
            try {
                setName(name);
            } catch (OutOfMemoryError e) {
                // The name matters only in thread dumps.
            }
        }
    }

    /** Resets the thread name after its worker has stopped. */
    void callSpare() {
        call(SPARE);
    }

    /** Unparks this thread if it is parked in {@link #park}. */
    void wakeIfParked() {
        if (isParked) {
            LockSupport.unpark(this);
        }
    }

    /**
     * Parks until the worker is woken, this thread is unparked, or the timeout expires. A waker
     * sets the worker's flag and then reads {@code isParked}. This method does the reverse, so at
     * least one side sees the other's write. An unpark that precedes the park makes it return at
     * once.
     */
    void park(long nanos) {
        isParked = true;
        if (!isWoken()) {
            LockSupport.parkNanos(threads, nanos);
        }
        isParked = false;
        Thread.interrupted(); // a set flag would make every park return at once
    }

    /**
     * Returns whether the bound worker has been woken. This is a separate method because a local
     * reference to the worker in {@link #park} would keep a closed store reachable.
     */
    private boolean isWoken() {
        ThreadWorker mine = worker;
        return mine != null && mine.isWoken();
    }
}
