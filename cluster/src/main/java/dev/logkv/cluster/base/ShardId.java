package dev.logkv.cluster.base;

import java.util.UUID;

/**
 * Identifies a shard among those of all clusters.
 *
 * @param generation tells its Raft groups apart: {@link #FOUNDED}, or the version of the placement
 *     that recorded its split or recovery
 */
public record ShardId(UUID cluster, int index, int generation) {
    public static final int FOUNDED = 0;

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
