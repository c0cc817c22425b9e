package dev.logkv.cluster.base;

import java.util.UUID;

/**
 * Identifies a shard among those of all clusters.
 *
 * @param generation tells its Raft groups apart: {@link #FOUNDED}, {@link #SPLIT}, or more after a
 *     recovery
 */
public record ShardId(UUID cluster, int index, int generation) {
    public static final int FOUNDED = 0;
    public static final int SPLIT = 1;

    /** Returns the id of the Raft group, so that a node rejects the messages of other clusters. */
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
