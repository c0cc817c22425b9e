package dev.logkv.cluster.base;

import java.util.UUID;

/**
 * Identifies a shard's Raft group, uniquely across clusters.
 *
 * @param generation distinguishes the successive Raft groups of one shard. It is {@link #FOUNDED}
 *     for a group created with the cluster. For a group created by a split or a recovery, it is the
 *     version of the placement that recorded that change
 */
public record ShardId(UUID cluster, int index, int generation) {
    public static final int FOUNDED = 0;

    /**
     * Returns the id of the Raft group. It is derived from the cluster's id, so that a node rejects
     * the Raft messages of other clusters.
     */
    public UUID group() {
        return new UUID(
                cluster.getMostSignificantBits() + generation,
                cluster.getLeastSignificantBits() + index);
    }

    @Override
    public String toString() {
        return "shard " + index;
    }
}
