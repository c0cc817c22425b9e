package dev.logkv.server.lane;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Continues after a future in a task of the event loop. A stage would swallow its own failure. */
final class Outcome {
    private Outcome() {}

    /** Passes the future's failure, or null, to an action on the loop. */
    static void await(
            CompletableFuture<?> future, Executor loop, Consumer<@Nullable Throwable> action) {
        Runnable task = () -> action.accept(failureOf(future));
        var _ = future.whenComplete((_, _) -> loop.execute(task));
    }

    /** Returns what a completed future has failed with, or null. */
    static @Nullable Throwable failureOf(CompletableFuture<?> future) {
        return switch (future.state()) {
            case FAILED -> future.exceptionNow();
            case CANCELLED -> new CancellationException();
            case SUCCESS, RUNNING -> null;
        };
    }
}
