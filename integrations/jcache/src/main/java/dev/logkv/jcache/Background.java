package dev.logkv.jcache;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Keeps the failure of a background task from being lost, also while the heap is exhausted. */
final class Background {
    private static final System.Logger LOG = System.getLogger(StoreAddress.LOGGER);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private Background() {}

    /**
     * Returns a task that logs any failure. An executor would drop it, and cancel a periodic task.
     */
    static Runnable logged(String problem, Runnable work) {
        return guarded(work, failure -> LOG.log(System.Logger.Level.WARNING, problem, failure));
    }

    /** Returns a task that calls a handler for any failure, and again while that lacks memory. */
    static Runnable guarded(Runnable work, Consumer<Throwable> onFailure) {
        LockSupport.parkNanos(0); // resolving a class allocates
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
