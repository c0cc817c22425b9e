package dev.logkv.server.routing;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Fanout;
import dev.logkv.server.connection.Parsed;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Topology;
import java.util.ArrayList;
import java.util.List;

/**
 * A run of pipelined requests that can be divided among shards, because their order matters only
 * within each shard. It consists of {@linkplain Command#isShardLocal shard-local} commands and
 * complete transactions of them, and ends at any other request. All requests are assigned with the
 * same topology, so a key's requests stay in order even if its shard splits.
 */
final class Stretch {
    /** The most requests in a stretch, which equals the most that a shard runs in one batch. */
    private static final int REQUESTS_MAX = 1024;

    private static final int NO_SHARD = -1;

    private final CommandTable commands;
    private final Topology topology;
    private final ClientSession session;

    /** The shard of each request after the first. */
    private final List<Integer> shards = new ArrayList<>();

    private Command lastCommand;
    private boolean cachesScript;

    // The number of requests in the transaction that still awaits its EXEC, and their shard.
    private int openRequests;
    private int openShard = NO_SHARD;

    private Stretch(CommandTable commands, Topology topology, ClientSession session, Run first) {
        this.commands = commands;
        this.topology = topology;
        this.session = session;
        lastCommand = first.command();
        cachesScript = first.runs(session, command -> command.has(Flag.CACHES_SCRIPT));
    }

    /**
     * Starts a {@link Fanout} if an admitted request begins a stretch with several shards, and
     * returns whether it does. Must not be called while the client is queued or running on a shard.
     */
    static boolean fanOut(Client client, Pending first, CommandTable commands, Topology topology) {
        if (topology.shards().size() == 1
                || client.branch() != null
                || client.input().queuedBytes() == 0
                || !(first.request() instanceof Run run)
                || !run.isShardLocal(client.session())) {
            return false;
        }
        var stretch = new Stretch(commands, topology, client.session(), run);
        client.input().peek(REQUESTS_MAX - 1, stretch::add);
        int firstShard = topology.shardOf(run.slot()).index();
        if (stretch.shards.stream().allMatch(shard -> shard == firstShard)) {
            return false;
        }
        Fanout fanout = client.beginFanout(first, firstShard);
        stretch.shards.forEach(fanout::add);
        client.session().setLastCommand(stretch.lastCommand);
        fanout.start();
        return true;
    }

    /** Adds a request to the stretch. Returns false if the stretch must end before it. */
    private boolean add(Parsed request) {
        try {
            Command command = request.command(commands);
            CommandTable.checkArity(command, request.arguments());
            if (command.has(Flag.BEGINS_TRANSACTION)) {
                return openRequests++ == 0 && session.watched().isClear();
            }
            boolean endsTransaction = command.has(Flag.RUNS_TRANSACTION);
            if (endsTransaction ? openShard == NO_SHARD : !addLocal(command, request)) {
                return false;
            }
            if (++openRequests == 1 || endsTransaction) {
                for (; openRequests > 0; openRequests--) {
                    shards.add(openShard);
                }
                openShard = NO_SHARD;
                lastCommand = command;
            }
            return true;
        } catch (CommandException _) {
            // Admission reports the error later.
            return false;
        }
    }

    private boolean addLocal(Command command, Parsed request) {
        // End the stretch at an EVALSHA that follows an EVAL. On another shard, it could run before
        // the EVAL has cached the script.
        boolean needsScript = command.has(Flag.RUNS_SCRIPT) && !command.has(Flag.CACHES_SCRIPT);
        if (!command.isShardLocal() || (needsScript && cachesScript)) {
            return false;
        }
        cachesScript |= command.has(Flag.CACHES_SCRIPT);
        int slot = RequestSlots.of(command, request, topology.shards().size());
        if (slot == Slots.NONE) {
            return false;
        }
        int previous = openShard;
        openShard = topology.shardOf(slot).index();
        return previous == NO_SHARD || previous == openShard;
    }
}
