package dev.logkv.server.executor;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Wait;
import dev.logkv.server.executor.Outbox.Dependence;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one request: checks it, queues it in a transaction or calls its handler in a savepoint, and
 * then handles its events.
 */
public final class Dispatcher {
    private final Executor executor;
    private final Failures failures;
    private final CommandTimer timer;
    private final KeyEvents keyEvents;

    /** Reverses the changes of the running commands to the server's own state, last first. */
    private final List<Runnable> undoLog = new ArrayList<>();

    private @Nullable Lane lane;
    private boolean roundUsedData;
    private boolean commandWrote;

    /** Whether the round has writes other than the deletion of expired keys. */
    private boolean roundHasWrites;

    private boolean isNested;

    /** What the running command replies with later, if it does. */
    private @Nullable CompletableFuture<Consumer<ReplyBuffer>> laterReply;

    Dispatcher(Executor executor) {
        this.executor = executor;
        this.failures = executor.failures();
        this.timer = executor.timer();
        this.keyEvents = new KeyEvents(executor);
    }

    /**
     * Runs a command inside the current one. An ordinary error undoes only the inner command and
     * becomes its reply. A blocking command does not wait.
     *
     * @throws CommandException if the error must undo the outer command too
     */
    public void runNested(
            Client client,
            Command command,
            byte[][] request,
            ReplyBuffer reply,
            Acl.Origin origin) {
        int from = reply.position();
        boolean wasNested = isNested;
        isNested = true;
        try {
            executor.acl().authorize(client, command, request, origin);
            invoke(new Call(command, request, client, lane().keyspace(), reply, null));
        } catch (CommandException e) {
            if (e.abortsTransaction()) {
                throw e;
            }
            reply.truncate(from);
            reply.error(e.reply());
            executor.statistics().addError(e.reply());
        } finally {
            isNested = wasNested;
        }
    }

    /**
     * Starts an operation whose result is the reply to the running command. The client waits for
     * it. This must be the handler's last step, and the handler writes no reply.
     *
     * @param operation if its result fails, the reply is {@code ERR} and the failure's message
     * @param writer runs on the event loop
     * @throws CommandException inside a transaction, without starting the operation
     */
    public <T extends @Nullable Object> void replyLater(
            Supplier<CompletableFuture<T>> operation, BiConsumer<ReplyBuffer, T> writer) {
        if (isNested) {
            throw CommandException.notInTransaction();
        }
        laterReply = operation.get().thenApply(result -> reply -> writer.accept(reply, result));
    }

    /**
     * Runs an action on the event loop when the round's commit has ended, with any result.
     *
     * @throws CommandException inside a transaction, which could still be undone
     */
    public void afterCommit(Runnable action) {
        if (isNested) {
            throw CommandException.notInTransaction();
        }
        lane().outbox().afterCommit(_ -> action.run());
    }

    /** Runs an action if the current command, or one that encloses it, is undone. */
    public void onUndo(Runnable action) {
        undoLog.add(action);
    }

    /** Starts a round. Rounds of different lanes overlap only in their commits. */
    void beginRound(Lane next) {
        lane = next;
        roundHasWrites = false;
        roundUsedData = false;
    }

    /** Returns the lane whose round is running. */
    Lane lane() {
        return Objects.requireNonNull(lane);
    }

    /** Returns whether the round has used a leader's data, which only a commit can confirm. */
    boolean roundUsedData() {
        return roundUsedData;
    }

    void dispatch(Client client, byte[][] request) {
        Transaction transaction = client.transaction();
        Command command = null;
        try {
            command = executor.commands().find(request);
            client.lastCommand = command;
            check(client, command, request);
        } catch (CommandException e) {
            reject(
                    client,
                    command,
                    command != null && command.has(Flag.RUNS_TRANSACTION)
                            ? "EXECABORT Transaction discarded because of: "
                                    + e.reply().replaceFirst("^ERR ", "")
                            : e.reply());
            return;
        }
        if (executor.pause().hold(client, command, request) || !route(client, command, request)) {
            return;
        }
        if (transaction != null && Transaction.queues(client, command)) {
            transaction.add(command, request);
            lane().outbox().reply(client, reply -> reply.status("QUEUED"));
        } else {
            runOutermost(client, command, request, null);
        }
    }

