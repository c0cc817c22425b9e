package dev.logkv.server.control;

import dev.logkv.Durability;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.load.SnapshotFile;
import dev.logkv.server.node.DiskBound;
import dev.logkv.server.node.Stores;
import dev.logkv.server.spi.Cluster;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the introspection commands report about how a server was set up.
 *
 * @param cluster null for a standalone server
 * @param sentinelName null unless the node serves Sentinel clients
 * @param address returns the address on which the server listens
 * @param ioThreads the number of socket I/O threads, including the event loop
 * @param portSettings the fixed parameters of {@code CONFIG} about sockets, TLS and files
 */
public record Deployment(
        Stores stores,
        DiskBound diskBound,
        @Nullable Cluster cluster,
        @Nullable String sentinelName,
        Durability durability,
        Supplier<InetSocketAddress> address,
        int ioThreads,
        Map<String, String> portSettings,
        Compactions compactions,
        Backups backups,
        @Nullable SnapshotFile snapshotFile) {

    /** Returns whether the server acts as a Redis Cluster node, which redirects clients. */
    public boolean redirects() {
        return cluster != null && sentinelName == null;
    }

    /** Returns whether this is a standalone server that has no store yet. */
    public boolean isLoading() {
        return cluster == null && stores.standalone() == null;
    }

    /** Returns how many databases clients may use. */
    public int databases() {
        return cluster == null ? Keyspace.DATABASES : Keyspace.databasesOf(cluster.topology());
    }
}
