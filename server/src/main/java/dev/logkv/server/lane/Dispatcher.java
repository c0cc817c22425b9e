package dev.logkv.server.lane;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Wait;
import dev.logkv.server.connection.AwaitedData;
import dev.logkv.server.connection.Branch;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Outbox.Dependence;
import dev.logkv.server.connection.OutputQueue;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.ReplyLimit;
import dev.logkv.server.connection.Request;
import dev.logkv.server.connection.Request.Answer;
import dev.logkv.server.connection.Request.Refusal;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.CommandTrace;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.lane.Outcome.Again;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.node.Acl;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import java.util.SplittableRandom;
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
    private final Waits waits;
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
        waits = new Waits(work);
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

    /** Runs a request, and returns false if it must run again. */
    boolean dispatch(Client client, Request request) {
        switch (request) {
            case Run run when run.slot() != Slots.NONE && !run.shard().equals(keyspace.slots()) -> {
                // The shard has split since the request was routed, so route it again.
                client.input().hold(new Pending(run, null));
                return false;
            }
            case Run run
                    when client.output().isClosing()
                            && run.command().has(Flag.READONLY)
                            && run.gather() == null -> {
                // The turn of a closed connection finishes without a bound, so skip its reads.
            }
            case Run run -> {
                return run(client, run, null);
            }
            case Request.Gathered(Gather gather) -> outbox.end(client, gather);
            case Answer answer -> outbox.reply(client, answer.writer());
            case Refusal refusal -> outbox.error(client, refusal.error());
        }
        return true;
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

    private boolean run(Client client, Run request, @Nullable Key readyKey) {
        // An earlier command of the round may have begun or ended a CLIENT PAUSE.
        updateExpiry();
        Branch branch = client.branch();
        long branchBytes = branch == null ? Long.MAX_VALUE : branch.nextReplyBytesMax();
        OutputQueue queue = work.clients().outputQueue();
        // Do not postpone a blocked command that has just been woken (readyKey is set). While it
        // waited for reply memory, another command could take the element that woke it.
        ReplyLimit limit = readyKey == null ? queue.admit(client, request) : ReplyLimit.NONE;
        Reason reason = limit.isLate() ? Reason.LATE_REPLY : Reason.REPLY_MEMORY;
        return conclude(
                attempt(
                        client,
                        null,
                        request,
                        readyKey,
                        Math.min(branchBytes, limit.bytes()),
                        branchBytes == Long.MAX_VALUE ? reason : Reason.FANOUT));
    }

    /**
     * Runs a request's handler.
     *
     * @param copy a copy of the client's session when running on a shard thread; otherwise null
     * @param readyKey the key that has woken a blocked command, or null
     * @param replyBytesMax the reply size above which the request is undone and postponed
     * @param limit the reason for that size
     */
    Attempt attempt(
            Client client,
            @Nullable ClientSession copy,
            Run request,
            @Nullable Key readyKey,
            long replyBytesMax,
            Reason limit) {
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
        Outcome outcome = Outcome.REPLIED;
        String error = null;
        reply.postponeAbove(replyBytesMax, limit);
        try {
            Postponed undone = replyBytesMax <= 0 ? new Postponed(limit) : foresee(execution);
            undone = undone != null ? undone : savepoints.invoke(execution, call);
            outcome = undone != null ? new Again(undone) : execution.outcomeOf(call);
        } catch (CommandException e) {
            error = e.reply();
        } finally {
            reply.stopPostponing();
        }
        if (error != null) {
            reply.truncate(from);
            reply.error(error);
        }
        long nanos = (outcome instanceof Again ? timer.restart() : timer.nanos()) - startNanos;
        boolean usedPending = keyspace.overlay().accesses() != accesses;
        return new Attempt(call, outcome, from, reply.position(), error, usedPending, nanos);
    }

    /**
     * Queues an attempt's reply or begins its wait, and handles its key events. Returns false if
     * the request must run again.
     */
    boolean conclude(Attempt attempt) {
        Client client = attempt.execution().client();
        Run request = attempt.execution().request();
        Dependence dependence = attempt.runsAgain() ? null : record(attempt);
        switch (attempt.outcome()) {
            case Outcome.Replied _ -> queueReply(attempt);
            case Outcome.Blocked(Wait wait) -> {
                outbox.replies().truncate(attempt.from());
                waits.block(client, request, wait);
            }
            case Outcome.Unfinished _ -> {
                outbox.replies().truncate(attempt.from());
                waits.continueAfterCommit(client, request);
            }
            case Outcome.Later(var result) -> waits.awaitResult(client, request, result);
            case Again(Postponed why) -> {
                waits.postpone(attempt, why);
                return false;
            }
        }
        outbox.setDependence(dependence);
        events.handle(attempt.events(), client);
        return true;
    }

    /**
     * Returns why a request must wait, if that is known before its handler runs; otherwise null.
     */
    private @Nullable Postponed foresee(Execution execution) {
        Run request = execution.request();
        if (request.place() == Retry.Place.THREAD && execution.mayOffload()) {
            return new Postponed(Reason.THREAD);
        }
        AwaitedData awaited = request.parsed().awaited();
        return awaited != null && execution.mayPark() ? awaited.obstacle(keyspace) : null;
    }

    /**
     * Counts an attempt that is final, and sets how its reply depends on the commit. Returns how
     * its events do.
     */
    private @Nullable Dependence record(Attempt attempt) {
        Execution execution = attempt.execution();
        execution.tally().conclude(attempt.call(), attempt.nanos());
        if (attempt.error() != null) {
            statistics.addError(attempt.error());
        }
        boolean wrote = attempt.wrote();
        roundHasWrites |= wrote;
        Command command = execution.request().command();
        if (command.has(Flag.READONLY)
                || (command.mayWrite() && !command.has(Flag.FAST) && !wrote) // such as SORT
                || execution.trace().hits() + execution.trace().misses() > 0) {
            execution.client().input().turn().noteRead();
        }
        statistics.add(Counter.KEYSPACE_HITS, execution.trace().hits());
        statistics.add(Counter.KEYSPACE_MISSES, execution.trace().misses());
        Dependence onLeader = dependenceOnLeader(execution.request(), wrote);
        if (onLeader != null) {
            execution.client().session().markUsedLeader();
            if (wrote) {
                execution.client().markWritten(work.backend().shard());
            }
        }
        Dependence dependence =
                onLeader == null
                                && (attempt.usedPending()
                                        || (roundHasWrites && !execution.deferred().isEmpty()))
                        ? Dependence.PENDING_WRITES
                        : onLeader;
        // If the round's only writes are deletions of expired keys, the reply is valid without
        // those writes, and depends only on the leadership check. The expiry events do need them.
        outbox.setDependence(roundHasWrites ? dependence : onLeader);
        return dependence;
    }

    private void queueReply(Attempt attempt) {
        Execution execution = attempt.execution();
        Client client = execution.client();
        Run request = execution.request();
        Gather gather = request.gather();
        if (gather != null) {
            outbox.endPart(client, gather, attempt.from(), execution.deferred());
            client.input().hold(new Pending(request.withoutRetry(), null));
        } else if (!execution.deferred().isEmpty()) {
            outbox.endLarge(client, attempt.from(), execution.deferred());
        } else {
            outbox.end(client, request.command(), attempt.from(), attempt.to());
            if (attempt.wrote()) {
                execution.trackReceipt();
            }
        }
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
}
