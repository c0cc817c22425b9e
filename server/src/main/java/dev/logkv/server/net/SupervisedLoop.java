package dev.logkv.server.net;

import dev.logkv.server.spi.Shortage;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that survives an {@link OutOfMemoryError}.
 *
 * <p>Such an error (a <i>shortage</i>) can end a task at any allocation, so nothing is known about
 * the state that the task was changing. The loop therefore runs nothing else until its
 * <i>repairs</i>, the actions registered with {@link #onShortage}, have discarded that state, and
 * repeats them until memory suffices. The {@link HeapReserve} makes this rare.
 *
 * <p>A periodic task continues after any failure, and another thread that submits a task waits for
 * memory instead of losing the task.
 */
public final class SupervisedLoop extends SingleThreadIoEventLoop {
    private static final System.Logger LOG = System.getLogger(SupervisedLoop.class.getName());

    /** How long one call of {@link #runNested} keeps starting further tasks. */
    private static final long NESTED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<Consumer<OutOfMemoryError>> repairs = new CopyOnWriteArrayList<>();
    private final List<Periodic> periodics = new CopyOnWriteArrayList<>();
    private final Consumer<Runnable> enqueue = super::addTask;
    private final Runnable runPolled = this::runPolled;

    /** The failure that awaits a repair. */
    private volatile @Nullable OutOfMemoryError damage;

    private volatile Consumer<@Nullable Throwable> onEnd = _ -> {};

    // The next three fields are confined to the loop's thread.
    private @Nullable OutOfMemoryError repairing;
    private @Nullable Runnable polled;
    private boolean isNested;

    SupervisedLoop(IoEventLoopGroup parent, Executor threads, IoHandlerFactory handlers) {
        super(parent, threads, handlers);
        // Initialize Shortage and HeapReserve now, since class loading can fail on a full heap.
        Shortage.outlast(_ -> HeapReserve.await(), this);
    }

    /**
     * Registers a repair, which runs on the loop after an {@code OutOfMemoryError}. Repairs run in
     * registration order, and must be idempotent. If a repair fails for any reason other than
     * memory, the loop ends.
     */
    public void onShortage(Consumer<OutOfMemoryError> repair) {
        repairs.add(repair);
    }

    /** Returns the failure for which the repairs are running, or null. Call it only on the loop. */
    public @Nullable OutOfMemoryError repairing() {
        return repairing;
    }

    /**
     * Polls the sockets and runs the due tasks, from within a long task of the loop.
     *
     * @throws OutOfMemoryError if a repair is due, which can run only after the calling task has
     *     ended
     */
    public void runNested() {
        isNested = true;
        try {
            // Queue an empty task, so that the poll does not block.
            execute(() -> {});
            runIo();
            runAllTasks(NESTED_NANOS_MAX);
        } finally {
            isNested = false;
        }
        OutOfMemoryError cause = damage;
        if (cause != null) {
            throw cause;
        }
    }

    /** Requests that the repairs run before the next task. Thread-safe, and does not allocate. */
    void report(OutOfMemoryError shortage) {
        damage = shortage;
        wakeup(inEventLoop());
    }

    /**
     * Sets the callback for the loop's end, which receives the failure or null. A listener on
     * Netty's termination future would need a new thread, which may fail to start.
     */
    void onEnd(Consumer<@Nullable Throwable> action) {
        onEnd = action;
    }

    /** Starts the loop's thread now. Netty would otherwise start it with the first task. */
    void start() {
        execute(() -> {});
    }

    /**
     * Schedules a periodic task that survives failures. The task cannot be cancelled reliably,
     * because each repair schedules it again.
     */
    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long initialDelay, long delay, TimeUnit unit) {
        Runnable reporting =
                () -> {
                    try {
                        task.run();
                    } catch (OutOfMemoryError e) {
                        report(e);
                    }
                };
        var periodic =
                new Periodic(Shortage.periodic("run a periodic task", reporting), delay, unit);
        ScheduledFuture<?> first = periodic.schedule(initialDelay);
        periodics.add(periodic);
        return first;
    }

    @Override
    protected void run() {
        while (true) {
            try {
                super.run();
                Shortage.<@Nullable Throwable>outlast(onEnd, null);
                return;
            } catch (RuntimeException | Error e) {
                if (!reportIfShortage(e)) {
                    Shortage.<@Nullable Throwable>outlast(onEnd, e);
                    throw e;
                }
            }
        }
    }

    @Override
    protected int runIo() {
        repairIfDamaged();
        return super.runIo();
    }

    @Override
    protected void addTask(Runnable task) {
        if (!inEventLoop()) {
            Shortage.outlast(enqueue, task);
            return;
        }
        try {
            super.addTask(task);
        } catch (OutOfMemoryError e) {
            // Report the error here, because the caller may be a future that swallows it.
            report(e);
            throw e;
        }
    }

    /**
     * Returns the next task in a wrapper that handles its failure, which Netty would only log. All
     * tasks share one wrapper, to avoid allocations.
     */
    @Override
    protected @Nullable Runnable pollTask() {
        polled = isNested && damage != null ? null : super.pollTask();
        return polled == null ? null : runPolled;
    }

    private void runPolled() {
        Runnable task = Objects.requireNonNull(polled);
        polled = null;
        HeapReserve.await();
        repairIfDamaged();
        try {
            task.run();
            if (task instanceof ScheduledFuture<?> timer
                    && !timer.isCancelled()
                    && timer.cause() != null) {
                failed(timer.cause());
            }
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    private void failed(Throwable failure) {
        if (reportIfShortage(failure) || isShuttingDown()) {
            return;
        }
        if (failure instanceof LinkageError) {
            // A class whose initialization ran out of memory is permanently unusable.
            end(failure);
        } else {
            LOG.log(System.Logger.Level.ERROR, "a task of an event loop has failed", failure);
        }
    }

    private void end(Throwable cause) {
        var _ = shutdownGracefully(0, 0, TimeUnit.SECONDS);
        LOG.log(System.Logger.Level.ERROR, "an event loop cannot continue", cause);
    }

    /** Requests the repairs if a failure is due to a lack of memory, and returns whether it is. */
    boolean reportIfShortage(Throwable failure) {
        OutOfMemoryError shortage = Shortage.of(failure);
        if (shortage != null) {
            report(shortage);
        }
        return shortage != null;
    }

    private void repairIfDamaged() {
        for (OutOfMemoryError cause = damage; cause != null && !isNested; cause = damage) {
            damage = null;
            repairing = cause;
            try {
                Shortage.awaitMemory();
                repair(cause);
            } catch (RuntimeException | Error e) {
                if (Shortage.of(e) == null) {
                    end(e);
                } else if (!isShuttingDown()) {
                    damage = cause;
                    Shortage.pause();
                }
            } finally {
                repairing = null;
            }
        }
    }

    private void repair(OutOfMemoryError cause) {
        for (Consumer<OutOfMemoryError> repair : repairs) {
            repair.accept(cause);
        }
        if (!isShuttingDown()) {
            for (Periodic periodic : periodics) {
                // Reschedule the task, which Netty may have lost when memory ran out.
                var _ = periodic.schedule(periodic.delay);
            }
        }
        LOG.log(
                System.Logger.Level.ERROR,
                Thread.currentThread().getName() + " has closed its connections after " + cause,
                cause);
    }

    private final class Periodic {
        private final Runnable task;
        private final long delay;
        private final TimeUnit unit;
        private @Nullable ScheduledFuture<?> timer;

        Periodic(Runnable task, long delay, TimeUnit unit) {
            this.task = task;
            this.delay = delay;
            this.unit = unit;
        }

        ScheduledFuture<?> schedule(long initialDelay) {
            if (timer != null) {
                timer.cancel(false);
            }
            timer = SupervisedLoop.super.scheduleWithFixedDelay(task, initialDelay, delay, unit);
            return timer;
        }
    }
}
