package dev.logkv.server.lane;

import static dev.logkv.server.measure.Statistics.CommandCounter.FAILED_CALLS;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Scope;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.CommandTrace;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.Tracking;
import dev.logkv.server.rank.Division;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.spi.Postponed.Reason;
import dev.logkv.server.storage.Overlay;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Calls the handlers of one lane, each in a savepoint. If a handler throws, this undoes its writes,
 * its events and its changes to the server's own state. The caller undoes its partial reply.
 *
 * <p>A command that is {@link Postponed} or misses the cache is undone in the same way, and is not
 * counted. If its request may not <i>park</i> (wait for a background read and retry), the command
 * runs again at once, and waits for the disk. A command whose writes exceed one commit is also
 * undone and rerun. It then <i>spills</i>: its writes, and those of any enclosing transaction or
 * script, are committed in parts through the {@link UndoLog}.
 */
final class Savepoints {
    private final Workspace work;
    private final Keyspace keyspace;
    private final SpaceCheck space;
    private final DeferredReads reads;
    private final UndoLog undoLog;
    private final Acl acl;
    private final Tracking tracking;
    private final CommandTimer timer;

    Savepoints(
            Workspace work,
            @Nullable Evictor evictor,
            UndoLog undoLog,
            Acl acl,
            Tracking tracking) {
        this.work = work;
        keyspace = work.keyspace();
        timer = work.timer();
        space = new SpaceCheck(work.backend(), evictor, keyspace);
        reads = new DeferredReads(keyspace, work.outbox().replies(), work.failures());
        this.undoLog = undoLog;
        this.acl = acl;
        this.tracking = tracking;
    }

    /**
     * Runs a handler. Returns null if it has completed. If it was undone and its request must run
     * again, returns why. That is not thrown, because unwinding stack frames is expensive.
     *
     * @throws CommandException if the command has failed; it has been undone
     */
    @Nullable Postponed invoke(Execution execution, Call call) {
        long seed = execution.nextSeed();
        execution.tally().begin(call);
        boolean isRepeatable = call.command().isRepeatable();
        if (!isRepeatable) {
            forbidParking(execution);
        }
        // A handler on the node may call store or cluster code that cannot handle a CacheMiss.
        Postponed undone =
                !isRepeatable && call.command().scope() == Scope.NODE
                        ? attemptInline(execution, call, seed, false)
                        : attempt(execution, call, seed, false);
        if (undone != null && Parking.parksFor(undone.reason()) && !execution.mayPark()) {
            work.statistics().addInlineRead();
            return attemptInline(execution, call, seed, false);
        }
        return undone;
    }

    /** Implements {@link Execution#runNested}. */
    void invokeNested(
            Execution execution,
            Command command,
            byte[][] request,
            ReplyBuffer reply,
            Acl.Origin origin) {
        int from = reply.position();
        if (origin == Acl.Origin.SCRIPT) {
            timer.restart(); // the interpreter's time is not this command's
        }
        Postponed undone = null;
        try {
            if (!execution.isOffloaded() || !mayOffload(execution.session(), command, request)) {
                execution.requireLoop();
                acl.authorize(execution.client(), command, request, origin, execution::record);
            }
            // Spill the transaction's writes before a script starts, because commands inside the
            // script can spill only the script's own writes.
            if (command.has(Flag.RUNS_SCRIPT) && keyspace.overlay().isCrowded()) {
                undone = beginSpill(execution);
            }
            var call = new Call(command, request, execution, keyspace, reply, null);
            undone = undone != null ? undone : invoke(execution, call);
        } catch (CommandException e) {
            if (e.abortsTransaction()) {
                throw e;
            }
            reply.truncate(from);
            reply.error(e.reply());
            execution.record(() -> work.statistics().addError(e.reply()));
        }
        if (undone != null) {
            throw undone;
        }
        if (execution.tally().isFull()) {
            execution.requireLoop();
            forbidParking(execution);
        }
    }

    /**
     * Runs an internal task, such as expiry, in a savepoint. Returns its trace, or null if the task
     * has failed. A failure is logged.
     *
     * @throws CacheMiss after undoing the work
     */
    @Nullable CommandTrace runInternal(Runnable task, long seed) {
        Overlay overlay = keyspace.overlay();
        var trace = new CommandTrace(seed);
        overlay.begin();
        CommandTrace outer = keyspace.switchTo(trace);
        try {
            task.run();
            overlay.release();
            return trace;
        } catch (RuntimeException | Error e) {
            overlay.rollBack();
            if (e instanceof CacheMiss miss) {
                throw miss;
            }
            work.failures().ofCommand(e);
            return null;
        } finally {
            var _ = keyspace.switchTo(outer);
        }
    }

