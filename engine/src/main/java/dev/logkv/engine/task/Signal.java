package dev.logkv.engine.task;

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

    /** Binds this signal to a started task, whose first run may already be over. */
    void bind(SupervisedTask started) {
        task = started;
        started.signal(); // covers signals sent between the first run and this call
    }
}
