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
 * Runs workers on {@link EngineThreads}: daemon platform threads that are shared with others, and
 * have the name of the worker while they work for it.
 *
 * <p>Engine threads are never interrupted, because that would close the channel they work on; an
 * interrupt from outside neither ends one nor makes it spin. They inherit nothing from the thread
 * that opens the store, neither thread locals nor its class loader. May be used by many threads.
 */
public final class ThreadScheduler implements Scheduler {

    private final String prefix;
    private final EngineThreads threads;
    private final SystemLog log = new SystemLog(this);

    /**
     * Shares the threads of all stores.
     *
     * @param prefix what thread names begin with, such as {@code logkv-prices-}
     */
    public ThreadScheduler(String prefix) {
        this(prefix, EngineThreads.shared());
    }

    /** As above, with other threads. */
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
        thread.start(); // last: whoever is given no errand has no thread either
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
        // Waits on through interrupts, and sets the flag again afterwards.
        return future.isDone() ? future.join() : waitFor(future::join);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long millis) {
        if (!future.isDone() && ForkJoinTask.inForkJoinPool()) {
            return PoolWait.isDoneWithin(future, millis);
        }
        return future.isDone() || waitFor(() -> isDoneWithin(future, millis));
    }

    /** Has another thread take the place of one that waits, if somebody needs it. */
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
                // done, whatever with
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
            interrupted |= Thread.interrupted(); // with the flag set it would not rest at all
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

    /** What a call came to. Written by its thread and read after the join, which orders the two. */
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
