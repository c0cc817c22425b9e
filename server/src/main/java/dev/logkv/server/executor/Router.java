package dev.logkv.server.executor;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.ScanOptions;
import dev.logkv.server.command.Scope;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides where a request runs on a node of a cluster: in which lane, or on which other node. While
 * a shard has no known leader, its requests wait.
 */
final class Router {
    static final int NO_SLOT = -1;

    /** For how long the requests of a shard without a leader wait before they fail. */
    private static final long ELECTION_MILLIS_MAX = 3_000;

    private record Election(int shard, Runnable afterwards) {}

    private final Executor executor;
    private final Cluster cluster;

    /** The clients that wait for a leader, oldest first. */
    private final Set<Client> waiting = new LinkedHashSet<>();

    private final List<Election> elections = new ArrayList<>();

    /** Since when a leader has been awaited, by shard, in epoch milliseconds. */
    private final Map<Integer, Long> leaderlessSince = new HashMap<>();

    Router(Executor executor, Cluster cluster) {
        this.executor = executor;
        this.cluster = cluster;
    }

    /**
     * Returns whether a request runs or is queued in a lane now, and sets the client's slot. If
     * not, the request has been answered, or the client holds it and moves or waits.
     *
     * @throws CommandException if this node does not serve the request
     */
    boolean admit(Lane lane, Client client, Command command, byte[][] request) {
        client.slot = NO_SLOT;
        if (Transaction.queues(client, command)) {
            checkQueued(client, command, request);
            return true;
        }
        if (command.route().spansShards() && executor.shards() > 1) {
            return admitForAllKeys(lane, client, command, request);
        }
        int slot = slotOf(client, command, request);
        return slot == NO_SLOT
                ? runsIn(laneWithoutKeys(lane, client, command), lane, client, request)
                : admit(lane, client, command, request, slot);
    }

    int shardOf(int slot) {
        return cluster.topology().shardOf(slot).index();
    }

    /** Returns the redirection for a slot, or null unless another node is known to lead it. */
    @Nullable String moved(int slot) {
        Topology topology = cluster.topology();
        String id = topology.shardOf(slot).leader();
        Topology.Member leader = topology.self().equals(id) ? null : topology.member(id);
        return leader == null
                ? null
                : "MOVED " + slot + " " + leader.address().host() + ":" + leader.address().port();
    }

    /** Learns that this node leads a shard. */
    void served(int shard) {
        leaderlessSince.remove(shard);
    }

    /** Runs an action once a shard has a leader, or is no longer expected to get one soon. */
    void afterElection(int shard, Runnable action) {
        if (cluster.topology().shards().get(shard).leader() == null
                && !executor.lanes().isStopping()
                && mayWaitFor(shard)) {
            elections.add(new Election(shard, action));
        } else {
            action.run();
        }
    }

    boolean hasWaiters() {
        return !waiting.isEmpty() || !elections.isEmpty();
    }

    /** Routes the waiting requests again. */
    void retry() {
        leaderlessSince
                .keySet()
                .removeIf(shard -> moved(Topology.firstSlot(shard, executor.shards())) != null);
        List<Election> awaited = List.copyOf(elections);
        elections.clear();
        awaited.forEach(election -> afterElection(election.shard(), election.afterwards()));
        for (Client client : List.copyOf(waiting)) {
            release(client);
            executor.lanes().wake(client);
        }
    }

    /** Ends a client's wait, if it waits for a leader. */
    void release(Client client) {
        if (waiting.remove(client)) {
            client.endWait();
        }
    }

    private int slotOf(Client client, Command command, byte[][] request) {
        return RequestSlots.of(client, command, request, executor.watches(), executor.shards());
    }

    /** Only {@code EXEC} waits for a leader, and compares the slots of different commands. */
    private void checkQueued(Client client, Command command, byte[][] request) {
        if (command.has(Flag.CHANGES_SUBSCRIPTIONS)
                || (command.route().spansShards() && executor.shards() > 1)) {
            throw CommandException.notInTransaction();
        }
        int slot = slotOf(client, command, request);
        String moved = slot == NO_SLOT ? null : moved(slot);
        if (moved != null
                && (executor.lanes().ofShard(shardOf(slot)) == null
                        || !allowsStaleRead(client, command))) {
            throw new CommandException(moved);
        }
    }

    /**
     * Subscriptions change only in the home lane, which confirms them at once, so that messages
     * from any lane can rely on them. Other commands stay where they need not wait for long.
     */
    private Lane laneWithoutKeys(Lane current, Client client, Command command) {
        boolean stays =
                command.route() == Route.CURRENT_LANE
                        || (current.outbox().holds(client)
                                && command.scope() != Scope.KEY
                                && command.route() != Route.HOME_LANE);
        return stays ? current : executor.lanes().home();
    }

