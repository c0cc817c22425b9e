package dev.logkv.server.lane;

import dev.logkv.server.acl.User;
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
 * The reads for a client that is about to park: those of its request, and a guess at those of the
 * requests that it has sent after it. A wrong guess costs a needless read or another park.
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

    /** Adds a read for each of some keys. */
    void addKeys(int keysDatabase, List<byte[]> names) {
        for (int i = 0; i < names.size() && reads.size() < readsMax; i++) {
            Lane lane = laneOfKey.apply(names.get(i));
            if (lane != null && !lane.isOffloaded()) {
                reads.add(lane.workspace().rehearsals().lookUp(keysDatabase, names.get(i)));
            }
        }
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
        if (client.session().isAuthenticated()) {
            client.input().lookAhead(this::addRequest);
        }
    }

    /** Adds the reads that a command will probably need. */
    void addCommand(Command command, byte[][] arguments) {
        try {
            addChecked(command, arguments);
        } catch (CommandException _) {
            // Its key count is wrong, which it reports itself when it runs.
        }
    }

    private void addChecked(Command command, byte[][] arguments) {
        User user = client.session().user();
        if (user == null
                || reads.size() >= readsMax
                || user.check(command, arguments, database) != null) {
            return;
        }
        if (command.has(Flag.SELECTS_DATABASE)) {
            select(arguments[1]);
            return;
        }
        Step step = Step.ahead(command, arguments, user, database);
        List<byte[]> keys = step.keys();
        if (keys.size() > 1 || step.isShallow() || !step.isRehearsable()) {
            addKeys(database, keys);
        } else if (!keys.isEmpty()) {
            addRehearsal(keys.getFirst(), step);
        } else if (command.usesBuckets() && !command.route().spansShards()) {
            addRehearsal(command.keys().keysOf(arguments).getFirst(), step);
        }
    }

    /** Returns false if the request may change the limits under which later ones are parsed. */
    private boolean addRequest(byte[][] arguments) {
        Command command;
        try {
            command = commands.find(arguments);
            CommandTable.checkArity(command, arguments);
        } catch (CommandException _) {
            return true; // its admission will refuse it
        }
        addCommand(command, arguments);
        return !command.has(Flag.NO_AUTH) && !command.has(Flag.ADMIN);
    }

    private void addRehearsal(byte[] routedBy, Step step) {
        Lane lane = laneOfKey.apply(routedBy);
        if (lane != null && !lane.isOffloaded()) {
            reads.add(lane.workspace().rehearsals().ahead(step));
        }
    }

    private void select(byte[] argument) {
        try {
            long index = Numbers.parseInteger(argument, Numbers.NOT_AN_INTEGER);
            database = index >= 0 && index < Keyspace.DATABASES ? (int) index : database;
        } catch (CommandException _) {
            // The command will fail, and change nothing.
        }
    }
}
