package dev.logkv.server.http;

import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.health.Warning;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Shard;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** The meters of a node's view of its cluster, and of its replicas. Not thread-safe. */
final class ClusterMetrics implements AutoCloseable {
    private final MeterRegistry registry;
    private final Cluster cluster;
    private final Map<Replica, StoreMetrics> bound = new HashMap<>();

    // Both are captured by update(), so that the gauges of one scrape are consistent.
    private Topology current;
    private Diagnosis diagnosis;

    ClusterMetrics(MeterRegistry registry, Cluster cluster) {
        this.registry = registry;
        this.cluster = cluster;
        current = cluster.topology();
        diagnosis = new Diagnosis(current);
        count("members", "Nodes of the cluster", topology -> topology.members().stream());
        count(
                "reachable.members",
                "Nodes that answer this one, including itself",
                topology -> topology.members().stream().filter(Member::isReachable));
        count("shards", "Shards of the cluster", topology -> topology.shards().stream());
        count(
                "leaderless.shards",
                "Shards for which this node knows no leader",
                topology -> topology.shards().stream().map(Shard::leader).filter(Objects::isNull));
        count(
                "unsettled.shards",
                "Shards whose replicas or leader are not where they are assigned",
                topology -> topology.shards().stream().filter(shard -> !shard.isSettled()));
        String self = current.self();
        Gauge.builder(
                        "logkv.cluster.healthy",
                        () -> diagnosis.verdict() == Diagnosis.Verdict.HEALTHY ? 1 : 0)
                .description("1 if there is no warning, so that any one node may stop")
                .register(registry);
        Gauge.builder("logkv.cluster.ready", () -> diagnosis.whyNotReady(self) == null ? 1 : 0)
                .description("1 if this node's replicas vote and have caught up")
                .register(registry);
        for (Warning.Kind kind : Warning.Kind.values()) {
            Gauge.builder("logkv.cluster.warnings", () -> diagnosis.count(kind))
                    .description("The warnings of 'logkv cluster status'")
                    .tag("kind", kind.label())
                    .register(registry);
        }
    }

    /**
     * Prepares a scrape: reads the topology, registers meters for new replicas, and removes the
     * meters of departed replicas.
     */
    void update(List<Replica> replicas) {
        current = cluster.topology();
        diagnosis = new Diagnosis(current);
        bound.forEach((replica, metrics) -> {
            if (!replicas.contains(replica)) {
                metrics.close();
            }
        });
        bound.keySet().retainAll(replicas);
        for (Replica replica : replicas) {
            try {
                bound.computeIfAbsent(replica, _ -> StoreMetrics.of(registry, replica, cluster));
            } catch (IllegalStateException _) {
                // Skip a replica that has just been detached, and whose store is closed.
            }
        }
    }

    @Override
    public void close() {
        bound.values().forEach(StoreMetrics::close);
        bound.clear();
    }

    private void count(String name, String description, Function<Topology, Stream<?>> items) {
        Gauge.builder("logkv.cluster." + name, () -> items.apply(current).count())
                .description(description)
                .register(registry);
    }
}
