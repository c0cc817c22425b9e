package dev.logkv.engine.store;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.task.OutOfMemory;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Releases the resources of a store that failed to open, above all the directory lock. If the open
 * ran out of memory, the release may do so too, and a background worker then retries it. This
 * object and its worker are therefore created before the open starts.
 */
final class FailedOpen implements Scheduler.Step {

    private static final long RETRY_MILLIS = 250;

    private final Scheduler scheduler;
    private final Callable<Boolean> release = this::release;
    private final Scheduler.Worker worker;

    /** The store's directory, or null if it has not been opened yet. */
    volatile @Nullable Directory directory;

    volatile @Nullable StoreParts parts;
    volatile @Nullable StoreReader reader;

    private volatile boolean hasFailed;

    /** Guarded by this. */
    private @Nullable StoreCloser closer;

    FailedOpen(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.worker = scheduler.standBy("open", this);
    }

    /** Stops the cleanup worker. Must be called once the store has opened successfully. */
    void dismiss() {
        worker.stop();
    }

    /** Releases everything, now or in the background. */
    void clean(Throwable failure) {
        hasFailed = true;
        try {
            scheduler.call("open", release);
        } catch (Throwable t) {
            if (!(t instanceof IOException || t instanceof LogKVException)
                    || OutOfMemory.caused(t)) {
                worker.wake();
                return;
            }
            failure.addSuppressed(t);
        }
        worker.stop();
    }

    @Override
    public long run() {
        if (!hasFailed) {
            return Scheduler.UNTIL_WOKEN;
        }
        try {
            release();
            return Scheduler.DONE;
        } catch (Throwable t) {
            return OutOfMemory.caused(t) ? RETRY_MILLIS : Scheduler.DONE;
        }
    }

    private synchronized boolean release() throws IOException {
        if (parts != null) {
            if (closer == null) {
                closer = new StoreCloser(parts, reader, () -> {});
            }
            closer.close(false);
        } else if (directory != null) {
            directory.close();
        }
        return true;
    }
}
