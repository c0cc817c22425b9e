package dev.logkv.engine.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive blocks of a table, on which a dictionary is trained and evaluated. A few of them, the
 * <i>probes</i>, are compressed at once, without a dictionary. They predict the size of the others,
 * and are left out of the training, so that they also predict the dictionary's gain. Not
 * thread-safe.
 */
final class TrainingWindow {

    /** The capacity, in blocks of the usual size. It takes about 3 MiB of heap. */
    private static final int BLOCKS_MAX = 320;

    /** Fewer blocks get no dictionary, which would cost more time and space than it saves. */
    private static final int BLOCKS_MIN = 96;

    /** The number of blocks between two probes, once the window has four times as many. */
    private static final int PROBE_SPACING = 16;

    /** One block in this many is a sample. Training on a block takes 20 times its compression. */
    private static final int SAMPLED_PART = 8;

    private static final int SAMPLES_MIN = 16;

    /** Zstandard trains smaller dictionaries unreliably. */
    private static final int DICTIONARY_BYTES_MIN = 4 << 10;

    private static final int DICTIONARY_BYTES_MAX = 32 << 10;

    /** The least fraction of the compressed size that a dictionary must save. */
    private static final double GAIN_MIN = 0.03;

    /** A table that fills a window is assumed to have at least this many times its blocks. */
    private static final int EXPECTED_WINDOWS = 4;

    private final BlockPacker packer;
    private final int blockBytes;
    private final List<PlainBlock> blocks = new ArrayList<>();
    private final List<PlainBlock> probes = new ArrayList<>();

    /** The size of all blocks, in which a small one counts as one of the usual size. */
    private long weight;

    private long weightAtProbe;
    private long dataBytes;
    private long probedDataBytes;
    private long probedStoredBytes;

    TrainingWindow(BlockPacker packer, int blockBytes) {
        this.packer = packer;
        this.blockBytes = blockBytes;
    }

    void add(PlainBlock block) {
        blocks.add(block);
        dataBytes += block.dataBytes();
        weight += Math.max(block.dataBytes(), blockBytes);
        if (weight - weightAtProbe >= Math.min(weight / 4, (long) PROBE_SPACING * blockBytes)) {
            byte[] stored = packer.stored(block, null);
            BlockPacker.publish(block, stored);
            probes.add(block);
            probedDataBytes += block.dataBytes();
            probedStoredBytes += stored.length;
            weightAtProbe = weight;
        }
    }

    boolean isFull() {
        return weight >= (long) BLOCKS_MAX * blockBytes;
    }

    /** Returns whether there are enough probes to tell that no block will compress. */
    boolean isIncompressible() {
        return blocks.size() >= PROBE_SPACING && probedStoredBytes == probedDataBytes;
    }

    List<PlainBlock> blocks() {
        return blocks;
    }

    /** Returns the expected size of the blocks after compression without a dictionary. */
    long expectedBytes() {
        return compressed(dataBytes);
    }

    private long compressed(long bytes) {
        return probedDataBytes == 0 ? 0 : bytes * probedStoredBytes / probedDataBytes;
    }

    /** Returns evenly spaced samples, or none if the blocks are too few. */
    List<byte[]> samples() {
        List<PlainBlock> others = blocks.stream().filter(block -> block.stored == null).toList();
        List<byte[]> samples = new ArrayList<>();
        if (blocks.size() >= BLOCKS_MIN && others.size() >= SAMPLES_MIN) {
            int count = Math.max(SAMPLES_MIN, blocks.size() / SAMPLED_PART);
            for (int i = 0; i < count; i++) {
                byte[] packed = packer.packed(others.get(i * others.size() / count));
                samples.add(Arrays.copyOf(packed, Math.min(packed.length, 2 * blockBytes)));
            }
        }
        return samples;
    }

    /**
     * Returns the size of the dictionary to train on some {@link #samples}: their size times the
     * square of their compression ratio. Data that compresses well repeats few strings, and a
     * larger dictionary would fit the window better but the rest of the table worse.
     */
    int dictionaryBytes(List<byte[]> samples) {
        long bytes = compressed(samples.stream().mapToLong(sample -> sample.length).sum());
        return Math.clamp(compressed(bytes), DICTIONARY_BYTES_MIN, DICTIONARY_BYTES_MAX);
    }

    /** Returns the fraction of the probes' compressed size that a dictionary saves. */
    double gain(BlockDictionary dictionary) {
        long bytes = 0;
        for (PlainBlock probe : probes) {
            bytes += packer.stored(probe, dictionary).length;
        }
        return 1 - (double) bytes / probedStoredBytes;
    }

    /** Returns whether a {@link #gain} saves twice its dictionary's space, and the padding. */
    boolean pays(double gain, int unpaddedBytes, int paddedBytes) {
        double saved = gain * expectedBytes() * (isFull() ? EXPECTED_WINDOWS : 1);
        return gain >= GAIN_MIN && saved >= unpaddedBytes + paddedBytes;
    }
}
