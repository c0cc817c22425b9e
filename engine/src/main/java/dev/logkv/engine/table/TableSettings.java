package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.DictionaryCompressor;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a store's tables are written.
 *
 * @param storeId id of the store that the tables belong to
 * @param hashSeed the seed for {@link dev.logkv.engine.codec.KeyHash}, the same for all tables of a
 *     store
 * @param blockBytes target size of a data block, 256 to 32,768 bytes; a larger entry gets a larger
 *     block to itself. Reduced if there is a compressor
 * @param compressor the block compressor, or null for no compression
 * @param isCold whether the tables will not fit into memory
 * @param helpers runs an action on another thread if a core is idle, and otherwise drops it
 * @param mayTrain whether a table may get dictionaries, if the compressor supports them
 */
public record TableSettings(
        UUID storeId,
        long hashSeed,
        int blockBytes,
        @Nullable BlockCompressor compressor,
        boolean isCold,
        Executor helpers,
        boolean mayTrain) {

    private static final int BLOCK_BYTES_MIN = 256;
    private static final int BLOCK_BYTES_MAX = 32 << 10;

    /**
     * The default block size: large enough to keep the index small, and small enough to verify a
     * block during a read.
     */
    public static final int BLOCK_BYTES = 16 << 10;

    /** The block size for stores in which a get usually reads its block from disk. */
    private static final int COLD_BLOCK_BYTES = 4 << 10;

    /**
     * The largest block size with compression. A get decompresses its block, so its time grows with
     * this size, while the index and each block's first entry take more space in smaller blocks.
     */
    private static final int COMPRESSED_BLOCK_BYTES = 4608;

    /** The same limit for a {@link DictionaryCompressor}, whose blocks are smaller on disk. */
    private static final int DICTIONARY_BLOCK_BYTES = 8 << 10;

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
        if (compressor != null) {
            boolean hasDictionaries = compressor instanceof DictionaryCompressor;
            blockBytes =
                    Math.min(
                            blockBytes,
                            hasDictionaries ? DICTIONARY_BLOCK_BYTES : COMPRESSED_BLOCK_BYTES);
        }
    }

    /** Creates the settings for tables that fit into memory. */
    public TableSettings(
            UUID storeId, long hashSeed, int blockBytes, @Nullable BlockCompressor compressor) {
        this(storeId, hashSeed, blockBytes, compressor, false, ignored -> {}, true);
    }

    /**
     * Returns the settings for tables that do not fit into memory, whose blocks are small because
     * few gets find them cached.
     */
    public TableSettings forColdTables() {
        int bytes =
                Math.min(
                        blockBytes, compressor == null ? COLD_BLOCK_BYTES : COMPRESSED_BLOCK_BYTES);
        return new TableSettings(storeId, hashSeed, bytes, compressor, true, helpers, mayTrain);
    }

    /** Returns a copy of these settings with an executor that helps to compress blocks. */
    public TableSettings helpedBy(Executor others) {
        return new TableSettings(
                storeId, hashSeed, blockBytes, compressor, isCold, others, mayTrain);
    }

    /**
     * Returns the settings for tables that are too short-lived to repay a dictionary's training.
     */
    public TableSettings withoutTraining() {
        return new TableSettings(storeId, hashSeed, blockBytes, compressor, isCold, helpers, false);
    }

    /** Returns the format version of the tables. */
    short version() {
        if (compressor instanceof DictionaryCompressor) {
            return TableHeader.WITH_DICTIONARIES;
        }
        return compressor == null ? TableHeader.PLAIN : TableHeader.PACKED;
    }

    /**
     * Returns the bytes that each entry counts for toward the block size, beside its length. In the
     * large blocks of format version 3, a get would otherwise search through too many short
     * entries.
     */
    int entryWeight() {
        return version() < TableHeader.WITH_DICTIONARIES ? 0 : blockBytes / ENTRY_WEIGHT_PART;
    }

    /** Returns the id of the compressor, or 0 if there is none. */
    byte compression() {
        return compressor == null ? 0 : compressor.id();
    }
}
