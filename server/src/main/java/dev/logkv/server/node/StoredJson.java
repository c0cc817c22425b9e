package dev.logkv.server.node;

import dev.logkv.LogKV;
import dev.logkv.server.command.CommandTable;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.spi.Cluster;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.storage.Overlay;
import org.jspecify.annotations.Nullable;

/**
 * Enables the JSON commands on a server whose data may include documents, so that documents stay
 * readable with {@code --no-json-type}. Thread-safe.
 */
public final class StoredJson {
    private final CommandTable commands;
    private final @Nullable Cluster cluster;
    private volatile int storedVersion;

    /** Creates the instance of a node, or with null that of a standalone server. */
    public StoredJson(CommandTable commands, @Nullable Cluster cluster) {
        this.commands = commands;
        this.cluster = cluster;
    }

    /** Checks the layout of a store that is about to be served. */
    public void inspect(LogKV store) {
        int version = Layout.version(new Overlay(store, Long.MAX_VALUE));
        if (version >= Layout.JSON_VERSION) {
            storedVersion = version;
            commands.enableJson();
        }
    }

    /**
     * Checks the cluster's format, which another node may have raised. A cluster that was founded
     * from a store with documents gets their format here, at the first change of the topology that
     * allows it.
     */
    public void inspectFormat() {
        if (cluster != null && cluster.topology().format() >= Topology.JSON_FORMAT) {
            commands.enableJson();
        }
        if (cluster != null && cluster.topology().format() < storedVersion) {
            var _ = cluster.raiseFormat(storedVersion);
        }
    }
}
