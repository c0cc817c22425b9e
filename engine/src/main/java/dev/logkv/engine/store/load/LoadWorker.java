package dev.logkv.engine.store.load;

import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.write.Answer;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * An engine thread that runs the tasks of a bulk load asynchronously, one at a time. Thread-safe,
 * because another thread may close the store during a load.
 */
final class LoadWorker {

    private final Scheduler scheduler;
    private final Scheduler.Worker worker;
    private final AtomicReference<@Nullable Runnable> next = new AtomicReference<>();

    /** The most recently started task, or null. Guarded by this. */
    private @Nullable Answer<?> begun;

    /** Guarded by this. */
    private boolean isEnded;

    LoadWorker(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.worker = scheduler.startConfined("load", this::step);
    }

    private long step() {
        Runnable work = next.getAndSet(null);
        if (work != null) {
            work.run();
        }
        return Scheduler.UNTIL_WOKEN;
    }

    /**
     * Waits for the previous task and starts a new one. Rethrows the previous task's failure.
     *
     * @return the result of the new task
     */
    synchronized <T extends @Nullable Object> Answer<T> begin(Callable<T> work) {
        if (isEnded) {
            throw Health.closedException(null);
        }
        if (begun != null) {
            begun.await(scheduler);
        }
        Answer<T> done = new Answer<>();
        next.set(() -> {
            try {
                done.complete(work.call());
            } catch (Throwable t) {
                done.fail(t);
            }
        });
        begun = done;
        worker.wake();
        return done;
    }

    /** Runs a task, and returns its result or throws its exception. */
    <T extends @Nullable Object> T call(Callable<T> work) {
        return begin(work).await(scheduler);
    }

    /** Waits for the last task, ignoring its outcome. */
    synchronized void settle() {
        if (begun != null) {
            scheduler.await(begun.done());
        }
    }

    /** Runs a final task, regardless of earlier failures, and stops the thread. Idempotent. */
    synchronized void end(Callable<?> work) {
        if (!isEnded) {
            settle();
            begun = null;
            try {
                call(work);
            } finally {
                stop();
            }
        }
    }

    /** Stops the thread, which must be idle. */
    synchronized void stop() {
        isEnded = true;
        worker.stop();
    }
}
