package dev.logkv.server.node;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the server's periodic task on the event loop: ten times a second while the server has work,
 * and once a second while it is idle. Confined to the event loop, except for {@link #start}.
 *
 * <p>Polling ten times a second would take most of an idle node's CPU time. Raft's heartbeats
 * continue, or a failover would be delayed. An idle node also still fsyncs its progress file every
 * 15 seconds, by which a backup tells it from a stopped node.
 */
public final class Ticker {
    /** The time between two ticks (runs of the periodic task) while the server is idle. */
    public static final long IDLE_MILLIS = 1_000;

    private static final long BUSY_MILLIS = 100;
    private static final int TICKS_UNTIL_IDLE = 20;

    private final ScheduledExecutorService loop;
    private volatile Runnable task = () -> {};

    /** The timer of the next tick at the short interval; null while the server is idle. */
    private @Nullable Future<?> timer;

    private int ticksLeft;
    private volatile Runnable observer = () -> {};

    /** The time by which the next tick should have begun, as {@link System#nanoTime}. */
    private volatile long dueNanos = nanosIn(IDLE_MILLIS);

    Ticker(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    public void start(Runnable tick) {
        task = tick;
        dueNanos = nanosIn(IDLE_MILLIS);
        var _ =
                loop.scheduleWithFixedDelay(
                        this::idleTick, BUSY_MILLIS, IDLE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Sets an action that runs at the beginning of each tick, when {@link #overdueNanos} still
     * gives that tick's delay.
     */
    public void observe(Runnable action) {
        observer = action;
    }

    /**
     * Returns how late the next tick is, or a negative value if it is not due yet. Any thread may
     * call this.
     */
    public long overdueNanos() {
        return System.nanoTime() - dueNanos;
    }

    /** Ticks ten times a second for the next two seconds. */
    public void keepBusy() {
        ticksLeft = TICKS_UNTIL_IDLE;
        if (timer == null) {
            scheduleBusyTick();
        }
    }

    /** Replaces the timer, which the event loop may have lost after an {@code OutOfMemoryError}. */
    public void repair() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        keepBusy();
    }

    private void idleTick() {
        if (timer == null) {
            observer.run();
            dueNanos = nanosIn(IDLE_MILLIS);
            task.run();
        }
    }

    private void busyTick() {
        timer = null;
        observer.run();
        dueNanos = nanosIn(IDLE_MILLIS);
        if (--ticksLeft > 0) {
            scheduleBusyTick();
        }
        task.run();
    }

    private void scheduleBusyTick() {
        timer = loop.schedule(this::busyTick, BUSY_MILLIS, TimeUnit.MILLISECONDS);
        dueNanos = nanosIn(BUSY_MILLIS);
    }

    private static long nanosIn(long millis) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
