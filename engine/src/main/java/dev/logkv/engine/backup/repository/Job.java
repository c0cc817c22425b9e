package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.base.fs.Cleanup;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Work on a repository, whose requests run in parallel. Their results are passed on in order, on
 * the calling thread, which reports progress while it waits. Long work is a queue of small tasks.
 * Its owner {@linkplain #advance advances} it one task at a time, and can do other work in between.
 * Engine threads only; not thread-safe.
 */
public final class Job implements AutoCloseable {
    static final int PARALLEL_MAX = 8;
    private static final long REPORT_MILLIS = 50;

    /**
     * The JVM-wide permits for parallel requests; each instance may run one request without a
     * permit. A request holds up to two copies of a chunk, and the number of permits limits these
     * copies to a quarter of the heap.
     */
    private static final Semaphore EXTRA =
            new Semaphore(
                    Math.clamp(
                            Runtime.getRuntime().maxMemory() / (8L * Chunk.BYTES_MAX),
                            0,
                            2 * PARALLEL_MAX));

    /** Receives the result of a request. */
    @FunctionalInterface
    public interface Sink<T> {
        void accept(T result) throws IOException;
    }

    /** A step that submits at most one request, and reads at most one local file. */
    @FunctionalInterface
    public interface Task {
        /** Runs this task, and returns the task that takes its place, or null. */
        @Nullable Task run(Job job) throws IOException;

        /** Returns false if requests must finish first. Called only while requests are running. */
        default boolean isReady(Job job) throws IOException {
            return true;
        }
    }

    private record Request<T>(
            FutureTask<T> task, Scheduler.Errand errand, long bytes, Sink<T> sink) {
        <U> Request<T> andThen(U other, Sink<U> otherSink) {
            Sink<T> both =
                    result -> {
                        sink.accept(result);
                        otherSink.accept(other);
                    };
            return new Request<>(task, errand, bytes, both);
        }

        void deliver() throws IOException {
            if (task.state() != Future.State.SUCCESS) {
                throw Cleanup.rethrown(task.exceptionNow());
            }
            sink.accept(task.resultNow());
        }
    }

    private final Scheduler scheduler;
    public final ProgressCounter progress;
    private final Deque<Request<?>> running = new ArrayDeque<>(PARALLEL_MAX + 1);
    private final Deque<Task> tasks = new ArrayDeque<>();
    private int permits;
    private volatile boolean isClosed;

    public Job(ObjectStore objects, ProgressCounter progress) {
        this.scheduler = objects.scheduler();
        this.progress = progress;
    }

    /** Returns a task that runs another once all earlier requests have delivered their results. */
    public static Task afterRequests(Task next) {
        return new Task() {
            @Override
            public @Nullable Task run(Job job) throws IOException {
                return next.run(job);
            }

            @Override
            public boolean isReady(Job job) {
                return false;
            }
        };
    }

    public void add(Task task) {
        tasks.add(task);
    }

    public boolean isDone() {
        return tasks.isEmpty() && running.isEmpty();
    }

    /** Runs the next task if it is ready, and otherwise waits briefly for the oldest request. */
    public void advance() throws IOException {
        Task task = tasks.peek();
        if (task != null && (running.isEmpty() || task.isReady(this))) {
            Task next = tasks.remove().run(this);
            if (next != null) {
                tasks.addFirst(next);
            }
        } else if (!running.isEmpty() && running.getFirst().errand.await(REPORT_MILLIS)) {
            finishOldest();
        }
        progress.add(0);
    }

    /** Starts a request that uploads nothing. */
    public <T> void submit(Callable<T> request, Sink<T> sink) throws IOException {
        submit(request, 0, sink);
    }

    /**
     * Starts a request that is expected to upload this many bytes, once there is room for it.
     * Throws the failure of any earlier request or sink.
     */
    public <T> void submit(Callable<T> request, long bytes, Sink<T> sink) throws IOException {
        while (!hasRoom()) {
            finishOldest();
        }
        var task = new FutureTask<>(request);
        running.add(new Request<>(task, start(task), bytes, sink));
        while (!running.isEmpty() && running.getFirst().task.isDone()) {
            finishOldest();
        }
    }

    /** Returns whether {@link #submit} would start a request without waiting. */
    public boolean hasRoom() {
        while (running.size() > permits) {
            if (running.size() == PARALLEL_MAX || !EXTRA.tryAcquire()) {
                return false;
            }
            permits++;
        }
        return true;
    }

    /** Returns the bytes that the running requests are expected to upload. */
    public long bytes() {
        return running.stream().mapToLong(Request::bytes).sum();
    }

    /**
     * Passes a result that needs no request to its sink, after the results of all running requests.
     * Sinks thus receive their results in the order of submission.
     */
    public <T> void deliver(T result, Sink<T> sink) throws IOException {
        if (running.isEmpty()) {
            sink.accept(result);
        } else {
            running.add(running.removeLast().andThen(result, sink));
        }
    }

    /** Requests to the storage call this from their threads, and give up if it returns true. */
    boolean isClosed() {
        return isClosed;
    }

    /** Runs the remaining tasks, waits for all requests, and delivers their results. */
    public void finish() throws IOException {
        while (!isDone()) {
            advance();
        }
    }

    /**
     * Starts a request on another thread, or runs it on the calling thread if no thread can be
     * started.
     */
    private Scheduler.Errand start(FutureTask<?> task) {
        try {
            return scheduler.detach("transfer", task);
        } catch (OutOfMemoryError e) {
            task.run();
            return ignored -> true;
        }
    }

    private void finishOldest() throws IOException {
        while (!running.getFirst().errand.await(REPORT_MILLIS)) {
            progress.add(0);
        }
        Request<?> oldest = running.removeFirst();
        if (permits > 0) {
            permits--;
            EXTRA.release();
        }
        oldest.deliver();
    }

    /** Waits for the requests that a failure has left running, and drops their results. */
    @Override
    public void close() {
        isClosed = true;
        while (!running.isEmpty()) {
            if (running.getFirst().errand.await(REPORT_MILLIS)) {
                running.removeFirst();
            }
        }
        EXTRA.release(permits);
        permits = 0;
    }
}
