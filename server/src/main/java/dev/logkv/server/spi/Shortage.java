package dev.logkv.server.spi;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Helps tasks survive an {@link OutOfMemoryError}, caused by a full heap or by a limit on threads.
 * A failure handler may itself run out of memory, so these methods retry it until memory is
 * available. Callers must create their lambdas before the failure, because that allocates too.
 */
public final class Shortage {
    private static final System.Logger LOG = System.getLogger(Shortage.class.getName());

    /** The time between two attempts, each of which may cost a full garbage collection. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The most causes of an exception that are inspected, because the chain may be cyclic. */
    private static final int CAUSES_MAX = 16;

    /**
     * The size of the test allocation in {@link #awaitMemory}: enough for the JVM to link a few
     * lambdas.
     */
    private static final int PROBE_BYTES = 256 << 10;

    /** Holds the test allocation, so that the JIT compiler cannot optimize it away. */
    @SuppressWarnings("unused")
    private static volatile byte @Nullable [] probe;

    static {
        // Resolve LockSupport now, because that allocates and could fail on a full heap.
        LockSupport.parkNanos(0);
    }

    private Shortage() {}

    /**
     * Returns a task that passes any failure of some work to a handler.
     *
     * @param onFailure the handler, which is retried for as long as it runs out of memory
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

    /**
     * Starts {@linkplain #guard guarded} work. The handler is also called if no thread or memory is
     * available to start the work.
     */
    public static void start(Executor threads, Runnable work, Consumer<Throwable> onFailure) {
        try {
            threads.execute(guard(work, onFailure));
        } catch (OutOfMemoryError e) {
            outlast(onFailure, e);
        }
    }

    /**
     * Wraps a periodic task so that it never throws, because an executor silently cancels a task
     * that throws. Only the first of consecutive failures is logged.
     *
     * @param action a verb phrase for the log message "cannot ..."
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

    /**
     * Returns the {@code OutOfMemoryError} among a failure and its causes, or null. It does not
     * allocate.
     */
    public static @Nullable OutOfMemoryError of(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError shortage) {
                return shortage;
            }
        }
        return null;
    }

    /**
     * Throws the {@code OutOfMemoryError} among a failure and its causes, if there is one. This is
     * for handlers that cannot recover from it.
     */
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
