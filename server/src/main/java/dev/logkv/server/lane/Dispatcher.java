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
import dev.logkv.server.keyspace.CommandTrace;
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
 * Runs the requests of one {@link Lane}, after they have been checked and routed. For each request,
 * it calls the handler, queues the reply or makes the client wait, and handles the key events. It
 * also records whether the reply must become an error if the commit of the {@link Round} fails.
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

    /**
     * Returns whether the round has used a Raft leader's data. The commit must then confirm that
     * this node was still the leader.
     */
    boolean roundUsedData() {
        return roundUsedData;
    }

    /** Makes lookups leave expired keys in place whenever the lane must not write. */
    void updateExpiry() {
        keyspace.setKeepsExpired(work.pause().isActive() || work.backend().isFollower());
    }

    void dispatch(Client client, Request request) {
        switch (request) {
            // The shard has split since the request was routed, so route it again.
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

    /** Runs a blocked command again, because a key that it waits for is ready. */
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
     * Runs an internal task, such as expiry, in a savepoint like a command. If the task fails, it
     * is rolled back and the failure is logged.
     *
     * @return whether the task has succeeded
     * @throws CacheMiss if the task needs data from disk; it has then been rolled back
     */
    boolean runInternal(Runnable work) {
        CommandTrace trace = savepoints.runInternal(work, seeds.nextLong());
        if (trace == null) {
            return false;
        }
        outbox.setDependence(Dependence.PENDING_WRITES);
        events.handle(trace.events(), null);
        return true;
    }

    private void run(Client client, Run request, @Nullable Key readyKey) {
        // An earlier command of the round may have begun or ended a CLIENT PAUSE.
        updateExpiry();
        Branch branch = client.branch();
        long branchBytes = branch == null ? Long.MAX_VALUE : branch.nextReplyBytesMax();
        OutputQueue queue = work.clients().outputQueue();
        // Do not postpone a blocked command that has just been woken (readyKey is set). While it
        // waited for reply memory, another command could take the element that woke it.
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

    /**
     * Ends the round, and keeps the request for a shard thread in the next round; see {@link
     * Offload}.
     */
    private void awaitThread(Client client, Run request) {
        client.input().hold(new Pending(request, work.lane()));
        keyspace.overlay().markRoundFull();
    }

    /**
     * Runs a request's handler.
     *
     * @param copy a copy of the client's session when running on a shard thread; otherwise null
     * @param readyKey the key that has woken a blocked command, or null
     * @param replyBytesMax the reply size above which the request is undone and postponed
     */
    Attempt attempt(
            Client client,
            @Nullable ClientSession copy,
            Run request,
            @Nullable Key readyKey,
            long replyBytesMax) {
        // Advance the time, except for a blocked command that resumes: it keeps the time at which
        // its key was found ready.
        long millis = work.roundClock().millis(timer.nanos());
        if (millis > keyspace.now() && readyKey == null) {
            keyspace.setNow(work.backend().advanceRound(millis));
        }
        ReplyBuffer reply = outbox.replies();
        long accesses = keyspace.overlay().accesses();

        Retry retry = request.retry();
        long seed = retry == null ? seeds.nextLong() : retry.seed();
        // Do not park a blocked command that has just been woken (readyKey is set). While it waited
        // for the disk, another command could take the element that woke it.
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
        statistics.add(Counter.KEYSPACE_HITS, execution.trace().hits());
        statistics.add(Counter.KEYSPACE_MISSES, execution.trace().misses());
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
        // If the round's only writes are deletions of expired keys, the reply is valid without
        // those writes, and depends only on the leadership check. The expiry events do need the
        // writes, so the dependence is set again for them below.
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
        events.handle(execution.trace().events(), client);
    }

    /**
     * Returns a reply's dependence on the leader's commit, or null if the request has no slot or
     * runs on a follower. Even an error or a nil reply is valid only if the commit confirms the
     * leadership.
     */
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
            // The handler has replaced the arguments with which the command will resume. The new
            // arguments may be based on uncommitted data, so end the wait with an error if the
            // commit fails.
            ClientState begun = client.state();
            outbox.afterCommit(
                    error -> {
                        if (error != null && begun.equals(client.state())) {
                            client.interrupt(error);
                        }
                    });
        }
    }

    /**
     * Makes a client wait for an asynchronous result. No lane owns a waiting client, so the reply
     * is sent by the lane that has the client when the result arrives.
     */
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
