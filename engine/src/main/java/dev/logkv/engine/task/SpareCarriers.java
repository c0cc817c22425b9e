package dev.logkv.engine.task;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps virtual threads running while a caller waits for application code on another thread.
 * Thread-safe.
 *
 * <p>Before Java 24, a virtual thread keeps its carrier while it waits inside a monitor, or waits
 * to enter a monitor. If the caller holds a monitor, such threads can occupy all carriers, and the
 * virtual thread that the caller waits for would never run again.
 *
 * <p>While a {@link Watch} is open, a platform thread therefore checks the JDK's scheduler. If
 * virtual threads are queued and all carriers are blocked, it starts a <i>spare carrier</i>: a
 * platform thread that runs the scheduler's tasks through {@link ForkJoinPool#awaitQuiescence}, and
 * ends when none is queued. A spare carrier may block too, and then another is started. No setting
 * of the scheduler changes.
 *
 * <p>Each blocked virtual thread thus takes a platform thread, also beyond {@code
 * jdk.virtualThreadScheduler.maxPoolSize}. A carrier that spins, is in native code or waits for a
 * static initializer does not count as blocked.
 *
 * <p>The alternatives fail: pinning the holder hangs a cache loader that waits for a virtual
 * thread, a timeout fails correct programs, and callbacks on another thread lose their
 * thread-locals.
 */
public final class SpareCarriers {

    private static final boolean MONITORS_PIN = Runtime.version().feature() < 24;

    // The shortest and the longest interval between checks.
    private static final long CHECK_NANOS = 1_000_000;
    private static final long CHECK_NANOS_MAX = 10_000_000;

    /**
     * The time added to the check interval for each spare carrier, so that their number grows more
     * slowly during a long wait.
     */
    private static final long BACKOFF_NANOS = 30_000;

    /**
     * The watcher thread's delay before each attempt to find the JDK's scheduler. Short watches
     * that are opened during the delay reuse the thread.
     */
    private static final long SEARCH_NANOS = 10_000_000;

    private static final long NOT_STALLED = -1;

    // Guarded by the class.
    private static int watches;
    private static boolean hasWatcher;

    // The state of one watcher thread.
    private final List<Thread> spares = new ArrayList<>();
    private @Nullable ForkJoinPool scheduler;

    /**
     * The number of tasks that the scheduler had run at the last check, or {@link #NOT_STALLED} if
     * that check found no stall.
     */
    private long stalledAt = NOT_STALLED;

    private SpareCarriers() {}

    /** A period in which spare carriers are started. Any thread may close it. */
    public static final class Watch implements AutoCloseable {

        private boolean isClosed;

        private Watch() {}

        @Override
        public void close() {
            end(this);
        }
    }

    /** Opens a watch. It has no effect on Java 24 and later. */
    public static synchronized Watch watch() {
        Watch watch = new Watch();
        if (MONITORS_PIN && !hasWatcher) {
            try {
                start("logkv-carrier-watcher", new SpareCarriers()::checkWhileWatched);
                hasWatcher = true;
            } catch (OutOfMemoryError e) {
                // The watcher thread could not start. The caller continues, since most waits need
                // no spare carrier, and the next watch tries to start the thread again.
            }
        }
        watches++;
        return watch;
    }

    /**
     * Runs application code while the caller holds a monitor. If the monitor pins the calling
     * thread to its carrier, opens a {@link Watch}, because the code may wait for another virtual
     * thread.
     */
    public static <R extends @Nullable Object> R callPinned(Supplier<R> code) {
        if (!MONITORS_PIN || !Thread.currentThread().isVirtual()) {
            return code.get();
        }
        try (Watch ignored = watch()) {
            return code.get();
        }
    }

    private static synchronized void end(Watch watch) {
        if (!watch.isClosed) {
            watch.isClosed = true;
            watches--;
        }
    }

    private void checkWhileWatched() {
        while (staysWatcher()) {
            try {
                if (scheduler == null) {
                    LockSupport.parkNanos(SEARCH_NANOS);
                    scheduler = findScheduler();
                } else {
                    LockSupport.parkNanos(
                            Math.min(CHECK_NANOS + spares.size() * BACKOFF_NANOS, CHECK_NANOS_MAX));
                    check(scheduler);
                }
            } catch (OutOfMemoryError e) {
                // The next check tries again.
            }
        }
    }

    private static synchronized boolean staysWatcher() {
        hasWatcher = watches > 0;
        return hasWatcher;
    }

    /** Returns the scheduler of virtual threads, or null if it has no carrier at present. */
    private static @Nullable ForkJoinPool findScheduler() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[root.activeCount()];
        root.enumerate(threads);
        for (Thread thread : threads) {
            if (thread instanceof ForkJoinWorkerThread worker
                    && worker.getClass().getName().equals("jdk.internal.misc.CarrierThread")) {
                return worker.getPool();
            }
        }
        return null;
    }

    /**
     * Starts a spare carrier if this check and the last found the same stall. One check is not
     * enough, because an idle carrier may be waking up.
     */
    private void check(ForkJoinPool pool) {
        spares.removeIf(spare -> !spare.isAlive());
        boolean isStalled =
                pool.getRunningThreadCount() == 0
                        && (pool.hasQueuedSubmissions() || pool.getQueuedTaskCount() > 0)
                        && spares.stream()
                                .noneMatch(spare -> spare.getState() == Thread.State.RUNNABLE);
        long before = stalledAt;
        stalledAt = isStalled ? pool.getStealCount() : NOT_STALLED;
        if (isStalled && stalledAt == before) {
            spares.add(
                    start("logkv-spare-carrier", () -> pool.awaitQuiescence(0, TimeUnit.SECONDS)));
        }
    }

    private static Thread start(String name, Runnable action) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .start(action);
    }
}
