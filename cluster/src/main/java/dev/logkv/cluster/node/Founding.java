package dev.logkv.cluster.node;

import dev.logkv.LogKV;
import dev.logkv.cluster.base.DurableFiles;
import dev.logkv.cluster.base.Identity;
import dev.logkv.cluster.base.Problems;
import dev.logkv.cluster.placement.Placement;
import dev.logkv.cluster.raft.LogEntry;
import dev.logkv.cluster.raft.Voter;
import dev.logkv.cluster.replica.Clones;
import dev.logkv.cluster.replica.ReplicaStore;
import dev.logkv.cluster.replica.ShardDirectory;
import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Writes the files that make a node a member of a cluster. The identity file is written last, so
 * after a crash the node is not a member of the new cluster yet, and the operation can be repeated.
 */
final class Founding {
    private Founding() {}

    /**
     * Founds a cluster of one node. Its stores get the new cluster id and empty Raft logs. Their
     * applied indexes are reset, or they would skip the first entries of the new logs.
     *
     * @param settings the replicated parameters of {@code CONFIG}
     */
    static Identity found(
            NodeDirectory directory,
            NodeSettings node,
            Identity identity,
            int shards,
            Map<String, String> settings)
            throws IOException {

        create(
                directory,
                node,
                identity,
                Placement.ofFounder(identity, shards, settings),
                node.preparer());
        return identity;
    }

    /** Records that the cluster has added a node. */
    static Identity join(NodeDirectory directory, Identity identity, Placement placement)
            throws IOException {
        directory.becomeMember(identity, placement);
        Problems.info(
                "joined the cluster "
                        + placement.cluster()
                        + " as "
                        + placement.name(identity.id()));
        return identity;
    }

    /** Creates the node's replicas of a new cluster, in which all assigned members vote. */
    static void create(
            NodeDirectory directory,
            NodeSettings node,
            Identity identity,
            Placement placement,
            Consumer<LogKV> preparer)
            throws IOException {
        new Clones(directory.node()).discardIf(_ -> true);
        int shards = placement.replicas().size();
        for (int index = 0; index < shards; index++) {
            List<String> assigned = placement.replicas().get(index);
            if (!assigned.contains(identity.id())) {
                continue;
            }
            List<Voter> voters =
                    placement.members().stream()
                            .filter(member -> assigned.contains(member.id()))
                            .map(member -> Voter.of(member.id(), member.address()))
                            .toList();
            ShardDirectory files = directory.shard(placement.shard(index));
            DurableFiles.createDirectories(files.root());
            ReplicaStore.found(
                    files.store(),
                    files.shard(),
                    node.storeOptions().apply(files.store()),
                    preparer,
                    placement);
            files.raft().create(LogEntry.firstConfiguration(voters));
        }
        directory.becomeMember(identity, placement);
        Problems.info(
                "created the cluster "
                        + identity.cluster()
                        + " with "
                        + shards
                        + (shards == 1 ? " shard" : " shards"));
    }
}
