package dev.logkv.server.control.server;

import dev.logkv.Durability;
import dev.logkv.server.connection.Clients;
import dev.logkv.server.connection.Limits;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.keyspace.EvictionPolicy;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.node.BusyScripts;
import dev.logkv.server.node.DiskBound;
import dev.logkv.server.node.NotificationClasses;
import dev.logkv.server.node.PubSub;
import dev.logkv.server.node.SlowLog;
import dev.logkv.server.node.StaleReads;
import dev.logkv.server.node.TrackingTable;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.Searches;
import dev.logkv.server.type.stream.StreamNodeLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** The table of all parameters of {@code CONFIG}. Changes last until the server stops. */
public final class Settings {
    /** The only parameter that a cluster replicates and stores. */
    static final String NOTIFICATIONS = "notify-keyspace-events";

    private static final String IMMUTABLE = "can't set immutable config";
    private static final String NO_EVICTION =
            "the data is on disk, and keys are never evicted for memory; use --max-disk";

    /** Redis's minimum for {@code proto-max-bulk-len}. */
    private static final int BULK_LIMIT_BYTES_MIN = 1 << 20;

    private Settings() {}

    public static List<Setting> of(
            Statistics statistics,
            Clients clients,
            SlowLog slowLog,
            BusyScripts busyScripts,
            TrackingTable tracked,
            PubSub pubSub,
            StaleReads staleReads,
            Deployment deployment,
            StreamNodeLimits nodeLimits,
            Searches searches,
            PersistenceCommands persistence) {
        return Stream.of(
                        adjustable(clients, slowLog, tracked, pubSub),
                        streamNodes(nodeLimits),
                        List.copyOf(SearchSettings.of(searches).values()),
                        List.of(busyThreshold(busyScripts), persistence.saveSetting()),
                        LatencyCommands.settings(statistics),
                        List.of(evictionPolicy(deployment.diskBound()), staleReads(staleReads)),
                        fixed(deployment),
                        connections(clients, deployment),
                        encodingThresholds())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Parses a value of {@code notify-keyspace-events}.
     *
     * @throws IllegalArgumentException if the value is invalid
     */
    static NotificationClasses parseNotifications(String text) {
        NotificationClasses classes = NotificationClasses.parse(text);
        if (classes == null) {
            throw new IllegalArgumentException(
                    "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
        }
        return classes;
    }

    private static List<Setting> adjustable(
            Clients clients, SlowLog slowLog, TrackingTable tracked, PubSub pubSub) {
        int bulkBytesMax = clients.limits().bulkBytesMax();
        return List.of(
                notifications(pubSub),
                Setting.integer(
                        "slowlog-log-slower-than",
                        -1,
                        Long.MAX_VALUE,
                        slowLog::thresholdMicros,
                        slowLog::setThresholdMicros),
                Setting.integer(
                        "slowlog-max-len",
                        0,
                        Long.MAX_VALUE,
                        slowLog::lengthMax,
                        slowLog::setLengthMax),
                Setting.integer(
                        "timeout",
                        0,
                        Integer.MAX_VALUE,
                        clients::idleSecondsMax,
                        clients::setIdleSecondsMax),
                Setting.integer(
                        "maxclients",
                        1,
                        // Exceeding the startup limit could exhaust the file descriptors.
                        clients.limits().clientsMax(),
                        clients::countMax,
                        clients::setCountMax),
                Setting.integer(
                        "tracking-table-max-keys",
                        0,
                        Long.MAX_VALUE,
                        tracked::keysMax,
                        tracked::setKeysMax),
                Setting.memory(
                        "proto-max-bulk-len",
                        Math.min(BULK_LIMIT_BYTES_MIN, bulkBytesMax),
                        bulkBytesMax,
                        clients::bulkBytesMax,
                        bytes -> clients.setBulkBytesMax((int) bytes)));
    }

    private static List<Setting> connections(Clients clients, Deployment deployment) {
        Limits limits = clients.limits();
        String reason = "it is derived from the heap size (-Xmx)";
        var settings = new ArrayList<Setting>();
        settings.add(
                Setting.integer(
                        "tcp-keepalive",
                        0,
                        Clients.KEEP_ALIVE_SECONDS_MAX,
                        clients::keepAliveSeconds,
                        seconds -> clients.setKeepAliveSeconds((int) seconds)));
        settings.add(
                Setting.fixed(
                        "client-query-buffer-limit",
                        () -> Long.toString(limits.inputBytesMax()),
                        reason));
        settings.add(
                Setting.fixed(
                        "client-output-buffer-limit",
                        () ->
                                "normal %s 0 0 slave %<s 0 0 pubsub %<s 0 0"
                                        .formatted(limits.clientOutputBytesMax()),
                        reason));
        deployment
                .portSettings()
                .forEach((name, value) ->
                        settings.add(Setting.fixed(name, () -> Text.utf8(value), IMMUTABLE)));
        return settings;
    }

    private static List<Setting> streamNodes(StreamNodeLimits limits) {
        return List.of(
                Setting.integer(
                        "stream-node-max-entries",
                        0,
                        Long.MAX_VALUE,
                        limits::entriesMax,
                        limits::setEntriesMax),
                Setting.memory(
                        "stream-node-max-bytes",
                        0,
                        Long.MAX_VALUE,
                        limits::bytesMax,
                        limits::setBytesMax));
    }

    private static Setting notifications(PubSub pubSub) {
        return new Setting(
                List.of(NOTIFICATIONS),
                () -> pubSub.notifications().setting(),
                text -> pubSub.setNotifications(parseNotifications(text)));
    }

    private static Setting busyThreshold(BusyScripts scripts) {
        return Setting.integer(
                        "busy-reply-threshold",
                        0,
                        Long.MAX_VALUE,
                        scripts::thresholdMillis,
                        scripts::setThresholdMillis)
                .withAlias("lua-time-limit");
    }

    private static Setting evictionPolicy(DiskBound bound) {
        return new Setting(
                List.of("maxmemory-policy"),
                () -> bound.policy().label(),
                text -> bound.setPolicy(EvictionPolicy.parse(text)));
    }

    private static Setting staleReads(StaleReads reads) {
        return Setting.toggle("replica-serve-stale-data", reads::areAllowed, reads::setAllowed)
                .withAlias("slave-serve-stale-data");
    }

    private static List<Setting> fixed(Deployment deployment) {
        return List.of(
                Setting.fixed(
                        "databases", () -> Integer.toString(deployment.databases()), IMMUTABLE),
                Setting.fixed(
                        "cluster-enabled", () -> deployment.redirects() ? "yes" : "no", IMMUTABLE),
                Setting.fixed(
                        "cluster-require-full-coverage", () -> "no", "shards fail independently"),
                Setting.fixed(
                        "io-threads", () -> Integer.toString(deployment.ioThreads()), IMMUTABLE),
                Setting.fixed(
                        "port",
                        () -> Integer.toString(deployment.address().get().getPort()),
                        IMMUTABLE),
                Setting.fixed(
                        "appendonly", () -> "yes", "the write-ahead log cannot be turned off"),
                Setting.fixed(
                        "appendfsync",
                        () ->
                                deployment.cluster() != null
                                                || deployment.durability() == Durability.SYNC
                                        ? "always"
                                        : "everysec",
                        deployment.cluster() != null
                                ? "a cluster fsyncs every write"
                                : "it is chosen at startup, with --sync"),
                Setting.memory(
                        "maxmemory", 0, Long.MAX_VALUE, () -> 0, Settings::requireNoMemoryLimit),
                Setting.fixed(
                        "max-disk",
                        () -> Long.toString(deployment.diskBound().bytesMax()),
                        "it is chosen at startup, with --max-disk"));
    }

    private static void requireNoMemoryLimit(long bytes) {
        if (bytes != 0) {
            throw new IllegalArgumentException(NO_EVICTION);
        }
    }

    /**
     * Returns the settings that tune Redis's in-memory encodings. They are accepted for
     * compatibility, and have no effect.
     */
    private static List<Setting> encodingThresholds() {
        return List.of(
                listpack("hash-max-listpack-entries", 0, 512),
                listpack("hash-max-listpack-value", 0, 64),
                listpack("zset-max-listpack-entries", 0, 128),
                listpack("zset-max-listpack-value", 0, 64),
                listpack("list-max-listpack-size", Integer.MIN_VALUE, -2),
                withoutEffect("list-compress-depth", 0, 0),
                withoutEffect("hll-sparse-max-bytes", 0, 3000),
                withoutEffect("set-max-listpack-entries", 0, 128),
                withoutEffect("set-max-listpack-value", 0, 64),
                withoutEffect("set-max-intset-entries", 0, 512));
    }

    private static Setting listpack(String name, long min, long initial) {
        return withoutEffect(name, min, initial).withAlias(name.replace("listpack", "ziplist"));
    }

    private static Setting withoutEffect(String name, long min, long initial) {
        long[] value = {initial};
        LongConsumer setter = changed -> value[0] = changed;
        return name.endsWith("-value") || name.endsWith("-bytes")
                ? Setting.memory(name, min, Long.MAX_VALUE, () -> value[0], setter)
                : Setting.integer(name, min, Long.MAX_VALUE, () -> value[0], setter);
    }
}
