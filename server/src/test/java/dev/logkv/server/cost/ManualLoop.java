package dev.logkv.server.cost;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * An event loop that runs on the thread that creates it, and only when asked. The tasks of other
 * threads wait in a separate queue, so the order of all tasks does not depend on those threads'
 * speed. No time passes: the server's periodic tasks and timeouts never run.
 */
final class ManualLoop extends ScheduledThreadPoolExecutor {
    /** A timer up to this delay only yields to other tasks, so it runs like an ordinary task. */
    private static final long YIELD_MILLIS_MAX = 1;

    /** Turns a deadlock into a failure. */
    private static final long HANG_SECONDS = 120;

    private final Thread owner = Thread.currentThread();
    private final Queue<Runnable> own = new ArrayDeque<>();
    private final BlockingQueue<Runnable> foreign = new LinkedBlockingQueue<>();

    /** The superclass gets no thread. It only holds the timers, so that they can be cancelled. */
    ManualLoop() {
        super(0, _ -> null);
    }

    /** Runs the loop's own tasks, including those that they add. */
    void runUntilIdle() {
        while (!own.isEmpty()) {
            own.remove().run();
        }
    }

    /** Waits for the next task from another thread, and runs it. */
    void runForeignTask() {
        try {
            Runnable task = foreign.poll(HANG_SECONDS, TimeUnit.SECONDS);
            if (task == null) {
                throw new AssertionError("the server does not reply; is the command blocked?");
            }
            task.run();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void execute(Runnable task) {
        (Thread.currentThread().equals(owner) ? own : foreign).add(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        ScheduledFuture<?> timer = super.schedule(task, delay, unit);
        if (unit.toMillis(delay) <= YIELD_MILLIS_MAX) {
            execute(() -> {
                if (timer.cancel(false)) {
                    task.run();
                }
            });
        }
        return timer;
    }
}
