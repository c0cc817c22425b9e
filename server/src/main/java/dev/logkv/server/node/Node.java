package dev.logkv.server.node;

import dev.logkv.server.acl.UserSource;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.WallClock;
import dev.logkv.server.rank.RankCache;
import dev.logkv.server.spi.Cluster;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The server-wide state that all lanes (the serial executors of the stores) share. Only wiring code
 * takes this record; other classes receive just the components that they use.
 *
 * @param loop the event loop, to which all of this is confined unless a method says otherwise
 * @param cluster null for a standalone server
 * @param sentinelName null unless the node serves Sentinel clients
 */
public record Node(
        ScheduledExecutorService loop,
        @Nullable Cluster cluster,
        @Nullable String sentinelName,
        Limits limits,
        DiskBound diskBound,
        WallClock clock,
        Statistics statistics,
        SlowLog slowLog,
        Monitors monitors,
        Failures failures,
        Clients clients,
        PubSub pubSub,
        Tracking tracking,
        Acl acl,
        BusyScripts busyScripts,
        Pause pause,
        StaleReads staleReads,
        Ticker ticker,
        RankCache ranks) {

    public static Node create(
            ScheduledExecutorService loop,
            @Nullable Cluster cluster,
            @Nullable String sentinelName,
            Limits limits,
            DiskBound diskBound,
            InstantSource time,
            UserSource users) {
        var clock = new WallClock(time);
        var statistics = new Statistics();
        var clients = new Clients(limits, statistics, clock, loop);
        var pubSub = new PubSub(cluster, sentinelName != null);
        var tracking = new Tracking(clients, limits.commandBytesMax());
        var monitors = new Monitors(clients, loop);
        clients.onReset(monitors::remove);
        clients.onReset(pubSub::unsubscribeAll);
        clients.onReset(client -> tracking.set(client, null));
        return new Node(
                loop,
                cluster,
                sentinelName,
                limits,
                diskBound,
                clock,
                statistics,
                new SlowLog(limits.commandBytesMax()),
                monitors,
                new Failures(),
                clients,
                pubSub,
                tracking,
                new Acl(users, clients, pubSub, clock, loop),
                new BusyScripts(),
                new Pause(loop),
                new StaleReads(),
                new Ticker(loop),
                new RankCache(limits.rankBytesMax()));
    }
}
