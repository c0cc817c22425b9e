package dev.logkv.jcache;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Wraps background tasks so that their failures are reported, even if the heap is exhausted. */
final class Background {
    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private Background() {}

    /**
     * Returns a task that runs {@code work} and logs any failure. An executor would silently
     * discard the exception, and never run a periodic task again.
     */
    static Runnable logged(String problem, Runnable work) {
        return guarded(work, failure -> LOG.log(System.Logger.Level.WARNING, problem, failure));
    }

    /**
     * Returns a task that runs {@code work} and passes any failure to {@code onFailure}. The
     * handler is retried for as long as it throws {@link OutOfMemoryError}.
     */
    static Runnable guarded(Runnable work, Consumer<Throwable> onFailure) {
        // Resolve LockSupport now. Resolving allocates, and so could fail once the heap is full.
        LockSupport.parkNanos(0);
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                while (!tell(onFailure, e)) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        };
    }

    private static boolean tell(Consumer<Throwable> handler, Throwable failure) {
        try {
            handler.accept(failure);
            return true;
        } catch (OutOfMemoryError ignored) {
            return false;
        }
    }
}
