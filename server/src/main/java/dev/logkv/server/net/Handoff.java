package dev.logkv.server.net;

import io.netty.channel.EventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ordered queue of tasks from one event loop to another. The sender signals once per poll. The
 * receiver runs the tasks at most once per poll, so that they cannot starve its sockets and timers.
 * Only {@link #runTasks} is for the receiver's thread; the other methods are for the sender's.
 */
final class Handoff {

    /** The estimated heap overhead of a queued task. */
    private static final int TASK_BYTES = 128;

    /** How often a waiting sender does its other work, and checks that the receiver is alive. */
    private static final long PARK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private record Entry(Runnable task, Consumer<Throwable> onFailure, long bytes) {}

    private final EventLoop sender;
    private final SupervisedLoop receiver;
    private final Runnable runTasksAfterPoll = this::runTasksAfterPoll;
    private final Queue<Entry> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong addedBytes = new AtomicLong();
    private final AtomicLong doneBytes = new AtomicLong();
    private final AtomicBoolean isSignalled = new AtomicBoolean();
    private volatile @Nullable Thread waiter;
    private boolean isSignalScheduled;

    Handoff(EventLoop sender, EventLoop receiver) {
        this.sender = sender;
        this.receiver = (SupervisedLoop) receiver;
        this.receiver.onShortage(_ -> answerSignal());
    }

    /**
     * Queues a task. The receiver is signalled after the sender's current work.
     *
     * @param bytes the size of the data that the task holds
     * @param onFailure gets what the task throws, on the receiver's thread
     */
    void add(Runnable task, int bytes, Consumer<Throwable> onFailure) {
        var entry = new Entry(task, onFailure, (long) bytes + TASK_BYTES);
        queue.add(entry);
        addedBytes.addAndGet(entry.bytes());
        if (!isSignalScheduled) {
            isSignalScheduled = submit(sender, this::signalAfterPoll);
        }
    }

    private void signalAfterPoll() {
        isSignalScheduled = false;
        signal();
    }

    /** Has the receiver run the queued tasks, without waiting for the end of the sender's poll. */
    void signal() {
        if (queuedBytes() > 0 && isSignalled.compareAndSet(false, true)) {
            var _ = submit(receiver, runTasksAfterPoll);
        }
    }

    private void runTasksAfterPoll() {
        if (!receiver.isShuttingDown()) {
            receiver.executeAfterEventLoopIteration(this::answerSignal);
        }
    }

    private void answerSignal() {
        isSignalled.set(false);
        runTasks();
    }

    /** Runs the tasks that are queued now. A task may call this again. */
    void runTasks() {
        long end = addedBytes.get();
        Entry entry;
        while (doneBytes.get() < end && (entry = queue.poll()) != null) {
            try {
                entry.task().run();
            } catch (RuntimeException | Error e) {
                var _ = receiver.reportIfShortage(e);
                entry.onFailure().accept(e);
            } finally {
                doneBytes.addAndGet(entry.bytes());
                LockSupport.unpark(waiter);
            }
        }
    }

    /**
     * Blocks until the unfinished tasks take at most this much memory, or the receiver stops.
     *
     * @param meanwhile runs repeatedly during the wait
     */
    void awaitAtMost(long bytes, Runnable meanwhile) {
        if (queuedBytes() <= bytes) {
            return;
        }
        waiter = Thread.currentThread();
        try {
            while (queuedBytes() > bytes && !receiver.isShuttingDown()) {
                signal();
                meanwhile.run();
                LockSupport.parkNanos(this, PARK_NANOS);
            }
        } finally {
            waiter = null;
        }
    }

    private long queuedBytes() {
        return addedBytes.get() - doneBytes.get();
    }

    /**
     * Submits a task to a loop. Returns false if the loop has stopped; the task is then not needed,
     * because the loop has no connections left.
     */
    static boolean submit(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }
}
