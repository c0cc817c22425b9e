package dev.logkv.server.control;

import dev.logkv.LogKV;
import dev.logkv.server.command.Call;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Failures;
import dev.logkv.server.node.Stores;
import dev.logkv.server.resp.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A blocking operation on all stores of a server, such as an fsync, which runs beside the event
 * loop. Requests that arrive during one run share the next. Confined to the event loop, on which
 * its results complete.
 */
final class StoreTask {
    private final Stores stores;
    private final Executor loop;
    private final Failures failures;
    private final Consumer<LogKV> operation;
    private List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private boolean isRunning;
    private boolean hasFailed;

    StoreTask(Stores stores, Executor loop, Failures failures, Consumer<LogKV> operation) {
        this.stores = stores;
        this.loop = loop;
        this.failures = failures;
        this.operation = operation;
    }

    /**
     * Requests a run after the round's commit, so that it covers the writes before a command.
     *
     * @throws CommandException inside a transaction
     */
    CompletableFuture<Boolean> request(Call call) {
        var result = new CompletableFuture<Boolean>();
        Execution.of(call)
                .afterCommit(
                        () -> {
                            waiting.add(result);
                            startNext();
                        });
        return result;
    }

    /** Returns the outcome of the last run, as {@code INFO} spells it. */
    String status() {
        return hasFailed ? "err" : "ok";
    }

    private void startNext() {
        if (!isRunning && !waiting.isEmpty()) {
            List<CompletableFuture<Boolean>> served = waiting;
            waiting = new ArrayList<>();
            isRunning = true;
            var _ =
                    CompletableFuture.runAsync(
                                    this::run, Thread.ofVirtual().name("logkv-save")::start)
                            .whenCompleteAsync((_, failure) -> finish(served, failure), loop);
        }
    }

    private void run() {
        for (LogKV store : stores.all()) {
            try {
                operation.accept(store);
            } catch (IllegalStateException closed) {
                // A replica may leave the node at any time.
                if (stores.all().contains(store)) {
                    throw closed;
                }
            }
        }
    }

    private void finish(List<CompletableFuture<Boolean>> served, @Nullable Throwable failure) {
        isRunning = false;
        hasFailed = failure != null;
        if (failure == null) {
            served.forEach(result -> result.complete(true));
        } else {
            CommandException error = failures.ofCommand(Failures.unwrap(failure));
            served.forEach(result -> result.completeExceptionally(error));
        }
        startNext();
    }
}
