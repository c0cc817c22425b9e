package dev.logkv.engine.base.cache;

import dev.logkv.engine.serving.CacheMiss;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loads several misses at once, on the caller's thread and on threads that exist only while they
 * are needed. The caller loads the misses for which no other thread is free. Thread-safe.
 */
public final class ParallelLoads {
    private static final long IDLE_SECONDS = 5;

    private final int threadsMax;
    private final Executor threads;

    ParallelLoads(int threadsMax) {
        this.threadsMax = threadsMax;
        threads =
                new ThreadPoolExecutor(
                        0,
                        Math.max(1, threadsMax),
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        Thread.ofPlatform()
                                .name("logkv-read-", 1)
                                .daemon()
                                .inheritInheritableThreadLocals(false)
                                .factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Returns one miss that loads all of the given ones in parallel. */
    public CacheMiss all(List<CacheMiss> misses) {
        List<CacheMiss> copy = List.copyOf(misses);
        return copy.size() == 1 ? copy.getFirst() : new CacheMiss(() -> load(copy));
    }

    private void load(List<CacheMiss> misses) {
        AtomicInteger taken = new AtomicInteger();
        Semaphore loaded = new Semaphore(1 - misses.size());
        Runnable worker =
                () -> {
                    for (int i; (i = taken.getAndIncrement()) < misses.size(); ) {
                        try {
                            misses.get(i).load();
                        } finally {
                            loaded.release();
                        }
                    }
                };
        int helpers = Math.min(threadsMax, misses.size() - 1);
        try {
            for (int i = 0; i < helpers && taken.get() + 1 < misses.size(); i++) {
                threads.execute(worker);
            }
        } catch (OutOfMemoryError e) {
            // No thread can be started, so the caller does the rest.
        }
        worker.run();
        loaded.acquireUninterruptibly();
    }
}
