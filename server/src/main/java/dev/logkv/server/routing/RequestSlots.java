package dev.logkv.server.routing;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Route;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Numbers;
import dev.logkv.server.spi.Topology;
import java.util.List;

/**
 * Finds the slot by which a request is routed. With one shard, the request's keys may be in
 * different slots, and the first is used.
 */
public final class RequestSlots {
    private final Parsed parsed;
    private final int shards;
    private int slot = Slots.NONE;

    private RequestSlots(Parsed parsed, int shards) {
        this.parsed = parsed;
        this.shards = shards;
    }

    /**
     * Returns the slot of a request, or {@link Slots#NONE}. For {@code EXEC}, this is the slot of
     * the queued commands and of the watched keys.
     *
     * @throws CommandException if the keys are in different slots and there are several shards
     */
    static int of(ClientSession session, Run request, int shards) {
        Command command = request.command();
        var slots = new RequestSlots(request.parsed(), shards);
        Transaction transaction = session.transaction();
        if (transaction == null || !command.has(Flag.RUNS_TRANSACTION)) {
            slots.add(command, request.arguments());
        } else if (!transaction.hasFailed()) {
            if (shards > 1 && request.runs(session, queued -> queued.route().spansShards())) {
                // A multi-shard command was queued while the cluster had only one shard.
                throw CommandException.notInTransaction();
            }
            transaction.forEach(queued -> slots.add(queued.command(), queued.request()));
            session.watched().keys().forEach(key -> slots.addKey(key.name()));
        }
        return slots.slot;
    }

    /** Returns the slot of a single command, or {@link Slots#NONE}. */
    public static int of(Command command, Parsed request, int shards) {
        var slots = new RequestSlots(request, shards);
        slots.add(command, request.arguments());
        return slots.slot;
    }

    /** Parses the number of a slot. */
    public static int parse(byte[] argument) {
        long slot = Numbers.parseInteger(argument, Numbers.NOT_AN_INTEGER);
        if (slot < 0 || slot >= Topology.SLOTS) {
            throw new CommandException("ERR Invalid slot");
        }
        return (int) slot;
    }

    private void add(Command command, byte[][] request) {
        if (command.route().spansShards() && slot == Slots.NONE) {
            slot = 0;
        }
        if (command.route() == Route.BY_SLOT) {
            add(parse(request[2]));
        }
        List<byte[]> names;
        try {
            names = command.keys().keysOf(request);
        } catch (CommandException _) {
            return; // The handler rejects the number of keys, with a more specific error.
        }
        names.forEach(this::addKey);
        if ((command.has(Flag.RUNS_SCRIPT) || command.has(Flag.WRITE))
                && shards == 1
                && slot == Slots.NONE) {
            // Route to the only shard, because the command may use undeclared keys.
            slot = 0;
        }
    }

    private void addKey(byte[] name) {
        if (slot == Slots.NONE || shards > 1) {
            add(parsed.slotOf(name));
        }
    }

    private void add(int other) {
        if (slot == Slots.NONE) {
            slot = other;
        } else if (shards > 1 && other != slot) {
            throw CommandException.crossSlot();
        }
    }
}