    /** Replies to a blocked command whose timeout has passed. */
    void timeOut(Client client) {
        lane().outbox().reply(client, ReplyBuffer::nilArray, dependenceOnLeader(client, false));
    }

    /** Runs a blocked command again, whose key is ready. */
    void resume(BlockedClients.Resumption next) {
        Command command = next.blocked().command();
        byte[][] request = next.blocked().awaited().request();
        try {
            executor.acl().authorize(next.client(), command, request, Acl.Origin.REQUEST);
        } catch (CommandException e) {
            reject(next.client(), command, e.reply());
            return;
        }
        runOutermost(next.client(), command, request, next.key());
    }

    /**
     * Runs work of the server's own like a command. A failure undoes it and is logged.
     *
     * @return whether it has succeeded
     */
    boolean runInternal(Runnable work) {
        Keyspace keyspace = lane().keyspace();
        Overlay overlay = keyspace.overlay();
        overlay.begin();
        try {
            work.run();
            overlay.release();
        } catch (RuntimeException | Error e) {
            overlay.rollBack();
            keyspace.events().clear();
            failures.ofCommand(e);
            return false;
        }
        lane().outbox().setDependence(Dependence.PENDING_WRITES);
        keyEvents.handle(lane(), null);
        return true;
    }

    private void check(Client client, Command command, byte[][] request) {
        CommandTable.checkArity(command, request);
        if (client.gather == null) { // or else it was allowed before its first shard
            executor.acl().authorize(client, command, request, Acl.Origin.REQUEST);
        }
        if (command.has(Flag.NETWORK_ONLY) && client.transport.isInProcess()) {
            throw new CommandException("ERR '" + command.name() + "' needs a network connection");
        }
        if (command.has(Flag.NEEDS_SCRIPTS) && executor.scripts() == null) {
            throw new CommandException(
                    "ERR scripts are disabled; start the server with --scripts to enable them");
        }
        if (!client.isResp3()
                && !command.has(Flag.WHILE_SUBSCRIBED)
                && executor.pubSub().isSubscribed(client)) {
            throw new CommandException(
                    "ERR Can't execute '"
                            + command.name()
                            + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
    }

    private void reject(Client client, @Nullable Command command, String error) {
        Transaction transaction = client.transaction();
        client.lastCommand = command;
        if (command != null) {
            executor.statistics().add(command, Statistics.CommandCounter.REJECTED_CALLS, 1);
        }
        if (command != null && command.has(Flag.RUNS_TRANSACTION)) {
            client.setTransaction(null);
            executor.watches().unwatch(client);
        } else if (transaction != null) {
            transaction.fail();
        }
        lane().outbox().error(client, error);
    }

    /** Returns whether a request is for the current lane. */
    private boolean route(Client client, Command command, byte[][] request) {
        Router router = executor.router();
        try {
            return router == null || router.admit(lane(), client, command, request);
        } catch (CommandException e) {
            // Only a pipeline continues without knowing that its keys are not watched. Any other
            // connection may return to a pool, whose next user does not expect an abort.
            if (command.has(Flag.WATCHES) && client.queuedBytes() > 0) {
                executor.watches().fail(client);
            }
            reject(client, command, e.reply());
            return false;
        }
    }

    private void runOutermost(
            Client client, Command command, byte[][] request, @Nullable Key readyKey) {
        Lane current = lane();
        Keyspace keyspace = current.keyspace();
        Outbox outbox = current.outbox();
        ReplyBuffer reply = outbox.replies();
        int from = outbox.begin(client);
        long accesses = keyspace.overlay().accesses();
        long hits = keyspace.hits();
        long misses = keyspace.misses();
        var call = new Call(command, request, client, keyspace, reply, readyKey);
        Wait wait = null;
        commandWrote = false;
        laterReply = null;
        try {
            invoke(call);
            wait = call.requestedWait();
        } catch (CommandException e) {
            commandWrote = false;
            outbox.replaceWithError(from, e.reply());
        }
        undoLog.clear();
        executor.statistics().add(Statistics.Counter.KEYSPACE_HITS, keyspace.hits() - hits);
        executor.statistics().add(Statistics.Counter.KEYSPACE_MISSES, keyspace.misses() - misses);
        Dependence onLeader = dependenceOnLeader(client, commandWrote);
        Dependence dependence =
                onLeader == null && keyspace.overlay().accesses() != accesses
                        ? Dependence.PENDING_WRITES
                        : onLeader;
        // A reply is right even if an expired key is not deleted, but that key's event is not.
        outbox.setDependence(roundHasWrites ? dependence : onLeader);
        if (laterReply != null) {
            reply.truncate(from);
            awaitReply(client, request, laterReply);
        } else if (wait != null) {
            reply.truncate(from);
            current.blocked().block(client, command, wait);
            if (wait.request() != request) {
                // Its arguments were resolved from data that may never be committed.
                current.blocked().failWithRound(client);
            }
        } else if (client.gather != null) {
            outbox.endPart(client, client.gather, from);
            client.moveTo(executor.lanes().home(), request);
        } else {
            outbox.end(client, command, from);
        }
        outbox.setDependence(dependence);
        keyEvents.handle(current, client);
    }

    /** In a cluster, every reply from a leader's data needs a commit, even an error or a null. */
    private @Nullable Dependence dependenceOnLeader(Client client, boolean wrote) {
        if (client.slot == Router.NO_SLOT || lane().isFollower()) {
            return null;
        }
        roundUsedData = true;
        return new Dependence(client.slot, wrote);
    }

    private void awaitReply(
            Client client, byte[][] request, CompletableFuture<Consumer<ReplyBuffer>> later) {
        client.beginWait(request, 0);
        var _ =
                later.whenCompleteAsync(
                        (writer, failure) ->
                                executor.lanes()
                                        .submit(
                                                client,
                                                outbox -> endWait(client, outbox, writer, failure)),
                        executor.loop());
    }

    private void endWait(
            Client client,
            Outbox outbox,
            Consumer<ReplyBuffer> writer,
            @Nullable Throwable failure) {
        client.endWait();
        if (failure == null) {
            outbox.reply(client, writer);
        } else {
            outbox.error(client, Text.utf8("ERR " + Failures.unwrap(failure).getMessage()));
        }
        executor.lanes().wake(client);
    }

    private void invoke(Call call) {
        Command command = call.command();
        Keyspace keyspace = call.keyspace();
        Overlay overlay = keyspace.overlay();
        List<KeyEvent> events = keyspace.events();
        int eventCount = events.size();
        int undoCount = undoLog.size();
        long writes = overlay.writes();
        long startNanos = timer.nanos();
        overlay.begin();
        keyspace.countLookups(command.has(Flag.READONLY));
        try {
            command.run(call);
            executor.tracking().afterCommand(call);
            if (overlay.writes() != writes) {
                afterWrites(command, overlay);
            }
            overlay.release();
        } catch (RuntimeException | Error e) {
            overlay.rollBack();
            events.subList(eventCount, events.size()).clear();
            while (undoLog.size() > undoCount) {
                undoLog.removeLast().run();
            }
            executor.statistics().add(command, Statistics.CommandCounter.FAILED_CALLS, 1);
            throw failures.ofCommand(e);
        } finally {
            keyspace.countLookups(false);
            timer.record(call, startNanos);
        }
    }

    private void afterWrites(Command command, Overlay overlay) {
        if (command.has(Flag.GROWS)) {
            if (!lane().committer().hasRoomFor(overlay.bytes())) {
                throw Failures.diskFull();
            }
            overlay.markGrowing();
        }
        commandWrote |= command.has(Flag.WRITE);
        roundHasWrites |= commandWrote;
    }
}
