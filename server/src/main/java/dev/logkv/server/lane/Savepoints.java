package dev.logkv.server.lane;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.CommandCounter;
import dev.logkv.server.node.Acl;
import dev.logkv.server.node.Failures;
import dev.logkv.server.node.Tracking;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.storage.Overlay;
import java.util.List;

/**
 * Calls the handlers of one lane, each in a savepoint. If a handler throws, this undoes its writes,
 * its events and its changes to the server's own state. The caller undoes its partial reply.
 */
final class Savepoints {
    private final Keyspace keyspace;
    private final Backend backend;
    private final Outbox outbox;
    private final Acl acl;
    private final Tracking tracking;
    private final CommandTimer timer;
    private final Statistics statistics;
    private final Failures failures;

    Savepoints(
            Keyspace keyspace,
            Backend backend,
            Outbox outbox,
            Acl acl,
            Tracking tracking,
            CommandTimer timer,
            Statistics statistics,
            Failures failures) {
        this.keyspace = keyspace;
        this.backend = backend;
        this.outbox = outbox;
        this.acl = acl;
        this.tracking = tracking;
        this.timer = timer;
        this.statistics = statistics;
        this.failures = failures;
    }

    /**
     * Runs a handler.
     *
     * @throws CommandException for any failure, which has been undone
     */
    void invoke(Execution execution, Call call) {
        Command command = call.command();
        Overlay overlay = keyspace.overlay();
        List<KeyEvent> events = keyspace.events();
        int eventCount = events.size();
        int undoCount = execution.undoCount();
        long writes = overlay.writes();
        long startNanos = timer.nanos();
        overlay.begin();
        keyspace.countLookups(command.has(Flag.READONLY));
        try {
            command.run(call);
            tracking.afterCommand(execution.client(), call, backend.isFollower(), outbox);
            if (overlay.writes() != writes) {
                afterWrites(execution, command, overlay);
            }
            overlay.release();
        } catch (RuntimeException | Error e) {
            overlay.rollBack();
            events.subList(eventCount, events.size()).clear();
            execution.undoTo(undoCount);
            statistics.add(command, CommandCounter.FAILED_CALLS, 1);
            throw failures.ofCommand(e);
        } finally {
            keyspace.countLookups(false);
            timer.record(call, startNanos);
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
        try {
            acl.authorize(execution.client(), command, request, origin);
            invoke(execution, new Call(command, request, execution, keyspace, reply, null));
        } catch (CommandException e) {
            if (e.abortsTransaction()) {
                throw e;
            }
            reply.truncate(from);
            reply.error(e.reply());
            statistics.addError(e.reply());
        }
    }

    /** Runs work that is no command, and returns whether it has succeeded. A failure is logged. */
    boolean runInternal(Runnable work) {
        Overlay overlay = keyspace.overlay();
        overlay.begin();
        try {
            work.run();
            overlay.release();
            return true;
        } catch (RuntimeException | Error e) {
            overlay.rollBack();
            keyspace.events().clear();
            failures.ofCommand(e);
            return false;
        }
    }

    private void afterWrites(Execution execution, Command command, Overlay overlay) {
        if (command.has(Flag.GROWS)) {
            if (!backend.committer().hasRoomFor(overlay.bytes())) {
                throw Failures.diskFull();
            }
            overlay.markGrowing();
        }
        if (command.has(Flag.WRITE)) {
            execution.markWritten();
        }
    }
}
