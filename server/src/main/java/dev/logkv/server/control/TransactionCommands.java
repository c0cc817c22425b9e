package dev.logkv.server.control;

import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Flag.NEEDS_SESSION;
import static dev.logkv.server.command.Flag.NOT_QUEUED;
import static dev.logkv.server.command.Flag.RUNS_TRANSACTION;
import static dev.logkv.server.command.Flag.WATCHES;
import static dev.logkv.server.command.Permission.ANY;

import dev.logkv.server.command.Call;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Receiver;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.Rows;
import dev.logkv.server.executor.Acl;
import dev.logkv.server.executor.Client;
import dev.logkv.server.executor.Executor;
import dev.logkv.server.executor.Transaction;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.resp.CommandException;

/** The commands of transactions. A transaction runs as one command, and so commits atomically. */
public final class TransactionCommands {
    private final Executor executor;

    public TransactionCommands(Executor executor) {
        this.executor = executor;
    }

    public static void declare(CommandTable table, Receiver<TransactionCommands> self) {
        Rows group = table.group(Group.TRANSACTIONS);
        group.connection("multi", 1, "")
                .noKeys()
                .ordinary(FAST, NOT_QUEUED, NEEDS_SESSION)
                .routed(Route.CURRENT_LANE)
                .runs(TransactionCommands::multi);
        group.connection("exec", 1, "")
                .noKeys()
                .ordinary(NOT_QUEUED, RUNS_TRANSACTION)
                .routed(Route.CURRENT_LANE)
                .runs(self, TransactionCommands::exec);
        group.connection("discard", 1, "")
                .noKeys()
                .ordinary(FAST, NOT_QUEUED)
                .routed(Route.CURRENT_LANE)
                .runs(self, TransactionCommands::discard);
        group.connection("watch", -2, "key [key ...]")
                .keys(KeyPositions.ALL, ANY)
                .ordinary(FAST, NOT_QUEUED, NEEDS_SESSION, WATCHES)
                .routed(Route.CURRENT_LANE)
                .runs(self, TransactionCommands::watch);
        group.connection("unwatch", 1, "")
                .noKeys()
                .ordinary(FAST)
                .routed(Route.CURRENT_LANE)
                .runs(self, TransactionCommands::unwatch);
    }

    private static void multi(Call call) {
        Client client = Client.of(call);
        if (client.transaction() != null) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        client.setTransaction(new Transaction());
        call.reply().ok();
    }

    private void exec(Call call) {
        Client client = Client.of(call);
        boolean dirty = executor.watches().isDirty(client, call.now());
        Transaction transaction = end(client, "EXEC");
        if (transaction.hasFailed()) {
            throw new CommandException(
                    "EXECABORT Transaction discarded because of previous errors.");
        }
        if (dirty) {
            call.reply().nilArray();
            return;
        }
        executor.dispatcher().onUndo(client.saveSession());
        call.reply().array(transaction.queue().size());
        try {
            for (Transaction.Queued queued : transaction.queue()) {
                executor.dispatcher()
                        .runNested(
                                client,
                                queued.command(),
                                queued.request(),
                                call.reply(),
                                Acl.Origin.EXEC);
            }
        } catch (CommandException e) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + e.reply());
        }
    }

    private void discard(Call call) {
        end(Client.of(call), "DISCARD");
        call.reply().ok();
    }

    private Transaction end(Client client, String command) {
        Transaction transaction = client.transaction();
        if (transaction == null) {
            throw new CommandException("ERR " + command + " without MULTI");
        }
        client.setTransaction(null);
        executor.watches().unwatch(client);
        return transaction;
    }

    private void watch(Call call) {
        Client client = Client.of(call);
        if (client.transaction() != null) {
            throw new CommandException("ERR WATCH inside MULTI is not allowed");
        }
        call.reserve((long) call.count() * Client.REGISTRATION_BYTES);
        for (byte[] name : call.arguments(1)) {
            Item item = call.database().item(name);
            Key key = item.key();
            boolean exists = item.exists();
            long deadline = item.deadline();
            // Deferred, so that the lookup's deletion of an expired key does not count as a change.
            call.defer(() -> executor.watches().watch(client, key, exists, deadline));
        }
        call.reply().ok();
    }

    private void unwatch(Call call) {
        executor.watches().unwatch(Client.of(call));
        call.reply().ok();
    }
}
