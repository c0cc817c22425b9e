package dev.logkv.engine.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Futures of callers that wait for a background task to reach a segment number. Thread-safe. */
final class Waiters {

    private record Waiter(long number, CompletableFuture<@Nullable Void> future) {}

    // Guarded by this.
    private final List<Waiter> waiters = new ArrayList<>();
    private @Nullable Throwable abandoned;

    /** Returns a future that completes when the number is reached, or fails. */
    synchronized CompletableFuture<@Nullable Void> await(long number) {
        CompletableFuture<@Nullable Void> future = new CompletableFuture<>();
        if (abandoned == null) {
            waiters.add(new Waiter(number, future));
        } else {
            future.completeExceptionally(abandoned);
        }
        return future;
    }

    /** Completes the futures whose number has been reached. */
    void reached(LongPredicate isReached) {
        take(isReached).forEach(waiter -> waiter.future().complete(null));
    }

    /** Fails all current waiters; later ones are not affected. */
    void fail(Throwable reason) {
        take(_ -> true).forEach(waiter -> waiter.future().completeExceptionally(reason));
    }

    /** Fails all current and future waiters. */
    void abandon(Throwable reason) {
        synchronized (this) {
            abandoned = reason;
        }
        fail(reason);
    }

    private synchronized List<Waiter> take(LongPredicate taken) {
        List<Waiter> left = new ArrayList<>();
        List<Waiter> found = new ArrayList<>();
        for (Waiter waiter : waiters) {
            (taken.test(waiter.number()) ? found : left).add(waiter);
        }
        waiters.clear();
        waiters.addAll(left);
        return found;
    }
}
