package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Chunk;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/**
 * Runs requests in parallel, and passes their results on in order, on the calling thread. That
 * thread reports progress while it waits. Engine threads only; not thread-safe.
 */
public final class Transfers implements AutoCloseable {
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

    private record Request<T>(
            FutureTask<T> task, Scheduler.Errand errand, long bytes, Sink<T> sink) {
        <U> Request<T> andThen(U other, Sink<U> otherSink) {
            return new Request<>(
                    task,
                    errand,
                    bytes,
                    result -> {
                        sink.accept(result);
                        otherSink.accept(other);
                    });
        }

        void deliver() throws IOException {
            if (task.state() == Future.State.SUCCESS) {
                sink.accept(task.resultNow());
                return;
            }
            switch (task.exceptionNow()) {
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Error e -> throw e;
                case Throwable t -> throw new IOException(t);
            }
        }
    }

    private final Scheduler scheduler;
    private final ProgressCounter progress;
    private final Deque<Request<?>> running = new ArrayDeque<>(PARALLEL_MAX + 1);
    private int permits;
    private volatile boolean isClosed;

    Transfers(Scheduler scheduler, ProgressCounter progress) {
        this.scheduler = scheduler;
        this.progress = progress;
    }

    /**
     * Starts a request once there is room for it. Throws the failure of any earlier request or
     * sink.
     */
    public <T> void submit(Callable<T> request, Sink<T> sink) throws IOException {
        submit(request, 0, sink);
    }

    /** Starts a request that is expected to upload this many bytes. */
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

    boolean isIdle() {
        return running.isEmpty();
    }

    /** Returns whether the results are no longer wanted. Any thread may call this. */
    boolean isClosed() {
        return isClosed;
    }

    /** Waits briefly for the oldest request, and delivers its result if it has one. */
    void awaitOldest() throws IOException {
        if (!running.isEmpty() && running.getFirst().errand.await(REPORT_MILLIS)) {
            finishOldest();
        }
    }

    /** Waits for all requests, and delivers their results. */
    public void finish() throws IOException {
        while (!running.isEmpty()) {
            finishOldest();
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
