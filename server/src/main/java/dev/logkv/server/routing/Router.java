package dev.logkv.server.routing;

import dev.logkv.server.command.Command;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.command.Flag;
import dev.logkv.server.command.Route;
import dev.logkv.server.command.ScanOptions;
import dev.logkv.server.command.Scope;
import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientSession;
import dev.logkv.server.connection.Gather;
import dev.logkv.server.connection.Intake;
import dev.logkv.server.connection.Owner;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Transaction;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Slots;
import dev.logkv.server.lane.Lane;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routes a request on a cluster node: to a local {@link Lane}, which runs one shard's commands in
 * batches called rounds, or to another node with a {@code MOVED} error.
 */
final class Router {
    private final Cluster cluster;
    private final Lanes lanes;
    private final Leaders leaders;
    private final long gatherBytesMax;

    private final boolean isSentinel;
    private final RandomGenerator random = new SplittableRandom();

    Router(Cluster cluster, Lanes lanes, Leaders leaders, long gatherBytesMax, boolean isSentinel) {
        this.isSentinel = isSentinel;
        this.cluster = cluster;
        this.lanes = lanes;
        this.leaders = leaders;
        this.gatherBytesMax = gatherBytesMax;
    }

    /**
     * Returns a request with its lane, or null if its client now waits for the cluster.
     *
     * @param current see {@link Intake#admit}
     * @throws CommandException if this node does not serve the request
     */
    @Nullable Pending route(Client client, Run request, @Nullable Owner current) {
        if (isSentinel && request.command().has(Flag.NAMES_LEADER) && leaders.expectsElection(0)) {
            leaders.hold(client, request);
            return null;
        }
        // Read the topology once, so that all checks, including that of the lane's slots, agree.
        Topology topology = cluster.topology();
        int shards = topology.shards().size();
        if (request.command().route().spansShards() && shards > 1) {
            return routeToAllKeys(topology, client, request, current);
        }
        int slot = RequestSlots.of(client.session(), request, shards);
        if (slot == Slots.NONE
                && request.runs(client.session(), each -> each.has(Flag.CALLS_FUNCTION))) {
            slot = coveredSlots(topology, client, request.command()).stream().findFirst().orElse(0);
        }
        return slot == Slots.NONE
                ? new Pending(request, laneWithoutKeys(client, request.command(), current))
                : routeToSlot(client, at(topology, request, slot, 0), current);
    }

    /**
     * Returns {@code request} routed to the shard of {@code other}, or null if its keys are not in
     * that shard.
     */
    @Nullable Run routeLike(Run other, Run request) {
        int slot =
                RequestSlots.of(
                        request.command(), request.parsed(), cluster.topology().shards().size());
        return slot != Slots.NONE && other.shard().contains(slot)
                ? request.at(slot, other.shard(), 0)
                : null;
    }

    /**
     * Tries to split a pipeline among shards; see {@link Stretch#fanOut}. A stopping node does not,
     * because a shutdown midway would drop all replies after the first unfinished request.
     */
    boolean fanOut(Client client, Pending first, CommandTable commands) {
        return !lanes.isStopRequested()
                && Stretch.fanOut(client, first, commands, cluster.topology());
    }

    /**
     * Throws if a request may not be queued in a transaction. Waiting for a leader and comparing
     * the slots of different commands are left to {@code EXEC}.
     */
    void checkQueued(Client client, Run request) {
        int shards = cluster.topology().shards().size();
        Command command = request.command();
        if (command.has(Flag.CHANGES_SUBSCRIPTIONS)
                || (command.route().spansShards() && shards > 1)) {
            throw CommandException.notInTransaction();
        }
        int slot = RequestSlots.of(client.session(), request, shards);
        String moved = slot == Slots.NONE ? null : leaders.moved(slot);
        if (moved != null
                && (lanes.ofShard(shardOf(slot)) == null || !allowsStaleRead(client, command))) {
            throw new CommandException(moved);
        }
    }

