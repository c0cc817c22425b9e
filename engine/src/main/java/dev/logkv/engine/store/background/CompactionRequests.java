package dev.logkv.engine.store.background;

import dev.logkv.ProgressListener;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.task.Queues;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.store.write.Answer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The queue of manual compactions, between their callers and the compaction task, which serves them
 * one at a time. Thread-safe.
 */
final class CompactionRequests {

    /** The longest time between two calls of a listener. */
    private static final long REPORT_MILLIS = 200;

    /** One manual compaction. */
    static final class Request {

        /** The request's serial number, starting at 1. */
        final long number;

        /** The keys to compact, or null for a full compaction. */
        final @Nullable KeySpan span;

        private final Answer<Boolean> answer = new Answer<>();

        /**
         * Wakes the waiting caller when the compaction makes progress or ends. The caller installs
         * a new future before each wait.
         */
        private volatile CompletableFuture<Boolean> news = new CompletableFuture<>();

        private volatile boolean isCancelled;
        private volatile long totalBytes;
        private volatile long doneBytes;

        private Request(long number, @Nullable KeySpan span) {
            this.number = number;
            this.span = span;
        }

        boolean isCancelled() {
            return isCancelled;
        }

        /**
         * Reports the bytes done and the total bytes; neither may decrease. Only the compaction
         * task calls this.
         */
        void report(long progress, long total) {
            if (total != totalBytes || progress != doneBytes) {
                totalBytes = total;
                doneBytes = progress;
                news.complete(true);
            }
        }

        private boolean isDone() {
            return answer.done().isDone();
        }

        private void end(@Nullable Throwable failure) {
            if (failure == null) {
                answer.complete(true);
            } else {
                answer.fail(failure);
            }
            news.complete(true);
        }
    }

    private final Scheduler scheduler;
    private final Signal task;

    // Guarded by this.
    private final Queue<Request> queue = Queues.failureAtomic();
    private long count;
    private @Nullable Throwable abandoned;

    /**
     * @param task wakes the compaction task
     */
    CompactionRequests(Scheduler scheduler, Signal task) {
        this.scheduler = scheduler;
        this.task = task;
    }

    /**
     * Requests a compaction and waits for it. If the listener throws, the compaction is cancelled.
     *
     * @param span the keys to compact, or null for a full compaction
     */
    void run(@Nullable KeySpan span, ProgressListener listener) {
        Request request = add(span);
        try {
            task.send();
            while (!listener.equals(ProgressListener.NONE) && !request.isDone()) {
                request.news = new CompletableFuture<>();
                // Read doneBytes before totalBytes. The task writes them in the opposite order, so
                // the progress never exceeds the total.
                long doneBytes = request.doneBytes;
                listener.progress(doneBytes, request.totalBytes);
                if (!request.isDone()) {
                    task.check();
                    scheduler.await(request.news, REPORT_MILLIS);
                }
            }
            task.await(request.answer.done());
        } catch (RuntimeException | Error cancellation) {
            if (!request.isDone()) {
                request.isCancelled = true;
                task.send();
                throw cancellation;
            }
        }
        request.answer.get();
        try {
            listener.progress(request.totalBytes, request.totalBytes);
        } catch (RuntimeException ignored) {
            // It is too late to cancel, as ProgressListener specifies.
        }
    }

    private synchronized Request add(@Nullable KeySpan span) {
        Request request = new Request(++count, span);
        if (abandoned == null) {
            queue.add(request);
        } else {
            request.end(abandoned);
        }
        return request;
    }

    /** Returns the request to serve, or null. */
    synchronized @Nullable Request first() {
        return queue.peek();
    }

    /** Ends a request; exceptionally, if {@code failure} is not null. */
    void finish(Request request, @Nullable Throwable failure) {
        synchronized (this) {
            queue.remove(request);
        }
        request.end(failure);
    }

    /** Fails all current requests; later ones are not affected. */
    synchronized void fail(Throwable reason) {
        while (!queue.isEmpty()) {
            queue.remove().end(reason);
        }
    }

    /** Fails all current and future requests. */
    void abandon(Throwable reason) {
        synchronized (this) {
            abandoned = reason;
        }
        fail(reason);
    }
}
