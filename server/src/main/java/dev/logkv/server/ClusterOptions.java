package dev.logkv.server;

import dev.logkv.server.client.Endpoint;
import dev.logkv.server.net.TlsFiles;
import dev.logkv.server.spi.NodeSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options that decide how a node of a cluster starts. Null means not given.
 *
 * @param shards the number of shards, if this node is to create a cluster
 * @param member the address of an existing member, if this node is to join its cluster
 * @param lostCluster the id of a cluster that has lost its majority, if a new cluster is to be
 *     created from this node's copy of the data
 * @param peers the nodes with which to create a cluster, or whose cluster to join; may be empty
 * @param peerShards the number of shards, if the peers create a new cluster
 * @param sentinelName the master name under which to serve Redis Sentinel clients
 */
record ClusterOptions(
        @Nullable Integer shards,
        @Nullable Endpoint member,
        @Nullable String lostCluster,
        @Nullable Integer raftPort,
        @Nullable NodeName advertised,
        @Nullable TlsFiles tls,
        List<NodeName> peers,
        int peerShards,
        NodeSettings.Policy policy,
        @Nullable String sentinelName) {

    ClusterOptions {
        if (shards != null && member != null) {
            throw new IllegalArgumentException(
                    "a node either creates a cluster or joins one, not both");
        }
        if (!peers.isEmpty() && (shards != null || member != null)) {
            throw new IllegalArgumentException(
                    "a node with a list of peers creates or joins their cluster automatically; do not also set an option to create or join one");
        }
        if (lostCluster != null && (shards != null || member != null)) {
            throw new IllegalArgumentException(
                    "a node that recovers a cluster cannot also create or join one");
        }
        checkSentinel(sentinelName, shards == null ? peerShards : shards);
    }

    static ClusterOptions of(Option.Values values) {
        return new ClusterOptions(
                values.find(Option.SHARDS),
                values.find(Option.MEMBER),
                values.find(Option.LOST_CLUSTER),
                values.find(Option.RAFT_PORT),
                values.find(Option.ADVERTISED),
                values.find(Option.CLUSTER_TLS),
                values.get(Option.PEERS),
                values.get(Option.PEER_SHARDS),
                new NodeSettings.Policy(
                        values.get(Option.ZONE),
                        values.get(Option.ELECTION_TIMEOUT),
                        values.get(Option.REPAIR_AFTER)),
                values.find(Option.SENTINEL_NAME));
    }

    /**
     * Rejects a Sentinel name for a cluster with several shards. Sentinel clients know only one
     * primary, and so could not reach all keys.
     */
    static void checkSentinel(@Nullable String sentinelName, int shards) {
        if (sentinelName != null && shards > 1) {
            throw new IllegalArgumentException(
                    "a Sentinel name needs a cluster with one shard, not " + shards);
        }
    }

    NodeSettings.@Nullable Credentials credentials() {
        return tls == null ? null : tls.renewable();
    }

    boolean foundsOrJoins() {
        return shards != null || member != null || lostCluster != null || !peers.isEmpty();
    }

    boolean describesNode() {
        return raftPort != null
                || advertised != null
                || tls != null
                || sentinelName != null
                || !policy.equals(NodeSettings.Policy.DEFAULT);
    }
}
