package dev.logkv.server.control.server;

import dev.logkv.LogKV;
import dev.logkv.server.command.Call;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Failures;
import dev.logkv.server.node.Stores;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Shortage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A blocking operation on all stores of a server, such as an fsync, which runs on a background
 * thread. All requests that arrive during a run are served by one further run. Must be used from
 * the event loop, where its futures also complete.
 */
final class StoreTask {
    private static final Executor THREADS =
            task -> Thread.ofPlatform().daemon().name("logkv-save").start(task);

    private final Stores stores;
    private final Executor loop;
    private final Failures failures;
    private final Consumer<LogKV> operation;
    private final Consumer<@Nullable Throwable> finish = this::finish;
    private List<CompletableFuture<Boolean>> served = List.of();
    private List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private boolean hasFailed;

    StoreTask(Stores stores, Executor loop, Failures failures, Consumer<LogKV> operation) {
        this.stores = stores;
        this.loop = loop;
        this.failures = failures;
        this.operation = operation;
    }

    /**
     * Requests a run that starts after the pending commit, and so covers all earlier writes.
     *
     * @throws CommandException inside a transaction
     */
    CompletableFuture<Boolean> request(Call call) {
        var result = new CompletableFuture<Boolean>();
        Execution.of(call)
                .afterCommit(() -> {
                    waiting.add(result);
                    startNext();
                });
        return result;
    }

    /** Requests a run that covers the writes that have been committed. */
    CompletableFuture<Boolean> request() {
        var result = new CompletableFuture<Boolean>();
        waiting.add(result);
        startNext();
        return result;
    }

    /** Returns the outcome of the last run, as {@code INFO} spells it. */
    String status() {
        return hasFailed ? "err" : "ok";
    }

    private void startNext() {
        if (served.isEmpty() && !waiting.isEmpty()) {
            Runnable work =
                    () -> {
                        run();
                        end(null);
                    };
            Consumer<Throwable> onFailure = this::end;
            var later = new ArrayList<CompletableFuture<Boolean>>();
            served = waiting;
            waiting = later;
            Shortage.start(THREADS, work, onFailure);
        }
    }

    private void end(@Nullable Throwable failure) {
        try {
            loop.execute(() -> Shortage.<@Nullable Throwable>outlast(finish, failure));
        } catch (RejectedExecutionException _) {
            // The server has stopped.
        }
    }

    private void run() {
        for (LogKV store : stores.all()) {
            try {
                operation.accept(store);
            } catch (IllegalStateException closed) {
                // Ignore a store that was closed because its replica has left the node.
                if (stores.all().contains(store)) {
                    throw closed;
                }
            }
        }
    }

    private void finish(@Nullable Throwable failure) {
        hasFailed = failure != null;
        if (failure == null) {
            served.forEach(result -> result.complete(true));
        } else {
            CommandException error = failures.ofCommand(failure);
            served.forEach(result -> result.completeExceptionally(error));
        }
        served = List.of();
        startNext();
    }
}
