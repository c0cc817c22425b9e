package dev.logkv.server.routing;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.ClientState.Reason;
import dev.logkv.server.connection.ClientState.Waiting;
import dev.logkv.server.connection.Pending;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the shards' leaders, as far as this node knows them, and holds the requests and actions
 * that wait for an election.
 */
final class Leaders {

    /** For how long the requests of a shard without a leader wait before they fail. */
    private static final long ELECTION_MILLIS_MAX = 3_000;

    private record Election(int shard, Runnable afterwards) {}

    private final Cluster cluster;
    private final WallClock clock;

    /** The clients that wait for a leader, oldest first. */
    private final Set<Client> waiting = new LinkedHashSet<>();

    private final List<Election> elections = new ArrayList<>();

    /** The time at which the wait for each leaderless shard began, in epoch milliseconds. */
    private final Map<Integer, Long> leaderlessSince = new HashMap<>();

    private boolean isStopped;

    Leaders(Cluster cluster, WallClock clock) {
        this.cluster = cluster;
        this.clock = clock;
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

    SlotRange slotsOf(int shard) {
        return cluster.topology().shards().get(shard).slots();
    }

    /** Resets a shard's election wait, because this node now leads the shard. */
    void served(int shard) {
        leaderlessSince.remove(shard);
    }

    /**
     * Makes a request wait until the next {@link #retry}.
     *
     * @throws CommandException if the shard has been without a leader for too long
     */
    void await(int shard, Client client, Run request) {
        if (!mayWaitFor(shard)) {
            throw new CommandException("CLUSTERDOWN The cluster is down");
        }
        hold(client, request);
    }

    /**
     * Makes a request wait until the next {@link #retry}, without checking the election timeout.
     */
    void hold(Client client, Run request) {
        waiting.add(client);
        client.input().hold(new Pending(request, null));
        client.beginWait(new Waiting(Reason.LEADER, 0, () -> waiting.remove(client)));
    }

    /** Runs an action once a shard has a leader, or is no longer expected to get one soon. */
    void afterElection(int shard, Runnable action) {
        if (expectsElection(shard)) {
            elections.add(new Election(shard, action));
        } else {
            action.run();
        }
    }

    /** Returns whether a shard has no leader, but is expected to get one soon. */
    boolean expectsElection(int shard) {
        return cluster.topology().shards().get(shard).leader() == null
                && !isStopped
                && mayWaitFor(shard);
    }

    boolean hasWaiters() {
        return !waiting.isEmpty() || !elections.isEmpty();
    }

    /**
     * Stops waiting for elections. Pending {@link #afterElection} actions run at the next {@link
     * #retry}.
     */
    void stop() {
        isStopped = true;
    }

    /** Routes the waiting requests again. */
    void retry() {
        List<Topology.Shard> shards = cluster.topology().shards();
        leaderlessSince.keySet().removeIf(shard -> moved(shards.get(shard).firstSlot()) != null);
        List<Election> awaited = List.copyOf(elections);
        elections.clear();
        awaited.forEach(election -> afterElection(election.shard(), election.afterwards()));
        for (Client client : List.copyOf(waiting)) {
            client.resume();
        }
    }

    /**
     * Returns whether a request may still wait for a shard's election. The timeout is per shard, so
     * pipelined requests do not each wait for the full time.
     */
    private boolean mayWaitFor(int shard) {
        long now = clock.read(System.nanoTime());
        return Math.abs(now - leaderlessSince.computeIfAbsent(shard, _ -> now))
                < ELECTION_MILLIS_MAX;
    }
}
