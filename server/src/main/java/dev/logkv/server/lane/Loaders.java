package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheOnly;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A pool of <i>loader</i> threads, which run groups of disk reads (<i>loads</i>) for the event
 * loop. They start on demand, and end when idle. They are platform threads, because a virtual one
 * keeps its carrier during a file read.
 *
 * <p>Waking a thread costs about as much CPU time as a read, so both hand-offs are batched. The
 * event loop passes all loads of a round at once, and wakes one loader. A loader wakes the next
 * only if reads are left and none is being woken, so under load most reads are taken by a loader
 * that has just finished one. In the other direction, only the first load to end wakes the loop.
 *
 * <p>The loop resumes the clients of finished loads a few at a time, and polls its sockets in
 * between. Otherwise a request for a hot key would wait for all their retries and replies.
 *
 * <p>Loads are served round-robin, one read at a time, so that large loads do not delay small
 * loads. A loader survives an exhausted heap, since a load that never ended would leave its client
 * waiting.
 */
final class Loaders {
    /** The maximum number of concurrent reads, which is enough to saturate an SSD. */
    static final int THREADS_MAX = 64;

    /** The number of {@linkplain #runLarge large} reads at a time. */
    static final int LARGE_MAX = 2;

    /** The most extra threads that stand in for loaders waiting in {@link #runLarge}. */
    private static final int REPLACED_MAX = 448;

    /** The most finished loads that the event loop handles between two polls of its sockets. */
    private static final int ENDED_MAX = 3;

    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** Reads that run in parallel, in any order. Their results and failures are discarded. */
    static final class Load {
        private final List<Runnable> reads;
        private final Runnable onEnd;

        // Guarded by the loaders' lock.
        private int started;
        private int running;

        /** The next in the list of ended loads. */
        private @Nullable Load next;

        /** Whether this load has ended or was cancelled. Confined to the event loop. */
        private boolean isOver;

        /**
         * Creates a load.
         *
         * @param reads the read tasks; must not be empty
         * @param onEnd runs on the event loop after the last read, unless the load is cancelled
         */
        Load(List<Runnable> reads, Runnable onEnd) {
            this.reads = reads;
            this.onEnd = onEnd;
        }
    }

    private final ScheduledExecutorService loop;
    private final long spreadNanos;
    private final Semaphore largeTurns = new Semaphore(LARGE_MAX, true);
    private final Runnable endLoads = this::endLoads;

    /** The added loads that {@link #flush} has not started yet. Confined to the event loop. */
    private final List<Load> unsent = new ArrayList<>();

    /** The list of finished loads that the event loop is working through. Confined to that loop. */
    private @Nullable Load ending;

    private long endingSinceNanos;

    // The lock guards the fields below it.
    private final Object lock = new Object();
    private final ArrayDeque<Load> queued = new ArrayDeque<>();
    private final List<Loader> all = new ArrayList<>(THREADS_MAX + REPLACED_MAX);

    /**
     * The idle loaders. The most recently idle is woken first, so that surplus threads time out.
     */
    private final ArrayDeque<Loader> idle = new ArrayDeque<>(THREADS_MAX + REPLACED_MAX);

    // The loads that have ended and that the event loop has not taken yet, in order.
    private @Nullable Load firstEnded;
    private @Nullable Load lastEnded;

    /** The number of loaders that wait in {@link #runLarge}. */
    private int waiting;

    /** Whether the event loop will look for ended loads without a further notification. */
    private boolean isNotified;

    private boolean isWaking;
    private boolean isClosed;

    /**
     * Creates the pool without starting any threads.
     *
     * @param spreadNanos how long a batch of finished loads is interleaved with socket polls. After
     *     that time, the rest of the batch is handled at once
     */
    Loaders(ScheduledExecutorService loop, long spreadNanos) {
        this.loop = loop;
        this.spreadNanos = spreadNanos;
    }

    /** Adds a load, which starts at the next {@link #flush}. */
    void add(Load load) {
        unsent.add(load);
    }

    /**
     * Returns an executor that runs each task as a load, and then {@code end} on the event loop.
     */
    Executor followedBy(Runnable end) {
        return task -> add(new Load(List.of(task), end));
    }

    /**
     * Starts the added loads. If the event loop is handling a batch of finished loads, they start
     * after that batch.
     */
    void flush() {
        if (unsent.isEmpty() || ending != null) {
            return;
        }
        Loader first;
        synchronized (lock) {
            queued.addAll(unsent);
            unsent.clear();
            first = chooseLoader();
        }
        wake(first);
        if (first == null) {
            readWithoutLoader();
        }
    }

    /** Runs the queued reads on the event loop, if not even one loader could be started. */
    private void readWithoutLoader() {
        while (true) {
            Load load;
            synchronized (lock) {
                load = all.isEmpty() && !isClosed ? queued.poll() : null;
            }
            if (load == null) {
                return;
            }
            CacheOnly.suspend(() -> load.reads.forEach(Loader::perform));
            synchronized (lock) {
                if (addEnded(load)) {
                    notifyLoop();
                }
            }
        }
    }

    /** Starts no further read of a load. This has no effect once it has ended. */
    void cancel(Load load) {
        if (!load.isOver) {
            load.isOver = true;
            unsent.remove(load);
            synchronized (lock) {
                queued.remove(load);
            }
        }
    }

