package dev.logkv.engine.base.fs;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a series of cleanup steps, continuing after failures. The first failure is kept, and later
 * ones are added to it as suppressed exceptions. Not thread-safe.
 */
public final class Cleanup {

    /** One cleanup step. */
    @FunctionalInterface
    public interface Step {
        void run() throws Exception;
    }

    private @Nullable Throwable failure;

    /** Runs a step while handling a failure, and adds any new exception to it as suppressed. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public static void after(Throwable failure, Step step) {
        try {
            step.run();
        } catch (Throwable t) {
            if (t != failure) {
                failure.addSuppressed(t);
            }
        }
    }

    /** Runs a step and records its failure. */
    public void run(Step step) {
        if (failure != null) {
            after(failure, step);
            return;
        }
        try {
            step.run();
        } catch (Throwable t) {
            failure = t;
        }
    }

    /** Throws the first failure, if there is one. */
    public void finish() throws IOException {
        if (failure != null) {
            throw rethrown(failure);
        }
    }

    /** Throws an unchecked failure, and returns any other as the exception to throw. */
    public static IOException rethrown(Throwable failure) {
        return switch (failure) {
            case IOException e -> e;
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            default -> new IOException(failure);
        };
    }
}
