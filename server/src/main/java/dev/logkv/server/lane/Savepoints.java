package dev.logkv.server.lane;

import dev.logkv.CacheMiss;
import dev.logkv.CacheOnly;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Scope;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.Tracking;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.spi.Postponed;
import dev.logkv.server.storage.Overlay;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Calls the handlers of one lane, each in a savepoint. If a handler throws, this undoes its writes,
 * its events and its changes to the server's own state. The caller undoes its partial reply.
 *
 * <p>A command that misses the cache is undone in the same way, and is not counted. If its request
 * may park, the miss is passed on. Otherwise the command runs again at once, and waits for the
 * disk. So does one that writes more than a commit takes; it then spills to the {@link UndoLog},
 * and so does the transaction or script that it is part of.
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
    private final Tally tally;
    private final Executor recorder = this::record;

    Savepoints(
            Workspace work,
            @Nullable Evictor evictor,
            UndoLog undoLog,
            Acl acl,
            Tracking tracking,
            Tally tally) {
        this.work = work;
        keyspace = work.keyspace();
        timer = work.timer();
        space = new SpaceCheck(work.backend(), evictor, keyspace);
        reads = new DeferredReads(keyspace, work.outbox().replies(), work.failures());
        this.undoLog = undoLog;
        this.acl = acl;
        this.tracking = tracking;
        this.tally = tally;
    }

    /**
     * Runs a handler. Returns null, or the miss for which it was undone and its request must park.
     *
     * @throws CommandException for any failure, which has been undone
     * @throws Postponed after undoing it
     */
    @Nullable CacheMiss invoke(Execution execution, Call call) {
        long seed = execution.nextSeed();
        tally.begin(call);
        if (!call.command().isRepeatable()) {
            forbidParking(execution);
            if (call.command().scope() == Scope.NODE) {
                // It may call into a store or the cluster, where nothing expects a miss.
                CacheOnly.suspend(() -> attempt(execution, call, seed, false));
                return null;
            }
        }
        CacheMiss miss = attempt(execution, call, seed, false);
        if (miss == null) {
            return null;
        }
        if (execution.mayPark()) {
            execution.noteMiss(call, seed);
            tally.discard();
            return miss;
        }
        work.parking().readInline(() -> attempt(execution, call, seed, false));
        return null;
    }

    /** The same for a request that is postponed if its reply exceeds a size. */
    @Nullable CacheMiss invoke(Execution execution, Call call, long replyBytesMax) {
        call.reply().postponeAbove(replyBytesMax);
        try {
            return invoke(execution, call);
        } catch (Postponed e) {
            tally.discard();
            throw e;
        } finally {
            call.reply().postponeAbove(Long.MAX_VALUE);
        }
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
        CacheMiss miss = null;
        try {
            if (!execution.isOffloaded() || !mayOffload(execution.session(), command, request)) {
                execution.requireLoop();
                acl.authorize(execution.client(), command, request, origin, recorder);
            }
            // A script's commands can spill only that script's writes.
            if (command.has(Flag.RUNS_SCRIPT)
                    && keyspace.overlay().isCrowded()
                    && keyspace.mayRaiseLayout()) {
                spillEnclosing(execution);
            }
            miss = invoke(execution, new Call(command, request, execution, keyspace, reply, null));
        } catch (CommandException e) {
            if (e.abortsTransaction()) {
                throw e;
            }
            reply.truncate(from);
            reply.error(e.reply());
            tally.hold(() -> work.statistics().addError(e.reply()));
        }
        if (miss != null) {
            throw miss;
        }
        if (tally.isFull()) {
            execution.requireLoop();
            forbidParking(execution);
        }
    }

    /** Implements {@link Execution#record}. */
    void record(Runnable record) {
        tally.hold(record);
    }

    /**
     * Runs work that is no command, and returns whether it has succeeded. A failure is logged.
     *
     * @throws CacheMiss after undoing the work
     */
    boolean runInternal(Runnable task) {
        Overlay overlay = keyspace.overlay();
        keyspace.markUses(false);
        overlay.begin();
        try {
            task.run();
            overlay.release();
            return true;
        } catch (RuntimeException | Error e) {
            overlay.rollBack();
            keyspace.events().clear();
            if (e instanceof CacheMiss miss) {
                throw miss;
            }
            work.failures().ofCommand(e);
            return false;
        }
    }

    /** The miss is returned, because each frame that an exception passes is expensive. */
    private @Nullable CacheMiss attempt(Execution execution, Call call, long seed, boolean spills) {
        Command command = call.command();
        Overlay overlay = keyspace.overlay();
        List<KeyEvent> events = keyspace.events();
        int eventCount = events.size();
        int undoCount = execution.undoCount();
        int from = call.reply().position();
        long hits = keyspace.hits();
        long misses = keyspace.misses();
        long writes = overlay.writes();
        long bytes = overlay.bytes();
        long startNanos = timer.nanos();
        overlay.begin();
        try {
            if (spills) {
                overlay.spillTo(undoLog);
            } else if (command.has(Flag.GROWS) && maySpill(command)) {
                overlay.overflowEarly();
            }
            keyspace.seedRandom(seed);
            keyspace.countLookups(command.has(Flag.READONLY));
            keyspace.markUses(space.evictor() != null && !execution.session().isNoTouch());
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
            }
            overlay.release();
        } catch (RuntimeException | Error e) {
            keyspace.countLookups(false);
            overlay.rollBack();
            events.subList(eventCount, events.size()).clear();
            execution.undoTo(undoCount);
            boolean mustSpill = !spills && overlay.budget().hasOverflowed() && maySpill(command);
            if (e instanceof CacheMiss || e instanceof Postponed || mustSpill) {
                call.reply().truncate(from);
                keyspace.resetLookups(hits, misses);
                if (e instanceof CacheMiss miss) {
                    return miss;
                }
                if (!mustSpill) {
                    throw new Postponed();
                }
                execution.beginSpill();
                if (execution.isNested()) {
                    spillEnclosing(execution);
                }
                CacheOnly.suspend(() -> attempt(execution, call, seed, true));
                return null;
            }
            tally.hold(() -> work.statistics().add(command, CommandCounter.FAILED_CALLS, 1));
            count(execution, call, startNanos);
            throw work.failures().ofCommand(e);
        }
        keyspace.countLookups(false);
        count(execution, call, startNanos);
        return null;
    }

    /** A denial must be logged, which only the event loop can do. */
    private static boolean mayOffload(ClientSession session, Command command, byte[][] request) {
        return (command.usesOnlyItsCall() || command.isShardLocal() || command.has(Flag.STATELESS))
                && session.permits(command, request);
    }

    private boolean maySpill(Command command) {
        return keyspace.mayRaiseLayout() && command.usesOnlyItsCall();
    }

    /** Moves what the running transaction or script has written so far to the store. */
    private void spillEnclosing(Execution execution) {
        execution.beginSpill();
        CacheOnly.suspend(() -> keyspace.overlay().spill(undoLog));
    }

    private void count(Execution execution, Call call, long startNanos) {
        long elapsedNanos = timer.restart() - startNanos;
        if (execution.isNested()) {
            tally.hold(call, elapsedNanos);
        } else {
            tally.record(call, elapsedNanos);
        }
    }

    private void forbidParking(Execution execution) {
        execution.forbidParking();
        tally.release();
        if (execution.isNested()) { // its records are out, so it cannot be postponed either
            work.outbox().replies().postponeAbove(Long.MAX_VALUE);
        }
    }
}
