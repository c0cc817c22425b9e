package dev.logkv.cluster;

import dev.logkv.server.spi.NodeSettings;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;

/**
 * Founds a cluster of one node, from the stores in its directory. It can be repeated after a crash.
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
        LogEntryProto configuration =
                LogEntryProto.newBuilder()
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder()
                                        .addPeers(
                                                placement
                                                        .members()
                                                        .getFirst()
                                                        .peer()
                                                        .getRaftPeerProto()))
                        .build();
        for (int index = 0; index < shards; index++) {
            ShardId shard = placement.shard(index);
            DurableFiles.createDirectories(directory.shard(index));
            ReplicaStore.found(
                    directory.store(index),
                    shard,
                    node.storeOptions().apply(directory.store(index)),
                    node.preparer(),
                    placement);
            directory.raft(shard).create(configuration);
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
