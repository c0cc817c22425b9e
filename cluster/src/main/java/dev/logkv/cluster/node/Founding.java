package dev.logkv.cluster.node;

import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.cluster.raft.Voter;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.cluster.replica.ShardDirectory;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;

/**
 * Founds a cluster of one node, from the stores in its directory. The identity is written last, so
 * a crash leaves a directory that is not a member of the new cluster, and the founding can be
 * repeated.
 */
final class Founding {
    private Founding() {}

    /**
     * Gives the stores a new cluster id and empty logs. With their old applied indexes, they would
     * skip the new logs' entries.
     *
     * @param settings the replicated parameters of {@code CONFIG}
     */
    static Identity found(
            NodeDirectory directory,
            NodeSettings node,
            String id,
            int shards,
            Map<String, String> settings)
            throws IOException {
        var identity = new Identity(UUID.randomUUID(), id, node.address());
        Placement placement = Placement.ofFounder(identity, shards, settings);
        LogEntry configuration = LogEntry.firstConfiguration(Voter.of(id, node.address()));
        for (int index = 0; index < shards; index++) {
            ShardDirectory files = directory.shard(placement.shard(index));
            DurableFiles.createDirectories(files.root());
            ReplicaStore.found(
                    files.store(),
                    files.shard(),
                    node.storeOptions().apply(files.store()),
                    node.preparer(),
                    placement);
            files.raft().create(configuration);
        }
        directory.becomeMember(identity, placement);
        Problems.info(
                "founded the cluster "
                        + identity.cluster()
                        + " with "
                        + shards
                        + (shards == 1 ? " shard" : " shards"));
        return identity;
    }
}
