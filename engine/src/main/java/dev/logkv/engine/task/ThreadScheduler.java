package dev.logkv.engine.task;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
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

    private final String prefix;
    private final EngineThreads threads;
    private final SystemLog log = new SystemLog(this);

    /**
     * Creates a scheduler on the default shared pool.
     *
     * @param prefix the prefix of thread names, such as {@code logkv-prices-}
     */
    public ThreadScheduler(String prefix) {
        this(prefix, EngineThreads.shared());
    }

    /** Creates a scheduler on the given pool. */
    public ThreadScheduler(String prefix, EngineThreads threads) {
        this.prefix = prefix;
        this.threads = threads;
    }

    @Override
    public Worker start(String name, Step step) {
        ThreadWorker worker = new ThreadWorker(prefix + name, step, threads, log);
        threads.start(worker);
        return worker;
    }

    @Override
    public Worker startConfined(String name, Step step) {
        ThreadWorker worker = new ThreadWorker(prefix + name, step, threads, log);
        threads.startConfined(worker);
        return worker;
    }

    @Override
    public <T extends @Nullable Object> T call(String name, Callable<T> action) throws Exception {
        Call<T> call = new Call<>(action);
        Thread thread = engineThread(prefix + name, call);
        thread.start();
        joinUninterruptibly(thread);
        return call.outcome();
    }

    @Override
    public Errand detach(String name, Runnable action) {
        Thread thread = engineThread(prefix + name, action);
        Errand errand = millis -> thread != Thread.currentThread() && endsWithin(thread, millis);
        thread.start(); // last: if this method throws, no thread is left running
        return errand;
    }

    private static boolean endsWithin(Thread thread, long millis) {
        boolean interrupted = false;
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean ended;
        while (true) {
            try {
                ended = thread.join(Duration.ofNanos(end - System.nanoTime()));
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
        if (!future.isDone() && ForkJoinTask.inForkJoinPool()) {
            PoolWait.isDoneWithin(future, Long.MAX_VALUE);
        }
        // join waits through interrupts, and restores the flag afterwards.
        return future.isDone() ? future.join() : waitFor(future::join);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        if (!future.isDone() && ForkJoinTask.inForkJoinPool()) {
            return PoolWait.isDoneWithin(future, millis);
        }
        return future.isDone() || waitFor(() -> isDoneWithin(future, millis));
    }

    /**
     * Runs a blocking wait, during which the pool may start a replacement for the calling thread.
     */
    private static <T extends @Nullable Object> T waitFor(Supplier<T> wait) {
        EngineThreads shared = EngineThread.sharedByCaller();
        if (shared == null) {
            return wait.get();
        }
        shared.beginWait();
        try {
            return wait.get();
        } finally {
            shared.endWait();
        }
    }

    private static boolean isDoneWithin(CompletableFuture<?> future, long millis) {
        boolean interrupted = false;
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!future.isDone()) {
            try {
                future.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | CancellationException e) {
                // The future is done; its outcome does not matter.
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return future.isDone();
    }

    @Override
    public void pause(long nanos) {
        waitFor(
                () -> {
                    parkFor(nanos);
                    return Boolean.TRUE;
                });
    }

    private static void parkFor(long nanos) {
        boolean interrupted = false;
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
            interrupted |= Thread.interrupted(); // a set flag would prevent parking
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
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

    static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (true) {
            try {
                thread.join();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * An action and its outcome. Its thread writes the outcome, and the caller reads it after the
     * join.
     */
    private static final class Call<T extends @Nullable Object> implements Runnable {

        private final Callable<T> action;
        private @Nullable T result;
        private @Nullable Throwable thrown;

        Call(Callable<T> action) {
            this.action = action;
        }

        @Override
        public void run() {
            try {
                result = action.call();
            } catch (Throwable t) {
                thrown = t;
            }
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
