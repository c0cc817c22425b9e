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
 * readable without {@code --json-type}. Thread-safe.
 *
 * @param cluster null on a standalone server
 */
public record StoredJson(CommandTable commands, @Nullable Cluster cluster) {

    /**
     * Checks the layout of a store that is about to be served. A cluster that was founded from a
     * store with documents gets their format here.
     */
    public void inspect(LogKV store) {
        if (Layout.allowsJson(new Overlay(store, Long.MAX_VALUE))) {
            commands.enableJson();
            if (cluster != null && cluster.topology().format() < Topology.JSON_FORMAT) {
                var _ = cluster.allowJson(); // after a failure, the next new document asks again
            }
        }
    }

    /** Checks the cluster's format, which another node may have raised. */
    public void inspectFormat() {
        if (cluster != null && cluster.topology().format() >= Topology.JSON_FORMAT) {
            commands.enableJson();
        }
    }
}
