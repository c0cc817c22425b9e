package dev.logkv.server.executor;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.keyspace.KeyEvent;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.storage.Overlay;
import java.util.ArrayList;
import java.util.List;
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
    private final Keyspace keyspace;
    private final Overlay overlay;
    private final Committer committer;
    private final Outbox outbox;
    private final Failures failures;
    private final CommandTimer timer;
    private final KeyEvents keyEvents;

    /** Reverses the changes of the running commands to the server's own state, last first. */
    private final List<Runnable> undoLog = new ArrayList<>();

    /** Whether the round has writes other than the deletion of expired keys. */
    private boolean roundHasWrites;

    private boolean isNested;

    /** What the running command replies with later, if it does. */
    private @Nullable CompletableFuture<Consumer<ReplyBuffer>> laterReply;

    Dispatcher(
            Executor executor,
            Committer committer,
            Outbox outbox,
            Failures failures,
            CommandTimer timer,
            KeyEvents keyEvents) {
        this.executor = executor;
        this.keyspace = executor.keyspace();
        this.overlay = keyspace.overlay();
        this.committer = committer;
        this.outbox = outbox;
        this.failures = failures;
        this.timer = timer;
        this.keyEvents = keyEvents;
    }

    /**
     * Runs a command inside the current one. An ordinary error undoes only the inner command and
     * becomes its reply. A blocking command does not wait.
     *
     * @throws CommandException if the error must undo the outer command too
     */
    public void runNested(Client client, Command command, byte[][] request) {
        ReplyBuffer reply = outbox.replies();
        int from = reply.position();
        isNested = true;
        try {
            invoke(new Call(command, request, client, keyspace, reply, null));
        } catch (CommandException e) {
            if (e.abortsTransaction()) {
                throw e;
            }
            outbox.replaceWithError(from, e.reply());
        } finally {
            isNested = false;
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
            throw new CommandException("ERR Command not allowed inside a transaction");
        }
        laterReply = operation.get().thenApply(result -> reply -> writer.accept(reply, result));
    }

    /** Runs an action if the current command, or one that encloses it, is undone. */
    public void onUndo(Runnable action) {
        undoLog.add(action);
    }

    void beginRound() {
        roundHasWrites = false;
    }

    void dispatch(Client client, byte[][] request) {
        Transaction transaction = client.transaction();
        Command command = null;
        try {
            command = executor.commands().find(request);
            client.lastCommand = command;
            check(client, command, request);
        } catch (CommandException e) {
            reject(client, command, e.reply());
            return;
        }
        if (executor.pause().hold(client, command, request)) {
            return;
        }
        if (transaction != null && !command.has(Flag.NOT_QUEUED)) {
            transaction.add(command, request);
            outbox.reply(client, reply -> reply.status("QUEUED"));
        } else {
            runOutermost(client, command, request, null);
        }
    }

    /** Runs a blocked command again, whose key is ready. */
    void resume(BlockedClients.Resumption next) {
        runOutermost(next.client(), next.blocked().command(), next.blocked().request(), next.key());
    }

    /**
     * Runs work of the server's own like a command. A failure undoes it and is logged.
     *
     * @return whether it has succeeded
     */
    boolean runInternal(Runnable work) {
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
        outbox.setDependent(true);
        keyEvents.handle(null);
        return true;
    }

    private void check(Client client, Command command, byte[][] request) {
        CommandTable.checkArity(command, request);
        if (!client.isAuthenticated() && !command.has(Flag.NO_AUTH)) {
            throw new CommandException("NOAUTH Authentication required.");
        }
        if (command.has(Flag.NETWORK_ONLY) && client.transport.isInProcess()) {
            throw new CommandException("ERR '" + command.name() + "' needs a network connection");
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
        if (command != null && Transaction.isExec(command)) {
            client.setTransaction(null);
            executor.watches().unwatch(client);
            outbox.error(
                    client,
                    "EXECABORT Transaction discarded because of: "
                            + error.replaceFirst("^ERR ", ""));
            return;
        }
        if (transaction != null) {
            transaction.fail();
        }
        outbox.error(client, error);
    }

    private void runOutermost(
            Client client, Command command, byte[][] request, @Nullable Key readyKey) {
        ReplyBuffer reply = outbox.replies();
        int from = outbox.begin(client);
        long accesses = overlay.accesses();
        var call = new Call(command, request, client, keyspace, reply, readyKey);
        Call.Wait wait = null;
        try {
            invoke(call);
            wait = call.requestedWait();
        } catch (CommandException e) {
            outbox.replaceWithError(from, e.reply());
        }
        undoLog.clear();
        executor.statistics().addLookups(keyspace.hits(), keyspace.misses());
        boolean usedPendingWrites = overlay.accesses() != accesses;
        outbox.setDependent(roundHasWrites && usedPendingWrites);
        if (laterReply != null) {
            reply.truncate(from);
            awaitReply(client, request, laterReply);
            laterReply = null;
        } else if (wait == null) {
            outbox.end(client, command, from);
        } else {
            reply.truncate(from);
            executor.blocked().block(client, call, wait);
        }
        // A reply is right even if an expired key is not deleted, but that key's event is not.
        outbox.setDependent(usedPendingWrites);
        keyEvents.handle(client);
    }

    private void awaitReply(
            Client client, byte[][] request, CompletableFuture<Consumer<ReplyBuffer>> later) {
        client.beginWait(request, 0);
        var _ =
                later.whenCompleteAsync(
                        (writer, failure) ->
                                executor.rounds()
                                        .submit(
                                                () -> {
                                                    client.endWait();
                                                    if (failure == null) {
                                                        outbox.reply(client, writer);
                                                    } else {
                                                        outbox.error(
                                                                client,
                                                                Text.utf8(
                                                                        "ERR "
                                                                                + Failures.unwrap(
                                                                                                failure)
                                                                                        .getMessage()));
                                                    }
                                                    executor.rounds().wake(client);
                                                }),
                        executor.loop());
    }

    private void invoke(Call call) {
        Command command = call.command();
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
                afterWrites(command);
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

    private void afterWrites(Command command) {
        if (command.has(Flag.GROWS)) {
            if (!committer.hasRoomFor(overlay.bytes())) {
                throw Failures.diskFull();
            }
            overlay.markGrowing();
        }
        roundHasWrites |= command.has(Flag.WRITE);
    }
}
