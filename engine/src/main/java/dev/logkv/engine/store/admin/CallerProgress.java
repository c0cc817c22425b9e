package dev.logkv.engine.store.admin;

import dev.logkv.ProgressListener;
import dev.logkv.engine.base.task.Scheduler;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Runs work on an engine thread, and delivers its progress to a listener on the waiting caller's
 * thread. The caller may be initializing the listener's class, in which case any other thread would
 * deadlock calling it.
 *
 * <p>An exception from the listener aborts the work at its next progress report, and is rethrown to
 * the caller. If the work completes first, its result is returned.
 */
public final class CallerProgress implements ProgressListener {

    /** The reporting interval in milliseconds, short enough for a progress bar. */
    private static final long PROGRESS_MILLIS = 50;

    private record Place(long bytesDone, long bytesTotal) {}

    private final ProgressListener listener;
    private final Thread caller = Thread.currentThread();
    private volatile @Nullable Place reached;
    private volatile @Nullable Throwable thrown;

    /** The progress that was last passed to the listener. Accessed only by the caller's thread. */
    private @Nullable Place told;

    public CallerProgress(ProgressListener listener) {
        this.listener = listener;
    }

    /** Runs work on an engine thread, and returns its result or throws its exception. */
    public <T> T await(Scheduler scheduler, String name, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Scheduler.Errand errand = scheduler.detach(name, task);
        while (!errand.await(PROGRESS_MILLIS)) {
            tell();
        }
        return switch (task.state()) {
            case SUCCESS -> {
                tell();
                yield task.resultNow(); // the work is complete, even if the listener has thrown
            }
            case FAILED -> {
                check();
                throw failure(task.exceptionNow());
            }
            case RUNNING, CANCELLED -> throw new IllegalStateException(name + " has not ended");
        };
    }

    @Override
    public void progress(long bytesDone, long bytesTotal) {
        check();
        reached = new Place(bytesDone, bytesTotal);
        if (Thread.currentThread() == caller) {
            tell(); // A simulation runs the work on the caller's thread.
        }
    }

    /** Returns whether the listener has thrown. */
    public boolean isAborted() {
        return thrown != null;
    }

    private void tell() {
        Place place = reached;
        if (place == null || place.equals(told) || thrown != null) {
            return;
        }
        told = place;
        try {
            listener.progress(place.bytesDone(), place.bytesTotal());
        } catch (Throwable t) {
            thrown = t;
        }
    }

    /** Rethrows the listener's exception, if any. */
    private void check() {
        switch (thrown) {
            case null -> {}
            case Error e -> throw e;
            case RuntimeException e -> throw e;
            case Throwable t -> throw new IllegalStateException(t); // undeclared checked type
        }
    }

    private static Exception failure(Throwable thrown) {
        if (thrown instanceof Error e) {
            throw e;
        }
        return (Exception) thrown;
    }
}
