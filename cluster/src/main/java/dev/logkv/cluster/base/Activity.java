package dev.logkv.cluster.base;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether a node is idle, so that its periodic tasks can run less often. A node becomes idle
 * after two seconds without a command that uses data, a changed report or a problem in the cluster.
 * Any of these wakes the tasks, which then run at their usual rate. Thread-safe.
 */
public final class Activity {
    /** The interval of the tick and of the replicas' threads on an idle node. */
    public static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final int TICKS_UNTIL_IDLE = 20;

    /** The ticks since the last activity, up to {@link #TICKS_UNTIL_IDLE}. */
    private volatile int quietTicks;

    /** The latch on which the tasks wait while the node is idle. Activity opens it. */
    private volatile CountDownLatch active = new CountDownLatch(0);

    /** Records activity, and wakes the waiting tasks. Only the first call after a tick locks. */
    public void record() {
        if (quietTicks != 0) {
            synchronized (this) {
                quietTicks = 0;
                active.countDown();
            }
        }
    }

    /** Counts a tick of the node. */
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
