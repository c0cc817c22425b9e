package dev.logkv.engine.table.write;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Predicts whether large values are worth compressing, from samples of each. Compressed media and
 * encrypted data are not, and stay in the value log. Not thread-safe.
 */
public final class CompressionTrial {
    public static final int SAMPLE_BYTES = 1 << 10;

    /**
     * A sample must shrink by more than 1/32 of its size. This is less than is required of a piece,
     * because short inputs compress worse.
     */
    private static final int GAIN_MIN = 32;

    /** The two parts of a second sample are centered 1/6 of a value's length from its ends. */
    private static final int SIDE_PART = 6;

    /**
     * A second sample counts only if compression saves 1/8 of a full sample's size. A short text
     * header before binary data saves less.
     */
    private static final int SIDES_GAIN_MIN = 8;

    /** The number of samples that {@link #isIncompressible} takes. */
    private static final int SAMPLES = 64;

    /** Those samples together must shrink by less than 1/16. */
    private static final int TOTAL_GAIN_MAX = 16;

    /** A prediction covers at most 1/8 of the bytes that have had its result. */
    private static final int PREDICTED_PART = 8;

    private static final int PREDICTED_BYTES_MAX = 64 << 10;

    private final @Nullable BlockCompressor compressor;
    private final byte[] sample = new byte[SAMPLE_BYTES];
    private final byte[] compressed = new byte[2 * SAMPLE_BYTES];

    // The latest result of predictsShrinking, the bytes of the consecutive values that have had it,
    // and the bytes that may still get it without a trial.
    private boolean streakShrinks;
    private long streakBytes;
    private long untriedBytes;

    public CompressionTrial(TableSettings settings) {
        this.compressor = settings.compressor();
    }

    /**
     * Returns whether a table would compress the value of an operation.
     *
     * @param bytes the memory that contains the value
     * @param offset the offset of the value in that memory
     */
    public boolean shrinksInTable(Operation operation, MemorySegment bytes, long offset) {
        int length = operation.valueBytes();
        return Batch.canHold(operation.keyBytes(), length) && shrinks(bytes, offset, length);
    }

    /**
     * Like {@link #shrinksInTable}, for consecutive values. After a streak of equal results, it
     * assumes that result for a few values, because a trial can cost as much as the compression.
     */
    public boolean predictsShrinking(Operation operation, MemorySegment bytes, long offset) {
        int length = operation.valueBytes();
        if (compressor == null || !Batch.canHold(operation.keyBytes(), length)) {
            return false;
        }
        untriedBytes -= length;
        if (untriedBytes < 0) {
            boolean result = shrinks(bytes, offset, length);
            streakBytes = result == streakShrinks ? streakBytes : 0;
            streakShrinks = result;
            untriedBytes = Math.min(streakBytes / PREDICTED_PART, PREDICTED_BYTES_MAX);
        }
        streakBytes += length;
        return streakShrinks;
    }

    /** Returns whether evenly spaced samples of the first bytes of a file hardly shrink. */
    public boolean isIncompressible(MemorySegment file, long length) {
        int count = (int) Math.min(length, SAMPLE_BYTES);
        long saved = 0;
        for (int i = 0; i < SAMPLES; i++) {
            saved += savedBytes(file, (length - count) * (2 * i + 1) / (2 * SAMPLES), count);
        }
        return saved < (long) SAMPLES * count / TOTAL_GAIN_MAX;
    }

    /**
     * Returns whether a range of bytes shrinks. The first sample is from its middle. That may be a
     * binary stretch in text, so a second sample combines a part from each side.
     */
    public boolean shrinks(MemorySegment bytes, long offset, long length) {
        int count = (int) Math.min(length, SAMPLE_BYTES);
        if (savedBytes(bytes, offset + (length - count) / 2, count) > count / GAIN_MIN) {
            return true;
        }
        int piece = (int) Math.min((length - count) / 2, SAMPLE_BYTES / 2);
        if (piece < SAMPLE_BYTES / 4) {
            return false;
        }
        long margin = Math.max(0, length / SIDE_PART - piece / 2);
        MemorySegment.copy(bytes, Layouts.U8, offset + margin, sample, 0, piece);
        MemorySegment.copy(
                bytes, Layouts.U8, offset + length - margin - piece, sample, piece, piece);
        return savedBytes(2 * piece) > SAMPLE_BYTES / SIDES_GAIN_MIN;
    }

    private int savedBytes(MemorySegment bytes, long offset, int count) {
        MemorySegment.copy(bytes, Layouts.U8, offset, sample, 0, count);
        return savedBytes(count);
    }

    private int savedBytes(int count) {
        int stored =
                compressor == null || count == 0
                        ? -1
                        : compressor.compress(sample, count, compressed);
        return stored < 0 ? 0 : Math.max(0, count - stored);
    }
}
