package dev.logkv.engine.task;

import dev.logkv.Stats;

/** A handle to a background task that a {@link Supervisor} runs. Thread-safe. */
public final class SupervisedTask {

    private final TaskRun run;
    private final Scheduler.Worker worker;

    SupervisedTask(TaskRun run, Scheduler.Worker worker) {
        this.run = run;
        this.worker = worker;
    }

    /**
     * Schedules a run of the task, or one more if it is running. As cheap as {@link
     * Scheduler.Worker#wake}. It does not shorten a retry delay, and does nothing once the task is
     * abandoned or stopped.
     */
    public void signal() {
        worker.wake();
    }

    Stats.TaskStats stats() {
        return run.stats();
    }

    void stop() {
        worker.stop();
    }
}
