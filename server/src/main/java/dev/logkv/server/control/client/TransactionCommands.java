package dev.logkv.server.control.client;

import static dev.logkv.server.command.Flag.BEGINS_TRANSACTION;
import static dev.logkv.server.command.Flag.FAST;
import static dev.logkv.server.command.Flag.NEEDS_SESSION;
import static dev.logkv.server.command.Flag.NOT_QUEUED;
import static dev.logkv.server.command.Flag.RUNS_TRANSACTION;
import static dev.logkv.server.command.Flag.WATCHES;
import static dev.logkv.server.command.Flag.WHILE_BUSY;
import static dev.logkv.server.command.Permission.ANY;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.command.Call;
import dev.logkv.server.command.Caller;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Group;
import dev.logkv.server.command.KeyPositions;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.Rows;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.connection.WatchedKeys;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import dev.logkv.server.lane.Execution;
import dev.logkv.server.node.Acl;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Postponed;
import java.util.Set;

/** The commands of transactions. A transaction runs as one command, and so commits atomically. */
public final class TransactionCommands {
    private TransactionCommands() {}

    public static void declare(CommandTable table) {
        Rows group = table.group(Group.TRANSACTIONS);
        group.connection("multi", 1, "")
                .noKeys()
                .ordinary(FAST, NOT_QUEUED, NEEDS_SESSION, BEGINS_TRANSACTION, WHILE_BUSY)
                .routed(Route.CURRENT_LANE)
                .runs(TransactionCommands::multi);
        group.connection("exec", 1, "")
                .noKeys()
                .ordinary(NOT_QUEUED, RUNS_TRANSACTION)
                .routed(Route.CURRENT_LANE)
                .runs(TransactionCommands::exec);
        group.connection("discard", 1, "")
                .noKeys()
                .ordinary(FAST, NOT_QUEUED, WHILE_BUSY)
                .routed(Route.CURRENT_LANE)
                .runs(TransactionCommands::discard);
        group.connection("watch", -2, "key [key ...]")
                .keys(KeyPositions.ALL, ANY)
                .ordinary(FAST, NOT_QUEUED, NEEDS_SESSION, WATCHES, WHILE_BUSY)
                .routed(Route.CURRENT_LANE)
                .runs(TransactionCommands::watch);
        group.connection("unwatch", 1, "")
                .noKeys()
                .ordinary(FAST, WHILE_BUSY)
                .routed(Route.CURRENT_LANE)
                .runs(TransactionCommands::unwatch);
    }

    private static void multi(Call call) {
        Client client = Client.of(call);
        if (client.session().transaction() != null) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        client.session().beginTransaction();
        call.reply().ok();
    }

    /**
     * Handles {@code EXEC}. If it must be retried, for example after a disk read, the transaction
     * and the watched keys are restored, and the retry checks the keys again.
     */
    private static void exec(Call call) {
        ClientSession session = ClientSession.of(call);
        Transaction transaction = transactionOf(session, "EXEC");
        WatchedKeys watched = session.detachTransaction();
        try {
            run(call, transaction, watched);
        } catch (CacheMiss | Postponed e) {
            session.restoreTransaction(transaction, watched);
            throw e;
        } finally {
            if (session.transaction() == null) {
                watched.clear();
            }
        }
    }

    private static void run(Call call, Transaction transaction, WatchedKeys watched) {
        if (transaction.hasFailed()) {
            throw new CommandException(
                    "EXECABORT Transaction discarded because of previous errors.");
        }
        if (watched.isDirty(call.now()) || hasExpired(call, watched.unreadKeys())) {
            call.reply().nilArray();
            return;
        }
        Execution.of(call).onUndo(ClientSession.of(call).save());
        call.reply().array(transaction.size());
        try {
            for (Transaction.Queued queued : transaction) {
                Execution.of(call)
                        .runNested(
                                queued.command(), queued.request(), call.reply(), Acl.Origin.EXEC);
            }
        } catch (CommandException e) {
            throw new CommandException("EXECABORT Transaction discarded because of: " + e.reply());
        }
    }

    private static boolean hasExpired(Call call, Set<Key> keys) {
        for (Key key : keys) {
            if (call.keyspace().database(key.database()).hasExpired(key.name())) {
                return true;
            }
        }
        return false;
    }

    private static void discard(Call call) {
        ClientSession session = Client.of(call).session();
        transactionOf(session, "DISCARD");
        session.endTransaction();
        call.reply().ok();
    }

    private static Transaction transactionOf(ClientSession session, String command) {
        Transaction transaction = session.transaction();
        if (transaction == null) {
            throw new CommandException("ERR " + command + " without MULTI");
        }
        return transaction;
    }

    private static void watch(Call call) {
        Client client = Client.of(call);
        if (client.session().transaction() != null) {
            throw new CommandException("ERR WATCH inside MULTI is not allowed");
        }
        call.reserve((long) call.count() * Caller.REGISTRATION_BYTES);
        for (byte[] name : call.arguments(1)) {
            Item item = call.database().item(name);
            Key key = item.key();
            boolean exists = item.exists();
            long deadline = item.nextDeadline();
            // Deferred, so that the lookup's deletion of an expired key does not count as a change.
            call.defer(() -> Execution.of(call).watch(key, exists, deadline));
        }
        call.reply().ok();
    }

    private static void unwatch(Call call) {
        Client.of(call).session().watched().clear();
        call.reply().ok();
    }
}
