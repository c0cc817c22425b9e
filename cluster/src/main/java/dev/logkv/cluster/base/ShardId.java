package dev.logkv.cluster.base;

import java.util.UUID;

/**
 * Identifies a shard among those of all clusters.
 *
 * @param count the number of shards in the cluster
 */
public record ShardId(UUID cluster, int index, int count) {
    /** Returns the id of the Raft group, so that a node rejects the messages of other clusters. */
    public UUID group() {
        return new UUID(
                cluster.getMostSignificantBits(), cluster.getLeastSignificantBits() + index);
    }

    @Override
    public String toString() {
        return "shard " + index;
    }
}
