package dev.logkv.engine.base.task;

import dev.logkv.Event;
import dev.logkv.Stats;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the background tasks of a store and retries them when they fail. A task that throws anything
 * runs again after a bounded, growing delay. If it keeps failing, it is abandoned and the store
 * becomes read-only, unless the cause is a {@linkplain OutOfMemory shortage of memory or threads}:
 * then it is retried for as long as that lasts. Every failure is reported in events and metrics.
 *
 * <p>Modelled on the supervision trees of Erlang/OTP, with one level and a delay between restarts.
 * Thread-safe.
 */
public final class Supervisor implements AutoCloseable {

    /** The handler for a task that has exhausted its retries. */
    @FunctionalInterface
    public interface Escalation {

        /**
         * Handles an abandoned task. Called once per task, on its worker. If it throws, it is
         * called again after {@link RetryPolicy#maxDelayMillis}, so that the failure cannot go
         * unhandled. Must not close the supervisor.
         *
         * @param task the name of the task
         * @param cause the task's last failure
         */
        void giveUp(String task, Throwable cause);
    }

    private final Scheduler scheduler;
    private final Events events;
    private final RetryPolicy policy;
    private final Escalation escalation;

    /** In start order. This list's monitor guards the list and {@link #closed}. */
    private final ArrayList<SupervisedTask> tasks = new ArrayList<>();

    private boolean closed;

    public Supervisor(
            Scheduler scheduler, Events events, RetryPolicy policy, Escalation escalation) {
        this.scheduler = scheduler;
        this.events = events;
        this.policy = policy;
        this.escalation = escalation;
    }

    /**
     * Starts a task. Its first run may begin before this returns, so that run must not rely on the
     * returned handle.
     *
     * <p>Each failure fires an {@link Event.TaskFailed}, and the first success afterwards an {@link
     * Event.TaskRecovered}.
     *
     * @param name the task's name in threads, events and metrics
     * @throws IllegalStateException if the supervisor is closed
     */
    public SupervisedTask supervise(String name, Task task) {
        TaskRun run = new TaskRun(name, task, scheduler, events, policy, escalation);
        synchronized (tasks) {
            if (closed) {
                throw new IllegalStateException(
                        "the supervisor is closed and cannot start '" + name + "'");
            }
            // Grow the list first. If add() ran out of memory, close() would miss a running task.
            tasks.ensureCapacity(tasks.size() + 1);
            SupervisedTask supervised =
                    new SupervisedTask(name, run, scheduler, policy.patienceMillis());
            tasks.add(supervised);
            return supervised;
        }
    }

    /** Starts a task and binds a signal that wakes it. */
    public void supervise(String name, Task task, Signal signal) {
        signal.bind(supervise(name, task));
    }

    /** Returns the statistics of all tasks, in start order. */
    public List<Stats.TaskStats> stats() {
        return started().stream().map(SupervisedTask::stats).toList();
    }

    /**
     * Stops all tasks in reverse start order, because later ones may depend on earlier ones. Waits
     * for runs in progress to finish. Idempotent and thread-safe, and does not allocate. A task
     * must not call it.
     */
    @Override
    public void close() {
        synchronized (tasks) {
            closed = true;
        }
        // Wait without the lock, because a running task may need it to call stats().
        for (int i = tasks.size() - 1; i >= 0; i--) {
            tasks.get(i).stop();
        }
    }

    private List<SupervisedTask> started() {
        synchronized (tasks) {
            return List.copyOf(tasks);
        }
    }
}
