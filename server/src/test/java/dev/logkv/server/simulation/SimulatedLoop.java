package dev.logkv.server.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An event loop in simulated time, which runs on the thread that creates it. The tasks of other
 * threads wait in a separate queue, so the order of all tasks does not depend on those threads'
 * speed.
 */
final class SimulatedLoop extends ScheduledThreadPoolExecutor {
    /** Turns a deadlock into a failure. */
    private static final long HANG_SECONDS = 120;

    private record Event(long millis, long number, Runnable task) {}

    private final Thread owner = Thread.currentThread();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
    private final BlockingQueue<Runnable> foreign = new LinkedBlockingQueue<>();
    private volatile long millis;
    private long eventCount;
    private long nextDelayMillis;

    /** The superclass gets no thread. It only supplies the futures that cancel the timers. */
    SimulatedLoop() {
        super(0, _ -> null);
        setRemoveOnCancelPolicy(true);
    }

    /** Returns the time since the start. Any thread may call this. */
    long millis() {
        return millis;
    }

    void after(long delayMillis, Runnable task) {
        events.add(new Event(millis + delayMillis, eventCount++, task));
    }

    /** Delays the next task that is passed to {@link #execute}. */
    void delayNextTask(long delayMillis) {
        nextDelayMillis = delayMillis;
    }

    /** Advances the time to the next task, and runs it. */
    void step() {
        Event next = events.remove();
        millis = next.millis();
        next.task().run();
    }

    /** Waits for the next task from another thread, and runs it. */
    void runForeignTask() {
        try {
            Runnable task = foreign.poll(HANG_SECONDS, TimeUnit.SECONDS);
            if (task == null) {
                throw new AssertionError("a large reply does not continue");
            }
            task.run();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void execute(Runnable task) {
        if (Thread.currentThread().equals(owner)) {
            after(nextDelayMillis, task);
            nextDelayMillis = 0;
        } else {
            foreign.add(task);
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        ScheduledFuture<?> timer = super.schedule(task, delay, unit);
        after(
                unit.toMillis(delay),
                () -> {
                    if (timer.cancel(false)) {
                        task.run();
                    }
                });
        return timer;
    }

    /** Repeats a task until the simulation ends. The result does not cancel it. */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long first, long delay, TimeUnit unit) {
        return schedule(
                () -> {
                    task.run();
                    var _ = scheduleWithFixedDelay(task, delay, delay, unit);
                },
                first,
                unit);
    }
}
