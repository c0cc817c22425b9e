package dev.logkv.server;

import dev.logkv.server.client.Endpoint;
import dev.logkv.server.spi.NodeSettings;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link ServerOptions} that only a node of a cluster has. Null means not given.
 *
 * @param shards set to found a cluster
 * @param member set to join one
 * @param lostCluster set to found one from what a node has of that cluster
 */
record ClusterOptions(
        @Nullable Integer shards,
        @Nullable Endpoint member,
        @Nullable String lostCluster,
        @Nullable Integer raftPort,
        @Nullable String host,
        NodeSettings.@Nullable Credentials credentials) {

    ClusterOptions {
        if (shards != null && member != null) {
            throw new IllegalArgumentException(
                    "a node either founds a cluster or joins one, not both");
        }
        if (lostCluster != null && (shards != null || member != null)) {
            throw new IllegalArgumentException(
                    "a node that recovers a cluster neither founds nor joins one");
        }
    }

    boolean foundsOrJoins() {
        return shards != null || member != null || lostCluster != null;
    }

    boolean describesNode() {
        return raftPort != null || host != null || credentials != null;
    }
}