    /**
     * Returns the lane for a command without keys. Subscriptions change only in the {@linkplain
     * Lanes home lane}, which replies without waiting for a commit, so that no message can overtake
     * the confirmation. Other commands may stay in the current lane, to avoid waiting for its
     * commit.
     */
    private Owner laneWithoutKeys(Client client, Command command, @Nullable Owner current) {
        boolean stays =
                command.route() == Route.CURRENT_LANE
                        || ((client.output().outbox() != null || client.isMidTurn())
                                && command.scope() != Scope.KEY
                                && command.route() != Route.HOME_LANE);
        return stays && current != null ? current : lanes.home();
    }

    private @Nullable Pending routeToSlot(Client client, Run request, @Nullable Owner current) {
        if (client.session().database() != 0 && !request.shard().equals(SlotRange.ALL)) {
            throw new CommandException(
                    "ERR the cluster has been split, and now has only database 0");
        }
        int shard = shardOf(request.slot());
        Lane lane = lanes.ofShard(shard);
        if (lane != null
                && lane.slots().equals(request.shard())
                && mayServe(lane, lane.equals(current), client, request)) {
            if (!lane.equals(current) || !lane.isFollower()) {
                return new Pending(request, lane);
            }
            FollowerReads reads = lanes.followerReads(shard);
            if (reads.hold(client, request)) {
                return null;
            }
            if (reads.admit()) {
                return new Pending(request, lane);
            }
        }
        String moved = leaders.moved(request.slot());
        if (moved != null) {
            throw new CommandException(moved);
        }
        return awaitLeader(shard, client, request);
    }

    /**
     * Returns whether a lane may take a request. A lane learns whether it leads only during a
     * round, so outside a round the answer is optimistic.
     */
    private boolean mayServe(Lane lane, boolean isInRound, Client client, Run request) {
        Command command = request.command();
        if (isInRound) {
            // A follower gets no key events, so it could never wake a blocking read.
            return !lane.isFollower()
                    || (allowsStaleRead(client, command)
                            && !command.asksToBlock(request.arguments())
                            && !lane.hasUnfinishedCommand());
        }
        // Do not queue behind the commit of a deposed leader, which may take long.
        return !lane.isCommitting()
                || leaders.moved(request.slot()) == null
                || allowsStaleRead(client, command);
    }

    private @Nullable Pending awaitLeader(int shard, Client client, Run request) {
        leaders.await(shard, client, request);
        return null;
    }

    /**
     * Routes a whole-keyspace command, such as {@code KEYS}, to each shard for which this node
     * answers, one shard after the other.
     */
    private @Nullable Pending routeToAllKeys(
            Topology topology, Client client, Run request, @Nullable Owner current) {
        Gather gather = request.gather();
        if (gather != null
                && (gather.hasBegun() || gather.clusterShards() == topology.shards().size())) {
            return routeNextPart(topology, client, request, gather, current);
        }
        Command command = request.command();
        // If a shard of this node has no leader, wait until one is elected. Until then no node
        // answers for that shard, so a client that merges all nodes' replies would miss its keys.
        Optional<Topology.Shard> leaderless =
                topology.shards().stream()
                        .filter(shard ->
                                shard.leader() == null
                                        && (isLocal(shard)
                                                || shard.assigned().contains(topology.self())))
                        .findFirst();
        // Skip the wait only for a read from a READONLY client, on a node that leads no shard. A
        // node that leads shards answers only for those, so it must learn who wins the election.
        if (leaderless.isPresent()
                && (!(client.session().isReadOnly() && command.has(Flag.READONLY))
                        || topology.shards().stream()
                                .anyMatch(shard -> topology.self().equals(shard.leader())))) {
            return awaitLeader(leaderless.get().index(), client, request);
        }
        List<Integer> covered = coveredSlots(topology, client, command);
        if (command.route() == Route.BY_CURSOR) {
            return routeScan(topology, client, request, covered, current);
        }
        if (covered.isEmpty()) {
            return redirectAllKeys(client, request);
        }
        var begun = new Gather(command, covered, topology.shards().size(), random, gatherBytesMax);
        return routeNextPart(topology, client, request.with(begun), begun, current);
    }

