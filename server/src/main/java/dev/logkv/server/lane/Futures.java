package dev.logkv.server.lane;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a future's continuation as a plain task of the event loop. A dependent {@code
 * CompletableFuture} stage would silently swallow the continuation's exceptions.
 */
final class Futures {
    private Futures() {}

    /** Passes the future's failure, or null, to an action on the loop. */
    static void await(
            CompletableFuture<?> future, Executor loop, Consumer<@Nullable Throwable> action) {
        Runnable task = () -> action.accept(failureOf(future));
        var _ = future.whenComplete((_, _) -> loop.execute(task));
    }

    /** Returns the exception of a completed future, or null if the future has succeeded. */
    static @Nullable Throwable failureOf(CompletableFuture<?> future) {
        return switch (future.state()) {
            case FAILED -> future.exceptionNow();
            case CANCELLED -> new CancellationException();
            case SUCCESS, RUNNING -> null;
        };
    }
}
