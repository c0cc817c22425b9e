package dev.logkv.cli.console;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a blocking call on its own thread, so that the calling thread can show progress and stop
 * waiting on Ctrl-C.
 */
public final class WatchedWork {

    /** The polling interval, which matches the redraw interval of {@link ProgressBar}. */
    private static final long POLL_MILLIS = 100;

    private WatchedWork() {}

    /**
     * Waits for the work, and rethrows its exception.
     *
     * @param name the name of the thread
     * @param poll called periodically on the calling thread while the work runs
     * @throws Interruption if the command was asked to stop; the work continues in the background
     */
    public static void run(Streams streams, String name, Runnable work, Runnable poll) {
        streams.checkInterrupted();
        var task = new FutureTask<@Nullable Void>(work, null);
        Thread.ofPlatform().daemon().name(name).start(task);
        while (!isDone(task)) {
            streams.checkInterrupted();
            poll.run();
        }
    }

    private static boolean isDone(FutureTask<@Nullable Void> task) {
        try {
            task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Interruption();
        } catch (ExecutionException e) {
            throw failure(e);
        }
    }

    /** Unwraps the exception of the work, which cannot be a checked one. */
    private static RuntimeException failure(ExecutionException e) {
        if (e.getCause() instanceof Error error) {
            throw error;
        }
        return e.getCause() instanceof RuntimeException cause
                ? cause
                : new IllegalStateException(e);
    }
}
