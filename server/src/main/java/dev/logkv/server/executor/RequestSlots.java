package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import java.util.List;

/** Finds the slot by which a request is routed. With one shard, any of its slots will do. */
final class RequestSlots {
    private final int shards;
    private int slot = Router.NO_SLOT;

    private RequestSlots(int shards) {
        this.shards = shards;
    }

    /**
     * Returns the slot of a request, or {@link Router#NO_SLOT}. That of {@code EXEC} is the slot of
     * the transaction and of the watched keys.
     *
     * @throws CommandException if there are several
     */
    static int of(Client client, Command command, byte[][] request, Watches watches, int shards) {
        var slots = new RequestSlots(shards);
        Transaction transaction = client.transaction();
        if (transaction == null || !command.has(Flag.RUNS_TRANSACTION)) {
            slots.add(command, request);
        } else if (!transaction.hasFailed()) {
            transaction.queue().forEach(queued -> slots.add(queued.command(), queued.request()));
            watches.keysOf(client).forEach(key -> slots.add(key.name()));
        }
        return slots.slot;
    }

    /** Returns the slot of a command that a script calls, as above. */
    static int of(Command command, byte[][] request, int shards) {
        var slots = new RequestSlots(shards);
        slots.add(command, request);
        return slots.slot;
    }

    private void add(Command command, byte[][] request) {
        if (command.route().spansShards() && slot == Router.NO_SLOT) {
            slot = 0;
        }
        List<byte[]> names;
        try {
            names = command.keys().keysOf(request);
        } catch (CommandException _) {
            return; // The handler rejects the number of keys, with a more specific error.
        }
        names.forEach(this::add);
        if (command.has(Flag.RUNS_SCRIPT) && shards == 1 && slot == Router.NO_SLOT) {
            slot = 0; // it may use keys that it has not declared
        }
    }

    private void add(byte[] name) {
        if (slot == Router.NO_SLOT) {
            slot = Slots.of(name);
        } else if (shards > 1 && Slots.of(name) != slot) {
            throw CommandException.crossSlot();
        }
    }
}
