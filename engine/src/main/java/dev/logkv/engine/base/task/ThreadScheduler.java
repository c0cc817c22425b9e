package dev.logkv.engine.base.task;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The production {@link Scheduler}. It runs workers on {@link EngineThreads}, a pool of daemon
 * platform threads that stores share. Each thread is named after its current worker. Thread-safe.
 *
 * <p>The engine never interrupts its threads, because that would close the file channel in use. An
 * outside interrupt neither ends a thread nor makes it spin. The threads inherit neither thread
 * locals nor the class loader of the thread that opens the store.
 */
public final class ThreadScheduler implements Scheduler {

    /** How often a future is polled while there is no memory to block on it. */
    private static final long POLL_NANOS = 20_000_000;

    private final String prefix;
    private final EngineThreads threads;
    private final long patienceMillis;
    private final SystemLog log = new SystemLog(this);

    /**
     * Creates a scheduler on the default shared pool.
     *
     * @param prefix the prefix of thread names, such as {@code logkv-prices-}
     */
    public ThreadScheduler(String prefix) {
        this(prefix, EngineThreads.shared());
    }

    /** Creates a scheduler on the given pool, with the default stall timeout. */
    public ThreadScheduler(String prefix, EngineThreads threads) {
        this(prefix, threads, RetryPolicy.DEFAULT.patienceMillis());
    }

    /**
     * @param patienceMillis how long a {@link #call} waits for a thread if none can be started
     */
    public ThreadScheduler(String prefix, EngineThreads threads, long patienceMillis) {
        this.prefix = prefix;
        this.threads = threads;
        this.patienceMillis = patienceMillis;
    }

    @Override
    public Worker start(String name, Step step) {
        Worker worker = standBy(name, step);
        worker.wake();
        return worker;
    }

    @Override
    public Worker standBy(String name, Step step) {
        ThreadWorker worker = new ThreadWorker(prefix + name, step, threads, log);
        threads.register(worker);
        return worker;
    }

    @Override
    public Worker startConfined(String name, Step step) {
        ThreadWorker worker = new ThreadWorker(prefix + name, step, threads, log);
        threads.startConfined(worker);
        worker.wake();
        return worker;
    }

    @Override
    public <T extends @Nullable Object> T call(String name, Callable<T> action) throws Exception {
        if (Thread.currentThread() instanceof EngineThread) {
            return action.call();
        }
        checkMemory();
        Call<T> call = new Call<>(action, threads);
        Worker worker = start(name, call);
        Error starvation = null;
        try {
            while (starvation == null && !await(call.ended, WATCH_MILLIS)) {
                starvation = worker.starvation(patienceMillis - WATCH_MILLIS);
            }
        } finally {
            worker.stop(); // the action has now ended, or will never run
        }
        if (starvation != null && !call.ended.isDone()) {
            throw starvation;
        }
        return call.outcome();
    }

    @Override
    public void assist(Runnable action) {
        if (threads.hasIdleCore()) {
            var ignored = start("assistant", () -> attempt(action));
        }
    }

    private static long attempt(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Ignored: the caller of assist() does the work itself, and sees any lasting error.
        }
        return DONE;
    }

    @Override
    public Errand detach(String name, Runnable action) {
        Thread thread = engineThread(prefix + name, action);
        Errand errand = millis -> thread != Thread.currentThread() && endsWithin(thread, millis);
        threads.start(thread); // last: if this method throws, no thread is left running
        return errand;
    }

    private static boolean endsWithin(Thread thread, long millis) {
        boolean interrupted = false;
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean ended;
        while (true) {
            try {
                long left = end - System.nanoTime();
                if (left > 0) {
                    thread.join(left / 1_000_000, (int) (left % 1_000_000));
                }
                ended = !thread.isAlive();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return ended;
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        await(future, Long.MAX_VALUE);
        return future.join();
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        if (future.isDone()) {
            return true;
        }
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        EngineThreads shared = beginWait();
        boolean interrupted = false;
        try {
            for (long left = end - System.nanoTime();
                    left > 0 && !future.isDone();
                    left = end - System.nanoTime()) {
                interrupted |= block(future, left);
            }
        } finally {
            endWait(shared, interrupted);
        }
        return future.isDone();
    }

    /**
     * Blocks until a future is done or the timeout expires; may return early. Returns and clears
     * the interrupt flag.
     */
    private static boolean block(CompletableFuture<?> future, long nanos) {
        try {
            if (ForkJoinTask.inForkJoinPool()) {
                PoolWait.await(future, nanos);
            } else {
                future.get(nanos, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            return true;
        } catch (TimeoutException | ExecutionException | CancellationException e) {
            // The caller checks the future, and its outcome does not matter.
        } catch (OutOfMemoryError e) {
            // Poll instead, which needs no memory. Throwing would tell the caller that its work
            // failed, although the work can still take effect.
            LockSupport.parkNanos(Math.min(nanos, POLL_NANOS));
        }
        return Thread.interrupted();
    }

    @Override
    public void pause(long nanos) {
        long end = System.nanoTime() + nanos;
        EngineThreads shared = beginWait();
        boolean interrupted = false;
        try {
            for (long left = nanos; left > 0; left = end - System.nanoTime()) {
                LockSupport.parkNanos(left);
                interrupted |= Thread.interrupted(); // a set flag would prevent parking
            }
        } finally {
            endWait(shared, interrupted);
        }
    }

    /**
     * Tells the calling thread's pool that the thread is about to block, so that the pool may start
     * another. Returns the pool, or null if the caller is not a shared pool thread.
     */
    private static @Nullable EngineThreads beginWait() {
        EngineThreads shared = EngineThread.sharedByCaller();
        if (shared != null) {
            shared.beginWait();
        }
        return shared;
    }

    private static void endWait(@Nullable EngineThreads shared, boolean interrupted) {
        if (shared != null) {
            shared.endWait();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void checkMemory() {
        OutOfMemory.checkReserve();
    }

    @Override
    public long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    static Thread engineThread(String name, Runnable body) {
        return Thread.ofPlatform()
                .daemon()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .unstarted(body);
    }

    /** An action and its outcome, which the caller reads once {@link #ended} is complete. */
    private static final class Call<T extends @Nullable Object> implements Step {

        final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        private final Callable<T> action;
        private final EngineThreads threads;
        private @Nullable T result;
        private @Nullable Throwable thrown;

        Call(Callable<T> action, EngineThreads threads) {
            this.action = action;
            this.threads = threads;
        }

        @Override
        public long run() {
            // Exclude this thread from the pool's limit, because the action may take long.
            threads.beginWait();
            try {
                result = action.call();
            } catch (Throwable t) {
                thrown = t;
            }
            threads.endWait();
            ended.complete(true);
            return DONE;
        }

        @SuppressWarnings("NullAway") // without a failure the result is what the action returned
        T outcome() throws Exception {
            if (thrown instanceof Error error) {
                throw error;
            }
            if (thrown != null) {
                throw (Exception) thrown;
            }
            return result;
        }
    }
}
