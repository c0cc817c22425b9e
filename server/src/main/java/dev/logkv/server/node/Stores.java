package dev.logkv.server.node;

import dev.logkv.Latencies.Latency;
import dev.logkv.LogKV;
import dev.logkv.Stats;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.spi.Replica;
import dev.logkv.server.storage.Overlay;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A standalone server's store, or the stores of a cluster node's replicas. Thread-safe, but callers
 * outside the event loop may find a replica's store closed at any time.
 */
public final class Stores {
    private volatile @Nullable LogKV standalone;
    private final List<Replica> replicas = new CopyOnWriteArrayList<>();

    /**
     * Creates the registry of stores.
     *
     * @param standalone a standalone server's store; null on a cluster node, or while loading
     */
    public Stores(@Nullable LogKV standalone) {
        this.standalone = standalone;
    }

    /** Returns the standalone store; null on a cluster node, and while the server is loading. */
    public @Nullable LogKV standalone() {
        return standalone;
    }

    public void setStandalone(LogKV store) {
        standalone = store;
    }

    public List<LogKV> all() {
        LogKV store = standalone;
        return store == null ? replicas().stream().map(Replica::store).toList() : List.of(store);
    }

    /** Returns the attached replicas, by shard. */
    public List<Replica> replicas() {
        return replicas.stream().sorted(Comparator.comparingInt(Replica::shard)).toList();
    }

    public void attach(Replica replica) {
        replicas.add(replica);
    }

    public void detach(Replica replica) {
        replicas.remove(replica);
    }

    /**
     * Returns the reason why the replicas' keys cannot be divided among more shards, or null if
     * they can.
     */
    public @Nullable String objectionToSplit() {
        for (Replica replica : replicas) {
            var overlay = new Overlay(replica.store(), Long.MAX_VALUE);
            try {
                String objection = new Keyspace(overlay, 1).objectionToSplit();
                if (objection != null) {
                    return objection;
                }
            } finally {
                overlay.drain(); // closes its cursors
            }
        }
        return null;
    }

    /** Returns the key counts of one database in a replica's store. */
    public static Database.Counts counts(Replica replica, int database) {
        return new Keyspace(new Overlay(replica.store(), Long.MAX_VALUE), 1)
                .database(database)
                .counts();
    }

    /** Returns the statistics of the block cache, which all stores of a server share. */
    public static Stats.Cache cache(List<Stats> stores) {
        return stores.isEmpty()
                ? new Stats.Cache(0, 0, 0, 0, 0, new Latency(0, 0, 0, List.of()), 0)
                : stores.getFirst().cache();
    }

    /** Returns the {@link Stats.TreeStats#compressionRatio} of several stores together. */
    public static double compressionRatio(List<Stats> stores) {
        long bytes = stores.stream().mapToLong(stats -> stats.tree().bytes()).sum();
        long uncompressed =
                stores.stream().mapToLong(stats -> stats.tree().uncompressedBytes()).sum();
        return bytes == 0 ? 0 : (double) uncompressed / bytes;
    }
}
