package dev.logkv.server.lane;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Visits the commands that a client will probably run in its next {@linkplain Turns turn}, without
 * running them, so that their data can be read ahead. It tracks the database across {@code SELECT},
 * and visits a transaction's commands when it reaches the {@code EXEC}.
 */
final class Pipeline {
    interface Visitor {
        /**
         * Visits a command, and returns whether to continue.
         *
         * @param request the command's own request, or the {@code EXEC} that runs it
         */
        boolean visit(
                Client client, Parsed request, Command command, byte[][] arguments, int database);
    }

    /**
     * The rest of an interrupted turn is walked, and run, in parts of this many requests. Otherwise
     * each further interruption would waste the key lookups for all remaining requests.
     */
    static final int PART_REQUESTS_MAX = 64;

    /** The most commands that one walk visits, since a transaction can be very long. */
    private static final int COMMANDS_MAX = 4096;

    private final Client client;
    private final Visitor visitor;
    private int database;
    private int shown;
    private int requests;

    /** The transaction that was open before the walk, or null once the walk has passed its end. */
    private @Nullable Transaction transaction;

    /**
     * The commands that the walk has found for the open transaction; null outside a transaction.
     */
    private @Nullable List<Transaction.Queued> queued;

    private Pipeline(Client client, Visitor visitor) {
        this.client = client;
        this.visitor = visitor;
        database = client.session().database();
        transaction = client.session().transaction();
        queued = transaction == null ? null : new ArrayList<>();
    }

    static void walk(Client client, CommandTable commands, Visitor visitor) {
        if (!client.session().isAuthenticated()) {
            return;
        }
        var pipeline = new Pipeline(client, visitor);
        boolean mayParse =
                pipeline.transaction == null || !pipeline.transaction.has(Pipeline::changesLimits);
        Run first = client.input().pendingRun();
        if ((first == null || pipeline.add(first.parsed(), first.command())) && mayParse) {
            var _ =
                    client.input()
                            .peekTurn(request -> {
                                Command command = request.validCommand(commands);
                                return command == null || pipeline.add(request, command);
                            });
        }
    }

    private boolean add(Parsed request, Command command) {
        List<Transaction.Queued> later = queued;
        if (command.has(Flag.BEGINS_TRANSACTION)) {
            queued = later == null ? new ArrayList<>() : later;
        } else if (later != null && command.has(Flag.RUNS_TRANSACTION)) {
            Transaction earlier = transaction;
            transaction = null;
            queued = null;
            return (earlier == null || showAll(request, earlier)) && showAll(request, later);
        } else if (later != null && !command.has(Flag.NOT_QUEUED)) {
            later.add(new Transaction.Queued(command, request.arguments()));
        } else if (later != null && !command.has(Flag.WATCHES)) { // DISCARD or RESET
            transaction = null;
            queued = null;
        } else if (!show(request, command, request.arguments())) {
            return false;
        }
        return !changesLimits(command) && (!client.isMidTurn() || ++requests < PART_REQUESTS_MAX);
    }

    private boolean showAll(Parsed request, Iterable<Transaction.Queued> commands) {
        for (Transaction.Queued each : commands) {
            if (!show(request, each.command(), each.request())) {
                return false;
            }
        }
        return true;
    }

    private boolean show(Parsed request, Command command, byte[][] arguments) {
        if (command.has(Flag.SELECTS_DATABASE)) {
            database = command.databases().of(arguments).findFirst().orElse(database);
        }
        return visitor.visit(client, request, command, arguments, database)
                && ++shown < COMMANDS_MAX;
    }

    /** Returns whether a command may change the limits under which later requests are parsed. */
    private static boolean changesLimits(Command command) {
        return command.has(Flag.NO_AUTH) || command.has(Flag.ADMIN);
    }
}