    /**
     * Runs a memory-intensive read after waiting for one of {@link #LARGE_MAX} permits. Skips the
     * read if the pool has been closed. A waiting loader does not count toward {@link
     * #THREADS_MAX}.
     */
    void runLarge(Runnable read) {
        Loader substitute;
        synchronized (lock) {
            waiting++;
            substitute = chooseLoader();
        }
        wake(substitute);
        largeTurns.acquireUninterruptibly();
        try {
            synchronized (lock) {
                waiting--;
                if (isClosed) {
                    return;
                }
            }
            read.run();
        } finally {
            largeTurns.release();
        }
    }

    /** Discards the queued reads, and waits for the running ones. Any thread may call this. */
    void close() {
        List<Loader> remaining;
        synchronized (lock) {
            isClosed = true;
            queued.clear();
            remaining = List.copyOf(all);
        }
        remaining.forEach(loader -> LockSupport.unpark(loader.thread));
        remaining.forEach(loader -> loader.stopped.join());
    }

    /** Returns the loader to wake, or null if none is needed or left. The caller holds the lock. */
    private @Nullable Loader chooseLoader() {
        if (isWaking || isClosed || queued.isEmpty() || active() >= THREADS_MAX) {
            return null;
        }
        Loader loader = idle.isEmpty() ? start() : idle.pollLast();
        if (loader != null) {
            loader.isChosen = true;
            isWaking = true;
        }
        return loader;
    }

    /** Returns the number of loaders that count as in flight. The caller holds the lock. */
    private int active() {
        return all.size() - idle.size() - Math.min(waiting, REPLACED_MAX);
    }

    /** Starts a loader, and returns it. Returns null if no thread can be started. */
    private @Nullable Loader start() {
        try {
            var loader = new Loader();
            loader.thread.start();
            all.add(loader);
            return loader;
        } catch (OutOfMemoryError _) {
            return null;
        }
    }

    private static void wake(@Nullable Loader loader) {
        if (loader != null) {
            LockSupport.unpark(loader.thread);
        }
    }

    /**
     * Queues a finished load, and returns whether the event loop must be notified. The caller holds
     * the lock.
     */
    private boolean addEnded(Load load) {
        Load previous = lastEnded;
        lastEnded = load;
        if (previous == null) {
            firstEnded = load;
        } else {
            previous.next = load;
        }
        boolean notifies = !isNotified;
        isNotified = true;
        return notifies;
    }

    private void notifyLoop() {
        post(loop, endLoads);
    }

    /** Passes a task to the event loop, unless that has stopped. */
    static void post(Executor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            // No client waits any more.
        }
    }

    private void endLoads() {
        long nanos = System.nanoTime();
        if (ending == null) {
            endingSinceNanos = nanos;
            synchronized (lock) {
                ending = firstEnded;
                firstEnded = null;
                lastEnded = null;
            }
        }
        int countMax = nanos - endingSinceNanos < spreadNanos ? ENDED_MAX : Integer.MAX_VALUE;
        try {
            for (int count = 0; count < countMax && ending != null; count++) {
                Load load = ending;
                ending = load.next;
                if (!load.isOver) {
                    load.isOver = true;
                    load.onEnd.run();
                }
            }
        } finally {
            continueAfterPoll();
            flush();
        }
    }

    private void continueAfterPoll() {
        synchronized (lock) {
            isNotified = ending != null || firstEnded != null;
            if (!isNotified) {
                return;
            }
        }
        try {
            // Unlike execute, this lets the event loop poll its sockets first.
            var _ = loop.schedule(endLoads, 0, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            notifyLoop();
        }
    }

    private final class Loader implements Runnable {
        private final Thread thread =
                Thread.ofPlatform().name("logkv-loader").daemon().unstarted(this);
        private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();

        /** True from when this loader is chosen to be woken until it polls the queue. */
        private volatile boolean isChosen;

        /** The load of its current read. */
        private @Nullable Load load;

        @Override
        public void run() {
            try {
                do {
                    for (Runnable read = next(); read != null; read = next()) {
                        perform(read);
                    }
                } while (awaitChoice());
            } finally {
                stopped.complete(null);
            }
        }

        /** Completes the current read, and returns the next, or null if this loader is now idle. */
        private @Nullable Runnable next() {
            boolean isFirstToEnd = false;
            Runnable read = null;
            Loader helper;
            synchronized (lock) {
                if (load != null && --load.running == 0 && load.started == load.reads.size()) {
                    isFirstToEnd = addEnded(load);
                }
                if (isChosen) {
                    isChosen = false;
                    isWaking = false;
                }
                load = active() > THREADS_MAX ? null : queued.poll();
                if (load == null) {
                    idle.add(this);
                } else {
                    read = load.reads.get(load.started++);
                    load.running++;
                    if (load.started < load.reads.size()) {
                        queued.add(load);
                    }
                }
                helper = chooseLoader();
            }
            wake(helper);
            if (isFirstToEnd) {
                notifyLoop();
            }
            return read;
        }

        private static void perform(Runnable read) {
            try {
                read.run();
            } catch (RuntimeException | Error _) {
                // The request meets the same failure when it runs, and reports it.
            }
        }

        /** Waits until this loader is woken. Returns false on an idle timeout or after closing. */
        private boolean awaitChoice() {
            long deadline = System.nanoTime() + IDLE_NANOS_MAX;
            while (!isChosen) {
                long leftNanos = deadline - System.nanoTime();
                synchronized (lock) {
                    if (!isChosen && (isClosed || leftNanos <= 0)) {
                        idle.remove(this);
                        all.remove(this);
                        return false;
                    }
                }
                // Clear the interrupt flag, which a read of a closed store's mapping can set.
                var _ = Thread.interrupted();
                LockSupport.parkNanos(leftNanos);
            }
            return true;
        }
    }
}
