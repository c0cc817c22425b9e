package dev.logkv.cluster.replica;

import dev.logkv.cluster.placement.Extent;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import java.util.Locale;

/**
 * Divides a node's disk bound. Every shard gets a share by its slots, whether or not the node has a
 * replica of it, so that a shard fits on every node wherever it moves. Three quarters of a share
 * are for the store, and one is for the Raft log.
 */
public final class DiskShare {
    /** Leaves the Raft log four times what it grows by between two purges. */
    private static final long BYTES_MIN = 256 << 20;

    private static final int STORE_BYTES_PER_LOG_BYTE = 3;

    private DiskShare() {}

    /**
     * Returns the bound of each store, or 0 if the node has none.
     *
     * @throws IllegalArgumentException if the node's bound is too small
     */
    public static long storeBytesMax(NodeSettings settings, int shards) {
        long bound = settings.storeOptions().apply(settings.directory()).build().diskBytesMax();
        if (bound != 0 && bound / shards < BYTES_MIN) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "the disk limit (--max-disk) of %,d bytes is too low; each shard needs at least %d MiB, and the smallest shard gets 1/%d of the limit",
                            bound,
                            BYTES_MIN >> 20,
                            shards));
        }
        return bound / shards / (STORE_BYTES_PER_LOG_BYTE + 1) * STORE_BYTES_PER_LOG_BYTE;
    }

    /** Returns the same for one shard, which a split may have made smaller than others. */
    public static long storeBytesMax(NodeSettings settings, Extent extent) {
        return storeBytesMax(
                settings,
                extent.evenShards() > 0
                        ? extent.evenShards()
                        : Math.round((float) Topology.SLOTS / extent.slots().count()));
    }

    /** Returns the space for the Raft log of a store with a bound, which may be 0 for none. */
    static long logBytesMax(long storeBytesMax) {
        return storeBytesMax == 0 ? Long.MAX_VALUE : storeBytesMax / STORE_BYTES_PER_LOG_BYTE;
    }
}
