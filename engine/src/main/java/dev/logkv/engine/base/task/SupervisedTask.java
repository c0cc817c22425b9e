package dev.logkv.engine.base.task;

import dev.logkv.LogKVException;
import dev.logkv.Stats;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A handle to a background task that a {@link Supervisor} runs. Thread-safe. */
public final class SupervisedTask {

    private final String name;
    private final TaskRun run;
    private final Scheduler scheduler;
    private final long patienceMillis;
    private final Runnable watchdog = this::checkShortage;
    private final Scheduler.Worker worker;

    /** Starts the task. */
    SupervisedTask(String name, TaskRun run, Scheduler scheduler, long patienceMillis) {
        this.name = name;
        this.run = run;
        this.scheduler = scheduler;
        this.patienceMillis = patienceMillis;
        this.worker = scheduler.start(name, run);
    }

    /**
     * Schedules a run of the task, or one more if it is running. As cheap as {@link
     * Scheduler.Worker#wake}. It does not shorten a retry delay, and does nothing once the task is
     * abandoned or stopped.
     */
    public void signal() {
        worker.wake();
    }

    /** See {@link Signal#await}. */
    void await(CompletableFuture<?> result) {
        scheduler.await(result, watchdog);
    }

    void checkShortage() {
        Throwable cause = shortage(Math.max(1, patienceMillis - Scheduler.WATCH_MILLIS));
        if (cause != null) {
            throw explain(cause);
        }
    }

    /**
     * Returns the error if a lack of memory or threads has blocked the task for at least {@code
     * millis}, otherwise null.
     */
    @Nullable Throwable shortage(long millis) {
        Throwable starvation = worker.starvation(millis);
        return starvation != null ? starvation : run.shortage(millis);
    }

    LogKVException.Io explain(Throwable shortage) {
        return new LogKVException.Io(
                "the background task '%s' cannot run, because the process is out of memory or threads (%s); the store resumes automatically once they are available again"
                        .formatted(name, shortage),
                shortage);
    }

    Stats.TaskStats stats() {
        return run.stats();
    }

    void stop() {
        worker.stop();
    }
}
