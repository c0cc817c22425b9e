package dev.logkv.engine.base.task;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs background work, and provides the engine's blocking waits and monotonic clock. {@link
 * ThreadScheduler} uses a thread pool that stores share. The test kit's implementation runs
 * everything on the calling thread, with virtual time, in an order that a seed determines.
 */
public interface Scheduler {

    /** The result of {@link Step#run} when there is nothing to do until the next wake-up. */
    long UNTIL_WOKEN = Long.MAX_VALUE;

    /**
     * The delay in milliseconds before a step that threw, against its contract, runs again. Long
     * enough that a step which always throws uses almost no CPU.
     */
    long AFTER_THROW_MILLIS = 1_000;

    /** The result of {@link Step#run} that ends the worker, like {@link Worker#stop}. */
    long DONE = Long.MIN_VALUE;

    /**
     * The interval at which a waiting caller checks whether the background work that it waits for
     * is stuck.
     */
    long WATCH_MILLIS = 250;

    /** The body of a worker. One execution of it is called a pass. */
    @FunctionalInterface
    interface Step {

        /**
         * Does the pending work. The passes of one worker never overlap, and each happens-before
         * the next, but they may run on different threads. A pass starts with a clear interrupt
         * flag.
         *
         * <p>Must not throw. An exception does not reach the callers that wait for the work: it is
         * only logged, and the step runs again after {@link #AFTER_THROW_MILLIS}.
         *
         * @return milliseconds until the next pass unless the worker is woken earlier: 0 for
         *     immediately, {@link #UNTIL_WOKEN} for no timer
         */
        long run();
    }

    /** A handle to a step that runs repeatedly. */
    interface Worker {

        /**
         * Schedules a pass, or one more if a pass is running. Wake-ups before that pass starts are
         * coalesced, and each happens-before the pass. Cheap and never blocks. Any thread may call
         * it, including the step's own. Does nothing once the worker has stopped.
         */
        void wake();

        /**
         * Stops the worker with a flag, never an interrupt, and returns once its step is not
         * running and will not run again. Uninterruptible; preserves the interrupt flag.
         * Idempotent.
         *
         * @throws IllegalStateException if the step itself calls it
         */
        void stop();

        /**
         * Returns the error from the last failed thread start, if this worker has waited at least
         * {@code millis} for a thread. Otherwise returns null.
         */
        default @Nullable Error starvation(long millis) {
            return null;
        }
    }

    /**
     * Starts a worker. Its first pass runs immediately, possibly before this returns.
     *
     * @param name identifies the worker in thread names and messages
     */
    Worker start(String name, Step step);

    /**
     * Like {@link #start}, but the first pass need not run until the worker is woken. Waking does
     * not allocate, so a worker that is registered in advance can take over work that ran out of
     * memory.
     */
    default Worker standBy(String name, Step step) {
        return start(name, step);
    }

    /**
     * Starts a worker whose passes all run on one thread, for work that keeps thread-confined
     * memory between passes. Otherwise like {@link #start}.
     */
    Worker startConfined(String name, Step step);

    /**
     * Runs an action on an engine thread, and returns its result or rethrows its exception
     * unwrapped. Uninterruptible; preserves the interrupt flag. Application threads do their I/O
     * through this method.
     *
     * @throws OutOfMemoryError if no thread became available; the action has not run
     */
    <T extends @Nullable Object> T call(String name, Callable<T> action) throws Exception;

    /**
     * Runs an action on an engine thread if a core is idle, and otherwise not at all. Never waits.
     * The caller must be able to do the same work itself, so a failure of the action is ignored.
     */
    default void assist(Runnable action) {}

    /** A handle to a detached action, which runs on its own thread and may never end. */
    interface Errand {

        /**
         * Waits up to a timeout for the action to end. Does not wait if the action itself calls
         * this. The action happens-before a return of true. Uninterruptible; preserves the
         * interrupt flag.
         *
         * @param millis the timeout in milliseconds, at least 0
         * @return whether the action has ended
         */
        boolean await(long millis);
    }

    /**
     * Runs user code, such as a listener, on a separate thread that the engine does not depend on.
     * Never waits for the action, which starts with a clear interrupt flag. A simulated scheduler
     * runs it before returning.
     *
     * @param name identifies the thread
     * @param action must not throw
     */
    Errand detach(String name, Runnable action);

    /**
     * Waits for a future and returns its result. Uninterruptible; preserves the interrupt flag. A
     * step may call this too, and other workers keep running meanwhile. The caller must hold no
     * lock that a worker could need to complete the future. A full heap does not end the wait.
     *
     * @throws java.util.concurrent.CompletionException if it completed with an exception
     * @throws java.util.concurrent.CancellationException if it was cancelled
     */
    <T extends @Nullable Object> T await(CompletableFuture<T> future);

    /**
     * Waits up to a timeout for a future, and ignores its outcome. Otherwise like {@link
     * #await(CompletableFuture)}.
     *
     * @param millis the timeout in milliseconds, at least 0
     * @return whether the future is done
     */
    boolean await(CompletableFuture<?> future, long millis);

    /**
     * Waits for a future, and ignores its outcome. Otherwise like {@link
     * #await(CompletableFuture)}.
     *
     * @param watchdog a check that runs before the wait and then every {@link #WATCH_MILLIS};
     *     throws to end the wait
     */
    default void await(CompletableFuture<?> future, Runnable watchdog) {
        while (!future.isDone()) {
            watchdog.run();
            await(future, WATCH_MILLIS);
        }
    }

    /**
     * Sleeps for at least the given time. Uninterruptible; preserves the interrupt flag. The caller
     * must hold no lock that a worker could need.
     *
     * @param nanos the duration in nanoseconds
     */
    void pause(long nanos);

    /** Throws {@link OutOfMemoryError} if the heap is too full to begin background work. */
    default void checkMemory() {}

    /**
     * Returns the time of a monotonic clock, in milliseconds since an arbitrary origin. It is
     * independent of the wall clock, and the delays of steps are measured on it.
     */
    long millis();
}
