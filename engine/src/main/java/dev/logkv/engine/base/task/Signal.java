package dev.logkv.engine.base.task;

import dev.logkv.LogKVException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A handle that wakes a background task. It is created before the task, so that it can be passed to
 * every component that produces work for it. A signal sent before the task starts is ignored,
 * because every task runs once at its start. Thread-safe.
 */
public final class Signal {

    private volatile @Nullable SupervisedTask task;

    /**
     * Schedules a run of the task, or one more if it is running; see {@link SupervisedTask#signal}.
     */
    public void send() {
        SupervisedTask started = task;
        if (started != null) {
            started.signal();
        }
    }

    /**
     * Waits for a future that the task completes, however long the task works on it.
     *
     * @throws LogKVException.Io if a {@linkplain OutOfMemory shortage of memory or threads} has
     *     held up the task for the stall timeout. That time counts from the start of the shortage,
     *     so callers that are queued behind a lock do not each wait for the full timeout
     */
    public void await(CompletableFuture<?> result) {
        if (!result.isDone()) {
            Objects.requireNonNull(task).await(result);
        }
    }

    /**
     * Throws if a shortage of memory or threads has blocked the task for the stall timeout. For
     * callers that wait without using {@link #await}.
     */
    public void check() {
        Objects.requireNonNull(task).checkShortage();
    }

    /**
     * Returns an exception that describes the shortage of memory or threads that blocks the task,
     * or null if there is no shortage. Callers use it to explain a timeout.
     */
    public LogKVException.@Nullable Io shortage() {
        SupervisedTask started = task;
        Throwable cause = started == null ? null : started.shortage(0);
        return started == null || cause == null ? null : started.explain(cause);
    }

    /** Binds this signal to a started task, whose first run may already be over. */
    void bind(SupervisedTask started) {
        task = started;
        started.signal(); // covers signals sent between the first run and this call
    }
}
