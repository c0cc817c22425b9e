package dev.logkv.engine.base.task;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Lets a fork-join worker wait for a future without running other tasks. In {@code
 * CompletableFuture.join} and {@code get}, a worker runs the tasks in its queue. If they use the
 * store, they re-enter the locks that the waiting call holds, such as the write lock.
 */
final class PoolWait implements ForkJoinPool.ManagedBlocker {

    private final CountDownLatch done = new CountDownLatch(1);
    private final long beganNanos = System.nanoTime();
    private final long nanos;

    private PoolWait(long nanos) {
        this.nanos = nanos;
    }

    /** Waits up to a timeout for a future. Waits through interrupts, and preserves them. */
    static void await(CompletableFuture<?> future, long nanos) {
        PoolWait wait = new PoolWait(nanos);
        CompletableFuture<?> _ = future.whenComplete((result, failure) -> wait.done.countDown());
        try {
            ForkJoinPool.managedBlock(wait);
        } catch (InterruptedException | RejectedExecutionException | OutOfMemoryError e) {
            wait.block(); // the pool is stopping, or cannot start a spare worker
        }
    }

    @Override
    public boolean isReleasable() {
        return done.getCount() == 0;
    }

    @Override
    public boolean block() {
        boolean interrupted = false;
        while (true) {
            try {
                boolean _ =
                        done.await(nanos - (System.nanoTime() - beganNanos), TimeUnit.NANOSECONDS);
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return true;
    }
}
