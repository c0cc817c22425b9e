package dev.logkv.server.lane;

import dev.logkv.server.connection.Client;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Outbox;
import dev.logkv.server.connection.Request.Run;
import dev.logkv.server.connection.Retry;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.node.Failures;
import dev.logkv.server.node.Monitors;
import dev.logkv.server.node.Pause;
import dev.logkv.server.node.Ticker;
import dev.logkv.server.rank.RankIndex;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of one lane have in common: first its own state, and then what all lanes share. It
 * also decides which requests run on a shard thread.
 *
 * @param deliveries null unless this is the lane of a replica that serves Sentinel clients
 * @param roundBytesMax a round ends after the command whose writes or replies reach this size
 */
record Workspace(
        Scheduler lane,
        Backend backend,
        Keyspace keyspace,
        Outbox outbox,
        Watches watches,
        BlockedClients blocked,
        Publisher publisher,
        Rehearsals rehearsals,
        Lookups lookups,
        RankIndex ranks,
        Divisions divisions,
        CommandTimer timer,
        RoundClock roundClock,
        @Nullable Deliveries deliveries,
        long roundBytesMax,
        ScheduledExecutorService loop,
        WallClock clock,
        Clients clients,
        Statistics statistics,
        Failures failures,
        Pause pause,
        Ticker ticker,
        Monitors monitors,
        ShardThreads threads,
        Parking parking,
        CommitMemory memory) {

    Loaders loaders() {
        return parking.loaders();
    }

    /**
     * A store with all keys has no other to run beside. But a request that commits in parts gets a
     * thread in any case, even if the node has been given none.
     */
    boolean prefersThread(Run request) {
        return request.place() == Retry.Place.THREAD
                || (keyspace.isPartial()
                        && threads.isEnabled()
                        && request.place() == Retry.Place.ANY);
    }

    /**
     * Monitors expect one order of execution. A stall's timer asks the committer for room, as a
     * shard thread would.
     */
    boolean mayOffload(Client client, Run request) {
        return monitors.isEmpty() && !pause.isActive() && isLocal(client, request);
    }

    boolean isLocal(Client client, Run request) {
        return backend.runsOnThread(request, client.session(), keyspace.slots());
    }
}
