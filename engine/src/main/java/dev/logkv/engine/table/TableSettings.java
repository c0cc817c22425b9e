package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a store's tables are written.
 *
 * @param storeId id of the store that the tables belong to
 * @param hashSeed the seed for {@link dev.logkv.engine.codec.KeyHash}, the same for all tables of a
 *     store
 * @param blockBytes target size of a data block, 256 to 32,768 bytes; a larger entry gets a larger
 *     block to itself
 * @param compressor the block compressor, or null for no compression
 */
public record TableSettings(
        UUID storeId, long hashSeed, int blockBytes, @Nullable BlockCompressor compressor) {

    private static final int BLOCK_BYTES_MIN = 256;
    private static final int BLOCK_BYTES_MAX = 32 << 10;

    /**
     * The default block size: large enough to keep the index small, and small enough to verify a
     * block during a read.
     */
    public static final int BLOCK_BYTES = 16 << 10;

    /** The block size for stores in which a get usually reads its block from disk. */
    private static final int COLD_BLOCK_BYTES = 4 << 10;

    public TableSettings {
        if (blockBytes < BLOCK_BYTES_MIN || blockBytes > BLOCK_BYTES_MAX) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "blockBytes is %,d; must be between %,d and %,d",
                            blockBytes,
                            BLOCK_BYTES_MIN,
                            BLOCK_BYTES_MAX));
        }
    }

    /**
     * Returns the settings for tables that do not fit into memory. With compression the block size
     * is unchanged, because smaller blocks would compress much worse.
     */
    public TableSettings forColdTables() {
        return compressor != null || blockBytes <= COLD_BLOCK_BYTES
                ? this
                : new TableSettings(storeId, hashSeed, COLD_BLOCK_BYTES, null);
    }
}
