package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Predicts whether large values are worth compressing, from a sample of each. Compressed media and
 * encrypted data are not, and stay in the value log. Not thread-safe.
 */
public final class CompressionTrial {
    public static final int SAMPLE_BYTES = 1 << 10;

    /**
     * A sample must shrink by more than 1/32 of its size. This is less than is required of a block,
     * because short inputs compress worse.
     */
    private static final int GAIN_MIN = 32;

    private final @Nullable BlockCompressor compressor;
    private final byte[] sample = new byte[SAMPLE_BYTES];
    private final byte[] compressed = new byte[SAMPLE_BYTES];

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
        long blockBytes =
                Varint.LONG_BYTES_MAX + operation.inlineBytes() + EntryLayout.OFFSET_BYTES;
        return blockBytes <= IndexLayout.COMPRESSED_BYTES_MAX
                && shrinks(bytes, offset, operation.valueBytes());
    }

    /** Returns whether a sample from the middle of a range of bytes shrinks. */
    public boolean shrinks(MemorySegment bytes, long offset, long length) {
        int count = (int) Math.min(length, SAMPLE_BYTES);
        if (compressor == null || count == 0) {
            return false;
        }
        MemorySegment.copy(bytes, Layouts.U8, offset + (length - count) / 2, sample, 0, count);
        int stored = compressor.compress(sample, count, compressed);
        return stored >= 0 && stored < count - count / GAIN_MIN;
    }
}
