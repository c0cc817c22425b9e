package dev.logkv.server.script;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.measure.UnsupportedCommands;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.routing.RequestSlots;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;
import org.jspecify.annotations.Nullable;

/** Decides which commands a script may call. */
public final class ScriptRules {
    private static final String WRONG_ARITY =
            "ERR Wrong number of args calling Redis command from script";

    private final CommandTable commands;
    private final UnsupportedCommands unsupported;
    private final @Nullable Cluster cluster;

    /** Creates the rules. The cluster is null for a standalone server. */
    public ScriptRules(
            CommandTable commands, @Nullable Cluster cluster, UnsupportedCommands unsupported) {
        this.unsupported = unsupported;
        this.commands = commands;
        this.cluster = cluster;
    }

    boolean isClustered() {
        return cluster != null;
    }

    /**
     * Looks a command up, and checks its arity.
     *
     * @param unknown the error if there is no such command
     */
    Command find(byte[][] request, String unknown) {
        Command command = null;
        try {
            command = commands.find(request);
            CommandTable.checkArity(command, request);
            return command;
        } catch (CommandException _) {
            if (command == null) {
                unsupported.add(commands, request, "script");
            }
            throw new CommandException(command == null ? unknown : WRONG_ARITY);
        }
    }

    /**
     * Fails unless a script may call a command.
     *
     * @param scriptSlot the slot by which the script was routed
     */
    void check(Command command, byte[][] request, boolean readOnly, int scriptSlot) {
        if (!command.isAllowedInScripts()) {
            throw new CommandException("ERR This Redis command is not allowed from script");
        }
        if (readOnly && (command.mayWrite() || command.has(Flag.PUBLISHES))) {
            throw new CommandException(
                    "ERR Write commands are not allowed from read-only scripts.");
        }
        if (cluster != null) {
            checkShard(cluster.topology(), command, request, scriptSlot);
        }
    }

    /**
     * Aborts the script if a command needs data outside the script's shard. The script cannot catch
     * the error and continue, because another shard's keys would appear to be missing.
     */
    private static void checkShard(
            Topology topology, Command command, byte[][] request, int scriptSlot) {
        int shards = topology.shards().size();
        int slot = shards == 1 ? Slots.NONE : RequestSlots.of(command, new Parsed(request), shards);
        if (slot != Slots.NONE
                && (command.route().spansShards()
                        || scriptSlot == Slots.NONE
                        || topology.shardOf(slot).index()
                                != topology.shardOf(scriptSlot).index())) {
            throw CommandException.abort(
                    "ERR Script attempted to access a non local key in a cluster node; nothing was changed. Declare a key, and give all keys the same hash tag");
        }
    }
}