    private boolean admit(
            Lane current, Client client, Command command, byte[][] request, int slot) {
        int shard = shardOf(slot);
        Lane lane = executor.lanes().ofShard(shard);
        // A follower does not see keys change, so it could not end a wait.
        if (current.equals(lane)
                && (!current.isFollower()
                        || (allowsStaleRead(client, command) && !command.asksToBlock(request)))) {
            client.slot = slot;
            return true;
        }
        // Only a round finds out whether the replica leads. A deposed leader's may take long.
        if (lane != null
                && !lane.equals(current)
                && !(lane.isCommitting()
                        && moved(slot) != null
                        && !allowsStaleRead(client, command))) {
            return runsIn(lane, current, client, request);
        }
        String moved = moved(slot);
        if (moved != null) {
            throw new CommandException(moved);
        }
        return awaitLeader(shard, client, request);
    }

    private boolean awaitLeader(int shard, Client client, byte[][] request) {
        if (!mayWaitFor(shard)) {
            throw new CommandException("CLUSTERDOWN The cluster is down");
        }
        waiting.add(client);
        client.heldRequest = request;
        client.beginWait(request, 0);
        return false;
    }

    /** Routes a command on all keys to the shards that this node covers, one after the other. */
    private boolean admitForAllKeys(Lane lane, Client client, Command command, byte[][] request) {
        Gather gather = client.gather;
        if (gather == null) {
            List<Integer> covered = coveredSlots(client, command);
            // No node would cover such a shard, and the merged replies would be wrong.
            Optional<Topology.Shard> leaderless =
                    cluster.topology().shards().stream()
                            .filter(
                                    shard ->
                                            shard.leader() == null
                                                    && executor.lanes().ofShard(shard.index())
                                                            != null)
                            .findFirst();
            if (leaderless.isPresent() && !(client.isReadOnly() && command.has(Flag.READONLY))) {
                return awaitLeader(leaderless.get().index(), client, request);
            }
            if (command.route() == Route.BY_CURSOR) {
                return admitScan(lane, client, command, request, covered);
            }
            if (covered.isEmpty()) {
                return redirectAllKeys(client, request);
            }
            gather =
                    new Gather(
                            command,
                            covered,
                            lane.keyspace().random(),
                            executor.limits().commandBytesMax());
            client.gather = gather;
        }
        if (!gather.isComplete()) {
            try {
                return admit(lane, client, command, request, gather.slot());
            } catch (CommandException e) {
                gather.fail(e.reply());
            }
        }
        client.gather = null;
        lane.outbox().reply(client, gather::writeTo);
        return false;
    }

    private boolean admitScan(
            Lane lane, Client client, Command command, byte[][] request, List<Integer> covered) {
        long cursor = ScanOptions.cursor(request[1]);
        boolean resumes = cursor != 0 && Database.isCursor(cursor);
        if (!resumes && covered.isEmpty()) {
            return redirectAllKeys(client, request);
        }
        int slot = resumes ? Database.slotOf(cursor) : covered.getFirst();
        client.nextScanSlot = covered.stream().filter(first -> first > slot).findFirst().orElse(0);
        return admit(lane, client, command, request, slot);
    }

    /**
     * Redirects to any leader, or waits for one. No lane may run the request for its shard alone.
     */
    private boolean redirectAllKeys(Client client, byte[][] request) {
        for (Topology.Shard shard : cluster.topology().shards()) {
            String moved = moved(shard.firstSlot());
            if (moved != null) {
                throw new CommandException(moved);
            }
        }
        return awaitLeader(0, client, request);
    }

    /** Returns the first slots of the shards that this node leads, or else may read. */
    private List<Integer> coveredSlots(Client client, Command command) {
        Topology topology = cluster.topology();
        List<Integer> led = firstSlots(topology, shard -> topology.self().equals(shard.leader()));
        return led.isEmpty() && allowsStaleRead(client, command)
                ? firstSlots(topology, shard -> executor.lanes().ofShard(shard.index()) != null)
                : led;
    }

    private static List<Integer> firstSlots(Topology topology, Predicate<Topology.Shard> filter) {
        return topology.shards().stream().filter(filter).map(Topology.Shard::firstSlot).toList();
    }

    /** A replica that does not lead sees no events, so it cannot serve watched keys. */
    private boolean allowsStaleRead(Client client, Command command) {
        if (!client.isReadOnly()) {
            // Clients such as Jedis scan the replicas too, and do not follow a redirection there.
            return command.route() == Route.BY_CURSOR
                    && client.transaction() == null
                    && onlyFollows();
        }
        Transaction transaction = client.transaction();
        return (transaction != null && command.has(Flag.RUNS_TRANSACTION))
                ? executor.watches().keysOf(client).isEmpty()
                        && transaction.queue().stream()
                                .noneMatch(queued -> queued.command().mayWrite())
                : command.has(Flag.READONLY);
    }

    private boolean onlyFollows() {
        return cluster.topology().shards().stream()
                .allMatch(shard -> moved(shard.firstSlot()) != null);
    }

    /** The time counts per shard, so that the requests of a pipeline do not wait one by one. */
    private boolean mayWaitFor(int shard) {
        long now = executor.clock().read(System.nanoTime());
        return Math.abs(now - leaderlessSince.computeIfAbsent(shard, _ -> now))
                < ELECTION_MILLIS_MAX;
    }

    /** Returns whether a lane is the current one, and otherwise moves the client to it. */
    private static boolean runsIn(Lane lane, Lane current, Client client, byte[][] request) {
        if (!lane.equals(current)) {
            client.moveTo(lane, request);
        }
        return lane.equals(current);
    }
}