    /** Runs a handler in a savepoint; see {@link #invoke} for the result. */
    private @Nullable Postponed attempt(Execution execution, Call call, long seed, boolean spills) {
        Command command = call.command();
        Overlay overlay = keyspace.overlay();
        boolean marksUses = space.evictor() != null && !execution.session().isNoTouch();
        var trace = new CommandTrace(seed, command.has(Flag.READONLY), marksUses);
        int undoCount = execution.undoCount();
        int from = call.reply().position();
        long writes = overlay.writes();
        long bytes = overlay.bytes();
        long startNanos = timer.nanos();
        boolean maySpill = !spills && command.usesOnlyItsCall();
        overlay.begin();
        CommandTrace outer = keyspace.switchTo(trace);
        try {
            if (spills) {
                overlay.spillTo(undoLog);
            } else if (maySpill) {
                overlay.allowSpill(command.has(Flag.GROWS));
            }
            reads.run(execution, call, seed);
            if (execution.session().tracker() != null) {
                tracking.afterCommand(
                        execution.client(), call, work.backend().isFollower(), work.outbox());
            }
            if (overlay.writes() != writes) {
                space.afterWrites(command, execution.script(), overlay.bytes() - bytes);
                if (command.has(Flag.WRITE)) {
                    execution.markWritten();
                }
                if (!command.has(Flag.READONLY)) {
                    overlay.markClientWrite();
                }
            }
            overlay.release();
        } catch (RuntimeException | Error e) {
            var _ = keyspace.switchTo(outer);
            overlay.rollBack();
            execution.undoTo(undoCount);
            Throwable cause = refuseIfCannotWait(execution, e);
            Postponed undone =
                    switch (cause) {
                        case Postponed postponed -> postponed;
                        case Division.Pending pending -> new Postponed(Reason.RANK_TREE, pending);
                        case CacheMiss miss -> {
                            execution.noteMiss(call, seed);
                            yield new Postponed(Reason.DISK, miss);
                        }
                        default -> {
                            Statistics statistics = work.statistics();
                            execution.record(() -> statistics.add(command, FAILED_CALLS, 1));
                            trace.events().clear();
                            count(execution, call, trace, startNanos);
                            throw work.failures().ofCommand(cause);
                        }
                    };
            call.reply().truncate(from);
            if (!maySpill || undone.reason() != Reason.SPILL) {
                return undone;
            }
            Postponed move = beginSpill(execution);
            return move != null ? move : attemptInline(execution, call, seed, true);
        }
        var _ = keyspace.switchTo(outer);
        count(execution, call, trace, startNanos);
        return null;
    }

    /**
     * Replaces a wait for the cluster's format or for a search index with an error, if the request
     * cannot run again. Returns any other failure as it is.
     */
    private Throwable refuseIfCannotWait(Execution execution, Throwable failure) {
        if (!(failure instanceof Postponed postponed)) {
            return failure;
        }
        Retry retry = execution.request().retry();
        // A transaction or script does not wait, because it may itself have created the index.
        if (postponed.reason() == Reason.INDEX
                && (execution.isNested()
                        || (retry != null && retry.hasAwaitedIndex(postponed.millisMax())))) {
            return Objects.requireNonNull(postponed.getCause());
        }
        if (postponed.reason() != Reason.FORMAT || execution.mayPark()) {
            return failure;
        }
        var _ = work.backend().raiseFormat(postponed.format()); // for the client's next attempt
        return CommandException.abort(
                "ERR the cluster stores its first "
                        + switch (postponed.format()) {
                            case Layout.JSON_VERSION -> "JSON document";
                            case Layout.SEARCH_VERSION -> "search index";
                            default -> "alias, geo field or index with SKIPINITIALSCAN";
                        }
                        + " only while all nodes are upgraded and reachable; nothing was changed. If they are, try again");
    }

    /** Like {@link #attempt}, but a read of data on disk blocks the thread. */
    private @Nullable Postponed attemptInline(
            Execution execution, Call call, long seed, boolean spills) {
        @Nullable Postponed[] undone = {null};
        CacheOnly.suspend(() -> undone[0] = attempt(execution, call, seed, spills));
        return undone[0];
    }

    /**
     * Returns whether a nested command may run on a shard thread. A command that the ACL denies may
     * not, because only the event loop can log the denial.
     */
    private static boolean mayOffload(ClientSession session, Command command, byte[][] request) {
        return (command.usesOnlyItsCall() || command.isShardLocal() || command.has(Flag.STATELESS))
                && session.permits(command, request);
    }

    /**
     * Moves what an enclosing transaction or script has written so far to the store. See {@link
     * Execution#beginSpill} for the result.
     */
    private @Nullable Postponed beginSpill(Execution execution) {
        Postponed move = execution.beginSpill();
        if (move == null && execution.isNested()) {
            CacheOnly.suspend(() -> keyspace.overlay().spill(undoLog));
        }
        return move;
    }

    /** Records a command that has ended, with a reply or an error. */
    private void count(Execution execution, Call call, CommandTrace trace, long startNanos) {
        long endNanos = timer.restart();
        if (execution.isNested()) {
            keyspace.trace().add(trace);
            execution.tally().hold(call, endNanos - startNanos);
        } else {
            execution.setTrace(trace);
        }
    }

    private void forbidParking(Execution execution) {
        execution.forbidParking();
        execution.tally().release();
        // Forbid postponing too: a retry would count the statistics just released a second time.
        if (execution.isNested()) {
            work.outbox().replies().stopPostponing();
        }
    }
}
