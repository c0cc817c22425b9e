package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Wait;
import dev.logkv.server.connection.Branch;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.ClientState;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Outbox.Dependence;
import dev.logkv.server.connection.OutputQueue;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request;
import dev.logkv.server.connection.Request.Answer;
import dev.logkv.server.connection.Request.Refusal;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.Failures;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Postponed;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the admitted requests of one lane. For each, it decides what the reply depends on and
 * whether the client waits, and then handles the command's events.
 */
final class Dispatcher {
    private final Workspace work;
    private final Keyspace keyspace;
    private final Outbox outbox;
    private final Savepoints savepoints;
    private final KeyEvents events;
    private final Acl acl;
    private final CommandTimer timer;
    private final Statistics statistics;
    private final SplittableRandom seeds = new SplittableRandom();

    private boolean roundUsedData;

    /** Whether the round has writes other than the deletion of expired keys. */
    private boolean roundHasWrites;

    Dispatcher(Workspace work, Savepoints savepoints, KeyEvents events, Acl acl) {
        this.work = work;
        this.savepoints = savepoints;
        this.events = events;
        this.acl = acl;
        statistics = work.statistics();
        keyspace = work.keyspace();
        outbox = work.outbox();
        timer = work.timer();
    }

    void beginRound() {
        roundHasWrites = false;
        roundUsedData = false;
    }

    /** Returns whether the round has used a leader's data, which only a commit can confirm. */
    boolean roundUsedData() {
        return roundUsedData;
    }

    /** Makes lookups leave expired keys in place whenever the lane must not write. */
    void updateExpiry() {
        keyspace.setKeepsExpired(work.pause().isActive() || work.backend().isFollower());
    }

    void dispatch(Client client, Request request) {
        switch (request) {
            // The shard has split since the request was routed.
            case Run run when run.slot() != Slots.NONE && !run.shard().equals(keyspace.slots()) ->
                    client.input().hold(new Pending(run, null));
            case Run run when run.place() == Retry.Place.THREAD && work.mayOffload(client, run) ->
                    awaitThread(client, run);
            case Run run -> run(client, run, null);
            case Request.Gathered(Gather gather) -> outbox.end(client, gather);
            case Answer answer -> outbox.reply(client, answer.writer());
            case Refusal refusal -> outbox.error(client, refusal.error());
        }
    }

    /** Replies to a blocked command whose timeout has passed. */
    void timeOut(Client client, Run request) {
        outbox.reply(client, ReplyBuffer::nilArray, dependenceOnLeader(request, false));
    }

    /** Runs a blocked command again, whose key is ready. */
    void resume(Client client, Run request, Key readyKey) {
        try {
            acl.authorize(client, request.command(), request.arguments(), Acl.Origin.REQUEST);
        } catch (CommandException e) {
            statistics.add(request.command(), CommandCounter.REJECTED_CALLS, 1);
            outbox.error(client, e.reply());
            return;
        }
        run(client, request, readyKey);
    }

    /**
     * Runs work of the server's own like a command. A failure undoes it and is logged.
     *
     * @return whether it has succeeded
     * @throws CacheMiss after undoing it
     */
    boolean runInternal(Runnable work) {
        if (!savepoints.runInternal(work)) {
            return false;
        }
        outbox.setDependence(Dependence.PENDING_WRITES);
        events.handle(null);
        return true;
    }

    private void run(Client client, Run request, @Nullable Key readyKey) {
        updateExpiry(); // an earlier command of the round may have begun or ended a pause
        Branch branch = client.branch();
        long branchBytes = branch == null ? Long.MAX_VALUE : branch.nextReplyBytesMax();
        OutputQueue queue = work.clients().outputQueue();
        // A command that resumes must run before any other, which could take its element.
        long roomBytes = readyKey == null ? queue.replyBytesMax(client, request) : Long.MAX_VALUE;
        Attempt attempt =
                attempt(client, null, request, readyKey, Math.min(branchBytes, roomBytes));
        if (attempt.execution().movesToThread()) {
            awaitThread(client, attempt.execution().postponed());
        } else if (attempt.isPostponed() && roomBytes < branchBytes) {
            queue.postpone(client, attempt.execution().postponed());
        } else if (attempt.isPostponed()) {
            Objects.requireNonNull(branch).postpone(attempt.execution().postponed());
        } else {
            conclude(attempt);
        }
    }

    /** Leaves a request to the next round's offload. */
    private void awaitThread(Client client, Run request) {
        client.input().hold(new Pending(request, work.lane()));
        keyspace.overlay().markRoundFull();
    }

