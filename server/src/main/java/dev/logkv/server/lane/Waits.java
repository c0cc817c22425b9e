package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.command.Wait;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.connection.Retry.Place;
import dev.logkv.server.connection.TurnBounds;
import dev.logkv.server.node.Failures;
import dev.logkv.server.rank.Division;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Postponed;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Begins the wait of a request whose attempt has ended without a reply. */
record Waits(Workspace work) {

    /**
     * Keeps a request that runs again, with the same random seed. Either the request moves between
     * the event loop and a shard thread, which keeps its turn, or it begins the next turn, or its
     * client waits. Then the {@link Reason} says whether it keeps its turn, and the request is
     * routed again afterwards.
     */
    void postpone(Attempt attempt, Postponed why) {
        Execution execution = attempt.execution();
        Client client = execution.client();
        Run request = execution.request();
        Retry retry = Objects.requireNonNullElse(request.retry(), new Retry(execution.seed()));
        Run next = request.with(retry);
        client.input().hold(new Pending(next, null));
        Parking parking = work.parking();
        switch (why.reason()) {
            case DISK -> parking.awaitDisk(work, attempt, retry, (CacheMiss) why.getCause());
            case RANK_TREE ->
                    parking.awaitRankTree(
                            work,
                            attempt,
                            retry,
                            (Division.Pending) Objects.requireNonNull(why.getCause()));
            case LARGE_COMMAND -> parking.awaitWriter((EarlierState) work.backend(), client);
            case FORMAT -> awaitFormat(client, retry, why.format());
            case INDEX -> awaitIndex(client, retry);
            case LATE_REPLY, REPLY_MEMORY -> limitReplies(client, next, why.reason());
            case FANOUT -> {
                work.lane().interruptTurn(client);
                Objects.requireNonNull(client.branch()).awaitRoom();
            }
            case SPILL -> move(client, next, Place.LOOP_IF_SMALL);
            case THREAD -> move(client, next, Place.THREAD);
            case LOOP -> move(client, next, Place.LOOP);
        }
    }

    /**
     * Handles a reply that is too large for now. Other clients must not run between a short
     * pipeline's reads and its writes, which could then delete what it has not read. Such a turn
     * first gets more memory, and then loses its writes.
     */
    private void limitReplies(Client client, Run request, Postponed.Reason reason) {
        TurnBounds turn = client.input().turn();
        // A pipeline over several shards is never contiguous, and MULTI cannot replace it.
        if (client.isMidTurn()
                && client.branch() == null
                && turn.hasReliedOnReads()
                && work.lookups().turnMayWrite(client)) {
            if (turn.extend()) {
                client.input().hold(new Pending(request, work.lane()));
                return;
            }
            turn.refuseWrites();
        }
        work.lane().interruptTurn(client);
        if (reason == Postponed.Reason.REPLY_MEMORY) {
            work.clients().outputQueue().await(client);
        }
    }

    /** Makes a client wait for a change of its keys. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    void block(Client client, Run request, Wait wait) {
        work.blocked().block(client, request.with(wait.request()).withoutRetry(), wait);
        if (wait.request() != request.arguments()) {
            // The handler has replaced the arguments with which the command will resume. The new
            // arguments may be based on uncommitted data, so end the wait with an error if the
            // commit fails.
            ClientState begun = client.state();
            work.outbox()
                    .afterCommit(error -> {
                        if (error != null && begun.equals(client.state())) {
                            client.interrupt(error);
                        }
                    });
        }
    }

    /** Runs a request again once its writes so far have been committed. Other clients run first. */
    void continueAfterCommit(Client client, Run request) {
        work.lane().interruptTurn(client);
        client.beginWait(
                new Waiting(Reason.RESULT, RequestParser.heapBytes(request.arguments()), () -> {}));
        ClientState begun = client.state();
        work.outbox()
                .afterCommit(error -> {
                    if (!begun.equals(client.state())) {
                        return; // the client has gone
                    }
                    if (error == null) {
                        client.input().hold(new Pending(request.withoutRetry(), null));
                        client.resume();
                    } else {
                        client.submit(target -> {
                            client.endWait();
                            target.error(client, error);
                            client.wake();
                        });
                    }
                });
    }

    /**
     * Makes a client wait for an asynchronous result. No lane owns a waiting client, so the reply
     * is sent by the lane that has the client when the result arrives.
     */
    void awaitResult(Client client, Run request, CompletableFuture<Consumer<ReplyBuffer>> later) {
        long bytes = RequestParser.heapBytes(request.arguments());
        client.beginWait(new Waiting(Reason.RESULT, bytes, () -> {}));
        Futures.await(
                later,
                work.loop(),
                failure -> client.submit(target -> endWait(client, target, later, failure)));
    }

    /**
     * Makes a client wait while the cluster raises its format. After a refusal, the retry fails.
     */
    private void awaitFormat(Client client, Retry retry, int format) {
        retry.park(0);
        work.lane().interruptTurn(client);
        client.beginWait(new Waiting(Reason.RESULT, 0, () -> {}));
        Futures.await(
                work.backend().raiseFormat(format),
                work.loop(),
                failure -> {
                    if (failure != null) {
                        retry.giveUp();
                    }
                    client.resume();
                });
    }

    /** Makes a client try again shortly. Polling also works on a follower, which gets no events. */
    private void awaitIndex(Client client, Retry retry) {
        retry.awaitIndex();
        work.lane().interruptTurn(client);
        var timer =
                work.loop()
                        .schedule(client::resume, Retry.INDEX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        client.beginWait(new Waiting(Reason.RESULT, 0, () -> timer.cancel(false)));
    }

    private void move(Client client, Run request, Place place) {
        Objects.requireNonNull(request.retry()).moveTo(place);
        client.input().hold(new Pending(request, work.lane()));
        if (place == Place.THREAD) {
            work.keyspace().overlay().markRoundFull(); // the next round begins with its offload
        }
    }

    private static void endWait(
            Client client,
            Outbox target,
            CompletableFuture<Consumer<ReplyBuffer>> later,
            @Nullable Throwable failure) {
        client.endWait();
        if (failure == null) {
            target.reply(client, later.join());
        } else {
            target.error(
                    client,
                    Text.utf8(
                            failure instanceof OutOfMemoryError
                                    ? Failures.reply(failure)
                                    : "ERR " + failure.getMessage()));
        }
        client.wake();
    }
}
