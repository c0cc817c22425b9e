package dev.logkv.engine.backup.repository;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Long work on a repository, as a queue of small tasks whose requests run in the background. Its
 * owner {@linkplain #advance advances} it one task at a time, and can do other work in between.
 * Engine threads only; not thread-safe.
 */
public final class Job implements AutoCloseable {

    /** A step that submits at most one request, and reads at most one local file. */
    @FunctionalInterface
    public interface Task {
        /** Runs this task, and returns the task that takes its place, or null. */
        @Nullable Task run(Transfers transfers) throws IOException;

        /** Returns false if requests must finish first. Called only while requests are running. */
        default boolean isReady(Transfers transfers) throws IOException {
            return true;
        }
    }

    private final Transfers transfers;
    private final ProgressCounter progress;
    private final Deque<Task> tasks = new ArrayDeque<>();

    public Job(ObjectStore objects, ProgressCounter progress) {
        this.transfers = objects.transfers(progress);
        this.progress = progress;
    }

    /** Returns a task that runs another once all earlier requests have delivered their results. */
    public static Task afterRequests(Task next) {
        return new Task() {
            @Override
            public @Nullable Task run(Transfers transfers) throws IOException {
                return next.run(transfers);
            }

            @Override
            public boolean isReady(Transfers transfers) {
                return false;
            }
        };
    }

    public void add(Task task) {
        tasks.add(task);
    }

    public boolean isDone() {
        return tasks.isEmpty() && transfers.isIdle();
    }

    /** Runs the next task if it is ready, and otherwise waits briefly for the oldest request. */
    public void advance() throws IOException {
        Task task = tasks.peek();
        if (task != null && (transfers.isIdle() || task.isReady(transfers))) {
            Task next = tasks.remove().run(transfers);
            if (next != null) {
                tasks.addFirst(next);
            }
        } else {
            transfers.awaitOldest();
        }
        progress.add(0);
    }

    /** Runs the job to its end. */
    public void finish() throws IOException {
        while (!isDone()) {
            advance();
        }
    }

    /** Waits for the running requests, and drops their results. */
    @Override
    public void close() {
        transfers.close();
    }
}
