package dev.logkv.cluster.replica;

import dev.logkv.cluster.placement.Extent;
import dev.logkv.server.spi.NodeSettings;
import dev.logkv.server.spi.Topology;
import java.util.Locale;

/**
 * Divides a node's disk limit ({@code --max-disk}) among the shards. Every shard gets a share in
 * proportion to its hash slots, whether or not the node has a replica of it, so that a shard fits
 * on every node wherever it moves. Three quarters of a share are for the store, and one quarter is
 * for the Raft log.
 */
public final class DiskShare {
    /**
     * The minimum share of a shard. The Raft log then gets 64 MiB, four times its growth between
     * two purges.
     */
    private static final long BYTES_MIN = 256 << 20;

    private static final int STORE_BYTES_PER_LOG_BYTE = 3;

    private DiskShare() {}

    /**
     * Returns the disk limit of each store if there are this many equal shards, or 0 if the node
     * has no limit.
     *
     * @throws IllegalArgumentException if the node's limit is too low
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

    /** Returns the disk limit of the store with the given slots, or 0 if the node has no limit. */
    public static long storeBytesMax(NodeSettings settings, Extent extent) {
        return storeBytesMax(
                settings,
                extent.evenShards() > 0
                        ? extent.evenShards()
                        : Math.round((float) Topology.SLOTS / extent.slots().count()));
    }

    /** Returns the disk limit of a Raft log, given its store's limit, where 0 means unlimited. */
    static long logBytesMax(long storeBytesMax) {
        return storeBytesMax == 0 ? Long.MAX_VALUE : storeBytesMax / STORE_BYTES_PER_LOG_BYTE;
    }
}
