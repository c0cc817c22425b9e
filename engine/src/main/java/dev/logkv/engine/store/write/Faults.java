package dev.logkv.engine.store.write;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.task.Scheduler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Rethrows the failure of a background task on the thread that waits for its result. */
public final class Faults {

    private Faults() {}

    /** Waits for a future and returns its result, or throws its failure. */
    public static <T extends @Nullable Object> T await(
            Scheduler scheduler, CompletableFuture<T> future) {
        try {
            return scheduler.await(future);
        } catch (CompletionException e) {
            throw rethrow(e.getCause());
        }
    }

    /**
     * Rethrows an unchecked failure unchanged. Wraps an {@link IOException} in {@link
     * LogKVException.Io}, and anything else in {@link IllegalStateException}.
     */
    public static RuntimeException rethrow(@Nullable Throwable failure) {
        switch (failure) {
            case Error e -> throw e;
            case RuntimeException e -> throw e;
            case IOException e -> throw new LogKVException.Io(e.toString(), e);
            case null, default -> throw new IllegalStateException(failure);
        }
    }
}