    /**
     * Runs a request's handler.
     *
     * @param copy on a shard thread, what stands in for the client's session; otherwise null
     * @param replyBytesMax a larger reply postpones the request
     */
    Attempt attempt(
            Client client,
            @Nullable ClientSession copy,
            Run request,
            @Nullable Key readyKey,
            long replyBytesMax) {
        // A command that resumes keeps the time at which its key was found ready.
        long millis = work.roundClock().millis(timer.nanos());
        if (millis > keyspace.now() && readyKey == null) {
            keyspace.setNow(work.backend().advanceRound(millis));
        }
        ReplyBuffer reply = outbox.replies();
        long accesses = keyspace.overlay().accesses();
        long hits = keyspace.hits();
        long misses = keyspace.misses();
        Retry retry = request.retry();
        long seed = retry == null ? seeds.nextLong() : retry.seed();
        // A command that resumes must run before any other, which could take its element.
        boolean mayPark = readyKey == null && Parking.mayPark(request);
        var execution = new Execution(work, savepoints, client, copy, request, seed, mayPark);
        int from = reply.begin(execution.session().isResp3());
        var call =
                new Call(
                        request.command(),
                        request.arguments(),
                        execution,
                        keyspace,
                        reply,
                        readyKey);
        long startNanos = timer.nanos();
        CacheMiss miss = null;
        String error = null;
        boolean isPostponed = false;
        try {
            miss = mayPark ? work.lookups().missOf(request.parsed()) : null;
            if (miss == null) {
                miss = savepoints.invoke(execution, call, replyBytesMax);
            }
        } catch (CommandException e) {
            error = e.reply();
            reply.truncate(from);
            reply.error(error);
        } catch (Postponed _) {
            isPostponed = true;
        }
        long endNanos = miss != null || isPostponed ? timer.restart() : timer.nanos();
        return new Attempt(
                execution,
                from,
                reply.position(),
                error,
                miss,
                isPostponed,
                error == null ? call.requestedWait() : null,
                keyspace.overlay().accesses() != accesses,
                keyspace.hits() - hits,
                keyspace.misses() - misses,
                endNanos - startNanos);
    }

    /** Queues an attempt's reply or begins its wait, and handles the keyspace's events. */
    void conclude(Attempt attempt) {
        Execution execution = attempt.execution();
        if (attempt.miss() != null) {
            work.parking().park(work, execution, attempt.miss(), attempt.nanos());
            return;
        }
        if (attempt.error() != null) {
            statistics.addError(attempt.error());
        }
        Client client = execution.client();
        Run request = execution.request();
        ReplyBuffer reply = outbox.replies();
        int from = attempt.from();
        Wait wait = attempt.awaited();
        boolean wrote = attempt.error() == null && execution.hasWritten();
        roundHasWrites |= wrote;
        statistics.add(Counter.KEYSPACE_HITS, attempt.hits());
        statistics.add(Counter.KEYSPACE_MISSES, attempt.misses());
        Dependence onLeader = dependenceOnLeader(request, wrote);
        if (onLeader != null) {
            client.session().markUsedLeader();
            if (wrote) {
                client.markWritten(work.backend().shard());
            }
        }
        Dependence dependence =
                onLeader == null
                                && (attempt.usedPending()
                                        || (roundHasWrites && !execution.deferred().isEmpty()))
                        ? Dependence.PENDING_WRITES
                        : onLeader;
        // A reply is right even if an expired key is not deleted, but that key's event is not.
        outbox.setDependence(roundHasWrites ? dependence : onLeader);
        CompletableFuture<Consumer<ReplyBuffer>> later = execution.laterReply();
        Gather gather = request.gather();
        if (later != null) {
            reply.truncate(from);
            awaitResult(client, request, later);
        } else if (wait != null) {
            reply.truncate(from);
            block(client, request, wait);
        } else if (gather != null) {
            outbox.endPart(client, gather, from, execution.deferred());
            client.input().hold(new Pending(request.withoutRetry(), null));
        } else if (!execution.deferred().isEmpty()) {
            outbox.endLarge(client, from, execution.deferred());
        } else {
            outbox.end(client, request.command(), from, attempt.to());
            if (wrote) {
                execution.trackReceipt();
            }
        }
        outbox.setDependence(dependence);
        events.handle(client);
    }

    /** In a cluster, every reply from a leader's data needs a commit, even an error or a null. */
    private @Nullable Dependence dependenceOnLeader(Run request, boolean wrote) {
        if (request.slot() == Slots.NONE || work.backend().isFollower()) {
            return null;
        }
        roundUsedData = true;
        return new Dependence(request.slot(), wrote);
    }

    private void block(Client client, Run request, Wait wait) {
        work.blocked().block(client, request.with(wait.request()).withoutRetry(), wait);
        if (wait.request() != request.arguments()) {
            // Its arguments were resolved from data that may never be committed.
            ClientState begun = client.state();
            outbox.afterCommit(
                    error -> {
                        if (error != null && begun.equals(client.state())) {
                            client.interrupt(error);
                        }
                    });
        }
    }

    /** No lane owns the client meanwhile, so the reply leaves through whichever has it then. */
    private void awaitResult(
            Client client, Run request, CompletableFuture<Consumer<ReplyBuffer>> later) {
        long bytes = RequestParser.heapBytes(request.arguments());
        client.beginWait(new Waiting(Reason.RESULT, bytes, () -> {}));
        Outcome.await(
                later,
                work.loop(),
                failure -> client.submit(target -> endWait(client, target, later, failure)));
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
