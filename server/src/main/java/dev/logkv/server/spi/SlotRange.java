package dev.logkv.server.spi;

/** The hash slots of a shard. Both bounds are inclusive. */
public record SlotRange(int first, int last) {
    public static final SlotRange ALL = new SlotRange(0, Topology.SLOTS - 1);

    /** Returns the slots of a shard in a cluster that has never had a split. */
    public static SlotRange even(int shard, int shards) {
        return new SlotRange(
                Topology.firstSlot(shard, shards), Topology.firstSlot(shard + 1, shards) - 1);
    }

    public boolean contains(int slot) {
        return first <= slot && slot <= last;
    }

    public int count() {
        return last - first + 1;
    }

    /**
     * Returns the slots that a split gives to the new shard. This range must have at least two
     * slots.
     */
    public SlotRange upperHalf() {
        return new SlotRange(first + count() / 2, last);
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
