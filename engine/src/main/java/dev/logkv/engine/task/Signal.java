package dev.logkv.engine.task;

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
     * @throws LogKVException.Io if a {@linkplain OutOfMemory shortage} has held up the task for the
     *     stall timeout. That time counts from the start of the shortage, so callers that wait one
     *     after another, for a lock, do not each wait that long
     */
    public void await(CompletableFuture<?> result) {
        if (!result.isDone()) {
            Objects.requireNonNull(task).await(result);
        }
    }

    /** Throws like {@link #await}, for a caller that waits in another way. */
    public void check() {
        Objects.requireNonNull(task).checkShortage();
    }

    /** Returns the exception for a timed-out wait if a shortage holds up the task, or else null. */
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
