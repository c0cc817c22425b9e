package dev.logkv.cluster;

import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * Identifies a shard among those of all clusters.
 *
 * @param count the number of shards in the cluster
 */
record ShardId(UUID cluster, int index, int count) {
    /** Returns the id of the Raft group, so that a node rejects the messages of other clusters. */
    RaftGroupId group() {
        return RaftGroupId.valueOf(
                new UUID(
                        cluster.getMostSignificantBits(),
                        cluster.getLeastSignificantBits() + index));
    }

    @Override
    public String toString() {
        return "shard " + index;
    }
}
