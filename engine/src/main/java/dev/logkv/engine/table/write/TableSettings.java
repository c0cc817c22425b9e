package dev.logkv.engine.table.write;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.table.lz4.Lz4;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a store's tables are written.
 *
 * @param storeId id of the store that the tables belong to
 * @param hashSeed the seed for {@link dev.logkv.engine.base.encoding.KeyHash}, the same for all
 *     tables of a store
 * @param batchBytes the largest size of a {@link Batch}, and so of a piece with several entries:
 *     256 to 32,768 bytes. A compressor other than LZ4 gets at most 8,192
 * @param compressor the compressor, or null for no compression
 * @param isCold whether the tables will not fit into memory
 * @param helpers runs an action on another thread if a core is idle, and otherwise drops it
 * @param mayTrain whether the tables live long enough to repay a costly dictionary
 */
public record TableSettings(
        UUID storeId,
        long hashSeed,
        int batchBytes,
        @Nullable BlockCompressor compressor,
        boolean isCold,
        Executor helpers,
        boolean mayTrain) {

    /** The default size of a batch. Its last piece is short, so it should have many. */
    public static final int BATCH_BYTES = 32 << 10;

    private static final int BATCH_BYTES_MIN = 256;

    /** The size of a batch that is compressed as one piece, all of which a get decompresses. */
    private static final int WHOLE_BYTES = 8 << 10;

    /** The same for stores in which a get usually reads its piece from disk. */
    private static final int COLD_WHOLE_BYTES = 6 << 10;

    public TableSettings {
        if (batchBytes < BATCH_BYTES_MIN || batchBytes > BATCH_BYTES) {
            throw new IllegalArgumentException(
                    "batchBytes is " + batchBytes + "; must be between 256 and 32,768");
        }
        if (compressor != null && !(compressor instanceof Lz4)) {
            batchBytes = Math.min(batchBytes, isCold ? COLD_WHOLE_BYTES : WHOLE_BYTES);
        }
    }

    /** Creates the settings for tables that fit into memory. */
    public TableSettings(
            UUID storeId, long hashSeed, int batchBytes, @Nullable BlockCompressor compressor) {
        this(storeId, hashSeed, batchBytes, compressor, false, ignored -> {}, true);
    }

    /** Returns the settings for tables that do not fit into memory. */
    public TableSettings forColdTables() {
        return new TableSettings(
                storeId, hashSeed, batchBytes, compressor, true, helpers, mayTrain);
    }

    /** Returns a copy of these settings with an executor that helps to compress batches. */
    public TableSettings helpedBy(Executor others) {
        return new TableSettings(
                storeId, hashSeed, batchBytes, compressor, isCold, others, mayTrain);
    }

    /** Returns the settings for tables that are too short-lived to repay a dictionary. */
    public TableSettings withoutTraining() {
        return new TableSettings(storeId, hashSeed, batchBytes, compressor, isCold, helpers, false);
    }

    /** Returns the id of the compressor, or 0 if there is none. */
    public byte compression() {
        return compressor == null ? 0 : compressor.id();
    }
}
