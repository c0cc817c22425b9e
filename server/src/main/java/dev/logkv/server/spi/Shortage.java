package dev.logkv.server.spi;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets tasks outlive an exhausted heap or a limit on threads, both of which are an {@link
 * OutOfMemoryError}. A handler that allocates fails like the work that it reports on, so these
 * methods repeat it until memory has returned. The lambdas must exist before the failure.
 */
public final class Shortage {
    private static final System.Logger LOG = System.getLogger(Shortage.class.getName());

    /** The time between two attempts, each of which may cost a full collection. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A chain of causes may be cyclic. */
    private static final int CAUSES_MAX = 16;

    /** Enough to link a few lambdas. */
    private static final int PROBE_BYTES = 256 << 10;

    /** Keeps the compiler from removing the probe. */
    @SuppressWarnings("unused")
    private static volatile byte @Nullable [] probe;

    static {
        LockSupport.parkNanos(0); // resolving a class allocates
    }

    private Shortage() {}

    /**
     * Returns a task that passes any failure of some work to a handler.
     *
     * @param onFailure is called again for as long as it runs out of memory
     */
    public static Runnable guard(Runnable work, Consumer<Throwable> onFailure) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                awaitMemory();
                outlast(onFailure, e);
            }
        };
    }

    /** Starts {@linkplain #guard guarded} work. The handler also learns that it cannot start. */
    public static void start(Executor threads, Runnable work, Consumer<Throwable> onFailure) {
        try {
            threads.execute(guard(work, onFailure));
        } catch (OutOfMemoryError e) {
            outlast(onFailure, e);
        }
    }

    /**
     * Returns a periodic task that never throws, for which an executor would silently cancel it. Of
     * several failures in a row, the first is logged.
     *
     * @param action completes "cannot"
     */
    public static Runnable periodic(String action, Runnable work) {
        boolean[] isFailing = {false};
        return guard(
                () -> {
                    work.run();
                    isFailing[0] = false;
                },
                failure -> {
                    if (!isFailing[0]) {
                        LOG.log(
                                System.Logger.Level.WARNING,
                                "cannot " + action + ", and will try again: " + failure,
                                failure);
                        isFailing[0] = true;
                    }
                });
    }

    /** Calls a step until it does not run out of memory. Repeating it must be harmless. */
    public static <T extends @Nullable Object> void outlast(Consumer<T> step, T argument) {
        while (true) {
            try {
                step.accept(argument);
                return;
            } catch (RuntimeException | Error e) {
                if (of(e) == null) {
                    throw e;
                }
                pause();
                awaitMemory();
            }
        }
    }

    /**
     * Waits until the heap has some room. Code that runs for the first time needs that: a lambda or
     * a class that fails to link stays broken until the JVM restarts.
     */
    public static void awaitMemory() {
        while (true) {
            try {
                probe = new byte[PROBE_BYTES];
                probe = null;
                return;
            } catch (OutOfMemoryError _) {
                pause();
            }
        }
    }

    /** Waits before another attempt, without allocating. */
    public static void pause() {
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    /** Returns the shortage that is or has caused a failure, or null. It does not allocate. */
    public static @Nullable OutOfMemoryError of(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError shortage) {
                return shortage;
            }
        }
        return null;
    }

    /** Throws the shortage {@linkplain #of of} a failure, for a handler that cannot mend one. */
    public static void rethrow(Throwable failure) {
        OutOfMemoryError shortage = of(failure);
        if (shortage != null) {
            throw shortage;
        }
    }

    /** Returns whether a failure means that no thread could be started. */
    public static boolean isOfThreads(Throwable failure) {
        OutOfMemoryError shortage = of(failure);
        return shortage != null && String.valueOf(shortage.getMessage()).contains("native thread");
    }
}
