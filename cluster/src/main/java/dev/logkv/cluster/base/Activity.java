package dev.logkv.cluster.base;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether a node is idle, so that its periodic tasks can run less often. A node becomes idle
 * after two seconds without any of these events: a command reads or writes data, a node's status
 * report changes, or the cluster has a problem. Any of these events wakes the tasks, which then run
 * at their usual rate. Time is counted in <i>ticks</i>, the runs of the node's main periodic task.
 * Thread-safe.
 */
public final class Activity {
    /**
     * How often the node's tick and each replica's maintenance thread run while the node is idle.
     */
    public static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final int TICKS_UNTIL_IDLE = 20;

    /** The ticks since the last activity, up to {@link #TICKS_UNTIL_IDLE}. */
    private volatile int quietTicks;

    /** The latch on which the tasks wait while the node is idle. {@link #record} releases them. */
    private volatile CountDownLatch active = new CountDownLatch(0);

    /**
     * Records activity, and wakes the waiting tasks. Only the first call after each tick takes the
     * monitor, so frequent calls are cheap.
     */
    public void record() {
        if (quietTicks != 0) {
            synchronized (this) {
                quietTicks = 0;
                active.countDown();
            }
        }
    }

    /** Counts one tick, and marks the node as idle after enough ticks without activity. */
    public synchronized void tick() {
        int ticks = Math.min(quietTicks + 1, TICKS_UNTIL_IDLE);
        if (ticks == TICKS_UNTIL_IDLE && !isIdle()) {
            active = new CountDownLatch(1);
        }
        quietTicks = ticks;
    }

    public boolean isIdle() {
        return active.getCount() > 0;
    }

    /** Waits while the node is idle, but at most for the timeout, or until an interrupt. */
    public void awaitWhileIdle(Duration timeout) {
        try {
            var _ = active.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
