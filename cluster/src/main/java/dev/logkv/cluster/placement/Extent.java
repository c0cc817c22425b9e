package dev.logkv.cluster.placement;

import dev.logkv.server.spi.SlotRange;

/**
 * The range of hash slots that a shard's store covers.
 *
 * @param evenShards the number of shards if the range comes from dividing all slots evenly, or 0
 *     after a split
 */
public record Extent(SlotRange slots, int evenShards) {
    public static Extent even(int shard, int shards) {
        return new Extent(SlotRange.even(shard, shards), shards);
    }

    public Extent with(SlotRange other) {
        return other.equals(slots) ? this : new Extent(other, 0);
    }
}
