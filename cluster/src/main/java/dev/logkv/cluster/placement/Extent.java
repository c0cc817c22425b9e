package dev.logkv.cluster.placement;

import dev.logkv.server.spi.SlotRange;

/**
 * The slots of a store.
 *
 * @param evenShards the number of equal shards of which it is one, or 0 after a split
 */
public record Extent(SlotRange slots, int evenShards) {
    public static Extent even(int shard, int shards) {
        return new Extent(SlotRange.even(shard, shards), shards);
    }

    public Extent with(SlotRange other) {
        return other.equals(slots) ? this : new Extent(other, 0);
    }
}
