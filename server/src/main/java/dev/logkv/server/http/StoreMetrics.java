package dev.logkv.server.http;

import dev.logkv.LogKV;
import dev.logkv.micrometer.LogKVMetrics;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Shard;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The meters of one store, which are registered until this is closed. */
final class StoreMetrics implements AutoCloseable {
    private final MeterRegistry registry;
    private final Tags tags;
    private final LogKVMetrics engine;
    private final List<Meter> gauges = new ArrayList<>();

    /**
     * Registers the meters.
     *
     * @throws IllegalStateException if the store is closed
     */
    StoreMetrics(MeterRegistry registry, LogKV store, Tags tags) {
        this.registry = registry;
        this.tags = tags;
        engine = new LogKVMetrics(store, "server", tags);
        engine.bindTo(registry);
        add(
                Gauge.builder("logkv.server.headroom", store::headroomBytes).baseUnit("bytes"),
                "Bytes that can be written before the disk is full");
    }

    /** Registers the meters of a replica's store, and gauges for its leadership, term and lag. */
    static StoreMetrics of(MeterRegistry registry, Replica replica, Cluster cluster) {
        int index = replica.shard();
        var metrics =
                new StoreMetrics(
                        registry, replica.store(), Tags.of("shard", Integer.toString(index)));
        Supplier<Shard> shard = () -> cluster.topology().shards().get(index);
        String self = cluster.topology().self();
        metrics.add(
                Gauge.builder(
                        "logkv.cluster.leader", () -> self.equals(shard.get().leader()) ? 1 : 0),
                "1 if this node leads the shard");
        metrics.add(
                Gauge.builder("logkv.cluster.term", () -> shard.get().term()),
                "The shard's Raft term, which grows with each election");
        metrics.add(
                Gauge.builder("logkv.cluster.lag", () -> lag(shard.get(), self))
                        .baseUnit("entries"),
                "Log entries by which this replica is behind the leader");
        return metrics;
    }

    @Override
    public void close() {
        engine.close();
        gauges.forEach(registry::remove);
    }

    private void add(Gauge.Builder<?> gauge, String description) {
        gauges.add(gauge.description(description).tags(tags).register(registry));
    }

    private static double lag(Shard shard, String member) {
        return shard.copies().stream()
                .filter(copy -> copy.member().equals(member))
                .mapToDouble(Copy::lag)
                .findAny()
                .orElse(Double.NaN);
    }
}
