package dev.logkv.server.lane;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The loads for a client that is about to park: those of its request, and rehearsals of the
 * commands that it has sent after it. A wrong guess costs a needless read or another park.
 */
final class Prefetch {
    private final Client client;
    private final CommandTable commands;
    private final Function<byte[], @Nullable Lane> laneOfKey;
    private final int readsMax;
    private final List<Runnable> reads = new ArrayList<>(1);

    /** The database that the client will have selected after the commands added so far. */
    private int database;

    Prefetch(
            Client client,
            CommandTable commands,
            Function<byte[], @Nullable Lane> laneOfKey,
            int readsMax) {
        this.client = client;
        this.commands = commands;
        this.laneOfKey = laneOfKey;
        this.readsMax = readsMax;
        database = client.session().database();
    }

    List<Runnable> reads() {
        return reads;
    }

    void add(Runnable read) {
        reads.add(read);
    }

    /** Adds the commands of the client's transaction, if it has one. */
    void addTransaction() {
        Transaction transaction = client.session().transaction();
        if (transaction != null) {
            transaction.forEach(queued -> addCommand(queued.command(), queued.request()));
        }
    }

    /** Adds the requests of the client's pipeline that no earlier prefetch has seen. */
    void addPipeline() {
        if (mayParseAhead(client)) {
            client.input().lookAhead(this::addRequest);
        }
    }

    /** Returns the database after a {@code SELECT}. */
    static int selected(byte[][] arguments, int before) {
        try {
            long index = Numbers.parseInteger(arguments[1], Numbers.NOT_AN_INTEGER);
            return index >= 0 && index < Keyspace.DATABASES ? (int) index : before;
        } catch (CommandException _) {
            return before; // the command will fail, and change nothing
        }
    }

    /** Returns false if a login or the client's open transaction may change the parser's limits. */
    static boolean mayParseAhead(Client client) {
        Transaction transaction = client.session().transaction();
        return client.session().isAuthenticated()
                && (transaction == null || !transaction.has(Prefetch::changesLimits));
    }

    /** Returns whether a command may change the limits under which later requests are parsed. */
    static boolean changesLimits(Command command) {
        return command.has(Flag.NO_AUTH) || command.has(Flag.ADMIN);
    }

    private boolean addRequest(byte[][] arguments) {
        Command command = commands.findIfValid(arguments);
        if (command == null) {
            return true; // its admission will refuse it
        }
        addCommand(command, arguments);
        return !changesLimits(command);
    }

    /** {@link Lookups} finds all that a shallow command reads. */
    private void addCommand(Command command, byte[][] arguments) {
        if (command.has(Flag.SELECTS_DATABASE)) {
            database = selected(arguments, database);
            return;
        }
        Step step = Step.ahead(command, arguments, client, database);
        if (step == null || reads.size() >= readsMax || !step.isRehearsable() || step.isShallow()) {
            return;
        }
        List<byte[]> keys =
                command.usesBuckets() && !command.route().spansShards()
                        ? command.keys().keysOf(arguments)
                        : step.keys();
        Lane lane = keys.isEmpty() ? null : laneOfKey.apply(keys.getFirst());
        if (lane != null && !lane.isOffloaded()) {
            reads.add(lane.workspace().rehearsals().ahead(step));
        }
    }
}
