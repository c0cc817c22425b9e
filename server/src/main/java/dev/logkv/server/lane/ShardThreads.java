package dev.logkv.server.lane;

import dev.logkv.server.connection.Limits;
import dev.logkv.server.measure.BusyThreads;
import dev.logkv.server.spi.Shortage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads that run the {@link Offload}s of all lanes. They start on demand. */
public final class ShardThreads {
    public static final int COUNT_MAX = 128;

    /** The stack size that the script {@link dev.logkv.server.spi.Interpreter} needs. */
    private static final long STACK_BYTES = 8 << 20;

    private final Executor loop;
    private final ExecutorService pool;
    private final BusyThreads busy;
    private final int count;

    /** The number of tasks that have been passed to {@link #run}, and have not ended. */
    private final AtomicInteger unfinished = new AtomicInteger();

    public ShardThreads(Executor loop, Limits limits, BusyThreads busy) {
        this.loop = loop;
        this.busy = busy;
        count = limits.shardThreads();

        pool =
                Executors.newFixedThreadPool(
                        Math.max(1, count),
                        Thread.ofPlatform()
                                .name("logkv-shard-", 1)
                                .daemon()
                                .stackSize(STACK_BYTES)
                                .factory());
    }

    /** Waits for the running work, and ends the threads. */
    public void close() {
        pool.close();
    }

    /** Waits until no work is queued or running. */
    public void awaitIdle() {
        while (unfinished.get() > 0) {
            Shortage.pause();
        }
    }

    boolean isEnabled() {
        return count > 0;
    }

    /** Runs some work on a thread, and then its continuation on the event loop. */
    void run(Runnable work, Runnable continuation) {
        Runnable timed =
                () -> {
                    busy.begin(System.nanoTime());
                    try {
                        work.run();
                    } finally {
                        busy.end();
                    }
                };
        var isClaimed = new AtomicBoolean();
        Runnable task =
                () -> {
                    if (!isClaimed.getAndSet(true)) {
                        try {
                            timed.run();
                        } finally {
                            unfinished.decrementAndGet();
                            Loaders.post(loop, continuation);
                        }
                    }
                };
        unfinished.incrementAndGet();
        try {
            pool.execute(task);
        } catch (OutOfMemoryError _) {
            // No thread could start, so run the task here. If the pool has queued it anyway,
            // isClaimed prevents a second run.
            task.run();
        }
    }
}
