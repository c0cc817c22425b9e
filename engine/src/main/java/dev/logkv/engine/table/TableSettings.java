package dev.logkv.engine.table;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.table.lz4.Lz4;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a store's tables are written.
 *
 * @param storeId id of the store that the tables belong to
 * @param hashSeed the seed for {@link dev.logkv.engine.base.encoding.KeyHash}, the same for all
 *     tables of a store
 * @param blockBytes the largest size of a data block, 256 to 32,768 bytes, of which at most 8,192
 *     are used; a larger entry gets a larger block to itself
 * @param compressor the block compressor, or null for no compression
 * @param version the format version: 4, or 3 with a compressor other than the built-in one
 * @param isCold whether the tables will not fit into memory
 * @param helpers runs an action on another thread if a core is idle, and otherwise drops it
 * @param mayTrain whether a table of version 3 may get dictionaries
 */
public record TableSettings(
        UUID storeId,
        long hashSeed,
        int blockBytes,
        @Nullable BlockCompressor compressor,
        short version,
        boolean isCold,
        Executor helpers,
        boolean mayTrain) {

    private static final int BLOCK_BYTES_MIN = 256;
    private static final int BLOCK_BYTES_MAX = 32 << 10;

    /**
     * The default block size: large enough to keep the index small, and small enough to verify a
     * block during a seek.
     */
    public static final int BLOCK_BYTES = 8 << 10;

    /** The block size for data that is not compressed, which a seek copies and verifies in full. */
    static final int UNCOMPRESSED_BLOCK_BYTES = 4 << 10;

    /** The block size for stores in which a get usually reads its block from disk. */
    private static final int COLD_BLOCK_BYTES = 4608;

    /** See {@link #entryWeight}. */
    private static final int ENTRY_WEIGHT_PART = 64;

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
        blockBytes =
                Math.min(blockBytes, compressor == null ? UNCOMPRESSED_BLOCK_BYTES : BLOCK_BYTES);
    }

    /** Creates the settings for tables that fit into memory. */
    public TableSettings(
            UUID storeId, long hashSeed, int blockBytes, @Nullable BlockCompressor compressor) {
        this(
                storeId,
                hashSeed,
                blockBytes,
                compressor,
                compressor == null || compressor instanceof Lz4
                        ? TableHeader.IN_PIECES
                        : TableHeader.WITH_DICTIONARIES,
                false,
                ignored -> {},
                true);
    }

    /**
     * Returns the settings for tables that do not fit into memory, whose blocks are small because
     * few gets find them cached.
     */
    public TableSettings forColdTables() {
        int bytes = Math.min(blockBytes, COLD_BLOCK_BYTES);
        return new TableSettings(
                storeId, hashSeed, bytes, compressor, version, true, helpers, mayTrain);
    }

    /** Returns a copy of these settings with an executor that helps to compress blocks. */
    public TableSettings helpedBy(Executor others) {
        return new TableSettings(
                storeId, hashSeed, blockBytes, compressor, version, isCold, others, mayTrain);
    }

    /**
     * Returns the settings for tables that are too short-lived to repay a dictionary's training.
     */
    public TableSettings withoutTraining() {
        return new TableSettings(
                storeId, hashSeed, blockBytes, compressor, version, isCold, helpers, false);
    }

    boolean hasPieces() {
        return version == TableHeader.IN_PIECES;
    }

    /**
     * Returns the bytes that each entry counts for toward the block size, beside its length. In the
     * large blocks of format version 3, a get would otherwise search through too many short
     * entries.
     */
    int entryWeight() {
        return version == TableHeader.WITH_DICTIONARIES ? blockBytes / ENTRY_WEIGHT_PART : 0;
    }

    /** Returns the id of the compressor, or 0 if there is none. */
    byte compression() {
        return compressor == null ? 0 : compressor.id();
    }
}
