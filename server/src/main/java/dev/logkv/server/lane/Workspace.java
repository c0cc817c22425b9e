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
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.Ticker;
import dev.logkv.server.rank.RankIndex;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The objects that the components of one {@link Lane} share. The fields up to {@code roundBytesMax}
 * belong to the lane, and the rest are server-wide. It also decides which requests run on a shard
 * thread.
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
        SlowLog slowLog,
        ShardThreads threads,
        Parking parking,
        CommitMemory memory) {

    // A round with fewer than FEW_COMMANDS commands may take FEW_COMMANDS_TIME_FACTOR times its
    // time limit, so that slow commands still share a commit.
    private static final int FEW_COMMANDS = 8;
    private static final int FEW_COMMANDS_TIME_FACTOR = 50;

    /** Returns whether a round that has run some commands is within its limits of time and size. */
    boolean isWithin(int commands, long elapsedNanos, long outputBytes, long bytesMax) {
        long countedNanos =
                commands < FEW_COMMANDS ? elapsedNanos / FEW_COMMANDS_TIME_FACTOR : elapsedNanos;
        return countedNanos < clients.limits().roundNanosMax()
                && Math.max(keyspace.overlay().bytes(), outputBytes) < bytesMax
                && !keyspace.overlay().isRoundFull();
    }

    Loaders loaders() {
        return parking.loaders();
    }

    /**
     * Returns whether a request should run on a shard thread. Normally that helps only with several
     * shards, which can then run in parallel. A request that needs several commits always gets a
     * thread, even if no shard threads are configured.
     */
    boolean prefersThread(Run request) {
        return request.place() == Retry.Place.THREAD
                || (keyspace.isPartial()
                        && threads.isEnabled()
                        && request.place() == Retry.Place.ANY);
    }

    /**
     * Returns whether a request may run on a shard thread now. It may not while a client uses
     * {@code MONITOR}, which needs a single execution order. Nor may it during a pause or write
     * stall, because the stall's timer would race with the thread in the committer's free-space
     * check.
     */
    boolean mayOffload(Client client, Run request) {
        return monitors.isEmpty() && !pause.isActive() && isLocal(client, request);
    }

    boolean isLocal(Client client, Run request) {
        return backend.runsOnThread(request, client.session(), keyspace.slots());
    }
}
