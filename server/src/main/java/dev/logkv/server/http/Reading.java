package dev.logkv.server.http;

import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.server.control.Deployment;
import dev.logkv.server.measure.Statistics;
import dev.logkv.server.measure.Statistics.Counter;
import dev.logkv.server.measure.Statistics.Gauge;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of a server, read without its event loop.
 *
 * @param stores the statistics of a standalone server's store, or of a node's replicas
 * @param topology null for a standalone server
 */
record Reading(Statistics statistics, List<Stats> stores, @Nullable Topology topology) {

    static Reading of(Deployment deployment, Statistics statistics) {
        Cluster cluster = deployment.cluster();
        return new Reading(
                statistics,
                ofEachStore(deployment.stores(), LogKV::stats),
                cluster == null ? null : cluster.topology());
    }

    /** Applies a function to the stores, except those of replicas that have just been closed. */
    static <T> List<T> ofEachStore(Stores stores, Function<LogKV, T> function) {
        var results = new ArrayList<T>();
        for (LogKV store : stores.all()) {
            try {
                results.add(function.apply(store));
            } catch (IllegalStateException closed) {
                if (stores.standalone() != null) {
                    throw closed;
                }
            }
        }
        return results;
    }

    /** Returns all quantities but the event loop's delay. */
    Map<Quantity, Double> quantities() {
        var values = new EnumMap<Quantity, Double>(Quantity.class);
        for (Quantity quantity : Quantity.values()) {
            values.put(quantity, get(quantity));
        }
        return values;
    }

    double get(Quantity quantity) {
        Runtime runtime = Runtime.getRuntime();
        return switch (quantity) {
            case COMMANDS -> (double) statistics.get(Counter.TOTAL_COMMANDS_PROCESSED);
            case ERRORS -> (double) statistics.get(Counter.TOTAL_ERROR_REPLIES);
            case FAILED_COMMITS -> (double) statistics.get(Counter.FAILED_COMMITS);
            case REJECTED_CONNECTIONS -> (double) statistics.get(Counter.REJECTED_CONNECTIONS);
            case EVICTED_CLIENTS -> (double) statistics.get(Counter.EVICTED_CLIENTS);
            case APPENDED_BYTES -> sum(stats -> stats.tree().appendedBytes());
            case FLUSHED_BYTES -> sum(stats -> stats.tree().flushedBytes());
            case COMPACTED_BYTES -> sum(stats -> stats.tree().mergeWrittenBytes());
            case THROTTLED_SECONDS -> sum(stats -> stats.tree().pausedMicros()) / 1e6;
            case STALLED_SECONDS -> sum(stats -> stats.tree().stoppedMicros()) / 1e6;
            case CACHE_HITS -> (double) Stores.cache(stores).hits();
            case CACHE_MISSES -> (double) Stores.cache(stores).misses();
            case DISK_READS -> (double) Stores.cache(stores).diskReads().count();
            case DISK_READ_SECONDS -> (double) Stores.cache(stores).diskReads().totalNanos() / 1e9;
            case DISK_READS_IN_FLIGHT -> Stores.cache(stores).diskReadsInFlight();
            case PARKED_CLIENTS -> (double) statistics.get(Gauge.PARKED_CLIENTS);
            case LOOP_DELAY_SECONDS -> 0;
            case CLIENTS -> (double) statistics.get(Gauge.CONNECTED_CLIENTS);
            case BLOCKED_CLIENTS -> (double) statistics.get(Gauge.BLOCKED_CLIENTS);
            case HEAP_BYTES -> (double) (runtime.totalMemory() - runtime.freeMemory());
            case MEMTABLE_BYTES -> sum(Stats::indexBytes);
            case DISK_BYTES -> sum(Stats::diskBytes);
            case RECLAIMABLE_BYTES -> sum(Stats::reclaimableBytes);
            case TABLE_BYTES -> sum(stats -> stats.tree().bytes());
            case LAG_ENTRIES -> lagMax(_ -> true);
            case OWN_LAG_ENTRIES -> lagMax(this::isOwn);
        };
    }

    private double sum(ToLongFunction<Stats> value) {
        return (double) stores.stream().mapToLong(value).sum();
    }

    private boolean isOwn(Copy copy) {
        return topology != null && copy.member().equals(topology.self());
    }

    private double lagMax(Predicate<Copy> filter) {
        if (topology == null) {
            return 0;
        }
        return topology.shards().stream()
                .flatMap(shard -> shard.copies().stream())
                .filter(filter.and(copy -> copy.appliedIndex() >= 0))
                .mapToDouble(Copy::lag)
                .max()
                .orElse(0);
    }
}
