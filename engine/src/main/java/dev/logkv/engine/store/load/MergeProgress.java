package dev.logkv.engine.store.load;

import dev.logkv.ProgressListener;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.read.Health;
import dev.logkv.engine.store.write.Faults;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the progress of a bulk load's merge threads, and reports it to a listener on the waiting
 * thread.
 */
final class MergeProgress implements LongConsumer {

    private static final long PROGRESS_MILLIS = 50;

    private final ProgressListener listener;
    private final Health health;
    private volatile long totalBytes;
    private final AtomicLong doneBytes = new AtomicLong();
    private volatile boolean isStopped;

    /** The first failure, which aborted the merge. */
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    MergeProgress(ProgressListener listener, Health health) {
        this.listener = listener;
        this.health = health;
    }

    void begin(long bytes) {
        totalBytes = bytes;
    }

    /**
     * Records progress. Throws to abort the merge if it was stopped or the store is closing.
     *
     * @param bytes the number of bytes merged since the last call
     */
    @Override
    public void accept(long bytes) {
        doneBytes.addAndGet(bytes);
        if (isStopped) {
            throw new IllegalStateException("the load was aborted");
        }
        health.checkOpen();
    }

    /** Runs one part of the merge. If it fails, the other parts stop too. */
    <T> T watch(Callable<T> part) throws Exception {
        try {
            return part.call();
        } catch (Throwable thrown) {
            failure.compareAndSet(null, thrown);
            isStopped = true;
            throw thrown;
        }
    }

    /** Waits until the merge is done. */
    void await(Scheduler scheduler, CompletableFuture<?> merge) {
        try {
            while (!scheduler.await(merge, PROGRESS_MILLIS)) {
                long bytes = doneBytes.get();
                if (bytes > 0) {
                    listener.progress(Math.min(bytes, totalBytes), totalBytes);
                }
            }
        } catch (Throwable failure) {
            isStopped = true;
            throw failure;
        }
        Throwable first = failure.get();
        if (first != null) {
            throw Faults.rethrow(first);
        }
        Faults.await(scheduler, merge);
    }
}