    private @Nullable Pending routeNextPart(
            Topology topology, Client client, Run request, Gather gather, @Nullable Owner current) {
        if (!gather.isComplete() && gather.clusterShards() != topology.shards().size()) {
            gather.fail("TRYAGAIN the command was not applied: a shard has been split");
        }
        if (!gather.isComplete()) {
            try {
                return routeToSlot(client, at(topology, request, gather.slot(), 0), current);
            } catch (CommandException e) {
                gather.fail(e.reply());
            }
        }
        return new Pending(new Request.Gathered(gather), current == null ? lanes.home() : current);
    }

    private @Nullable Pending routeScan(
            Topology topology,
            Client client,
            Run request,
            List<Integer> covered,
            @Nullable Owner current) {
        long cursor = ScanOptions.cursor(request.arguments()[1]);
        boolean resumes = cursor != 0 && Database.isCursor(cursor);
        if (covered.isEmpty()) {
            return redirectAllKeys(client, request);
        }
        int slot = resumes ? Database.slotOf(cursor) : covered.getFirst();
        int next = covered.stream().filter(first -> first > slot).findFirst().orElse(0);
        return routeToSlot(client, at(topology, request, slot, next), current);
    }

    /**
     * Redirects a whole-keyspace command to any leader, or waits for an election. It is used when
     * this node answers for no shard, where running the command would give a partial result.
     */
    private @Nullable Pending redirectAllKeys(Client client, Run request) {
        for (Topology.Shard shard : cluster.topology().shards()) {
            String moved = leaders.moved(shard.firstSlot());
            if (moved != null) {
                throw new CommandException(moved);
            }
        }
        return awaitLeader(0, client, request);
    }

    /** Returns the first slots of the shards for which this node answers; see {@link Roles}. */
    private List<Integer> coveredSlots(Topology topology, Client client, Command command) {
        Stream<Topology.Shard> covered;
        if (allowsStaleRead(client, command)) {
            var roles = new Roles(topology);
            Topology.Member master = roles.representedBy(roles.self());
            covered = master == null ? Stream.empty() : roles.shardsOf(master).stream();
        } else {
            covered =
                    topology.shards().stream()
                            .filter(shard -> topology.self().equals(shard.leader()));
        }
        return covered.map(Topology.Shard::firstSlot).sorted().toList();
    }

    /**
     * Returns whether a follower may serve a command. A follower gets no key events, so it cannot
     * serve a transaction with watched keys.
     */
    private boolean allowsStaleRead(Client client, Command command) {
        ClientSession session = client.session();
        Transaction transaction = session.transaction();
        if (!session.isReadOnly()) {
            // Allow scans and library listings even without READONLY. Clients such as Jedis scan
            // replicas too, and do not follow redirections when they do.
            boolean listsLibraries = command.has(Flag.ON_LIBRARIES) && command.has(Flag.READONLY);
            return !isSentinel
                    && (command.route() == Route.BY_CURSOR || listsLibraries)
                    && transaction == null
                    && onlyFollows();
        }
        return (transaction != null && command.has(Flag.RUNS_TRANSACTION))
                ? session.watched().keys().isEmpty() && !transaction.has(Command::mayWrite)
                : command.has(Flag.READONLY);
    }

    private boolean onlyFollows() {
        return cluster.topology().shards().stream()
                .allMatch(shard -> leaders.moved(shard.firstSlot()) != null);
    }

    private boolean isLocal(Topology.Shard shard) {
        return lanes.ofShard(shard.index()) != null;
    }

    private static Run at(Topology topology, Run request, int slot, int nextScanSlot) {
        return request.at(slot, topology.shardOf(slot).slots(), nextScanSlot);
    }

    private int shardOf(int slot) {
        return cluster.topology().shardOf(slot).index();
    }
}
