package dev.logkv.engine.store.write;

import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request to a background task. Unlike a future, it can be completed with a failure
 * while the heap is full, so its caller is never left waiting. Only the first result or failure is
 * kept. Thread-safe.
 */
public final class Answer<T extends @Nullable Object> {

    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    // Guarded by this.
    private boolean isDecided;
    private @Nullable T result;
    private @Nullable Throwable failure;

    /** Sets the result, and returns whether this is the first outcome. Does not allocate. */
    public boolean complete(T value) {
        return decide(value, null);
    }

    /** Sets the failure. Does not allocate. */
    public void fail(Throwable reason) {
        decide(null, reason);
    }

    private boolean decide(@Nullable T value, @Nullable Throwable reason) {
        synchronized (this) {
            if (isDecided) {
                return false;
            }
            isDecided = true;
            result = value;
            failure = reason;
        }
        return done.complete(true);
    }

    /** Returns a future that completes normally once a result or a failure has been set. */
    public CompletableFuture<Boolean> done() {
        return done;
    }

    /** Waits for the task as described at {@link Signal#await}, and then calls {@link #get}. */
    public T await(Signal task) {
        task.await(done);
        return get();
    }

    /**
     * Waits until another thread sets the result or failure, and then calls {@link #get}. That
     * thread must already be running, because the wait has no timeout.
     */
    public T await(Scheduler scheduler) {
        scheduler.await(done);
        return get();
    }

    /**
     * Returns the result, or throws the failure like {@link Faults#rethrow}. The outcome must
     * already be set.
     */
    @SuppressWarnings("NullAway") // without a failure, the result is what the task has set
    public synchronized T get() {
        assert isDecided;
        if (failure != null) {
            throw Faults.rethrow(failure);
        }
        return result;
    }
}
