package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives the blocks of a table their dictionaries, on their way to the {@link CompressionQueue}.
 * Confined to the table's writer.
 *
 * <p>It holds back a {@link TrainingWindow} of blocks, and trains a dictionary on them. From then
 * on, it compresses an occasional block both with and without the dictionary. If the gain has
 * collapsed, as at the start of a bucket with other data, it trains a new one. The pause between
 * two trainings doubles each time, which bounds their CPU time and a table's dictionaries.
 */
final class DictionaryTrainer implements BlockSink {

    /** One block in this many is compressed both ways. */
    private static final int PROBED_PART = 48;

    private static final int FIRST_PAUSE_BLOCKS = 512;

    /** A dictionary is replaced once its gain is below 1/2 of its gain in the window. */
    private static final int STALE_PART = 2;

    private final FileOutput output;
    private final CompressionQueue queue;
    private final DictionaryCompressor compressor;
    private final BlockPacker packer;
    private final int blockBytes;

    /** The blocks that are held back, or null between two trainings. */
    private @Nullable TrainingWindow window;

    private @Nullable BlockDictionary dictionary;

    // The fraction of a block's size that the dictionary saved in its window, and saves recently.
    private double firstGain;
    private double gain;

    private long pauseBlocks = FIRST_PAUSE_BLOCKS / 2;
    private long blocksSinceTraining;

    DictionaryTrainer(
            FileOutput output,
            CompressionQueue queue,
            DictionaryCompressor compressor,
            TableSettings settings) {
        this.output = output;
        this.queue = queue;
        this.compressor = compressor;
        this.packer = new BlockPacker(compressor, settings.version());
        this.blockBytes = settings.blockBytes();
        this.window = new TrainingWindow(packer, blockBytes);
    }

    @Override
    public void add(PlainBlock block) throws IOException {
        boolean isStale = dictionary == null || gain < firstGain / STALE_PART;
        if (window == null
                && isStale
                && blocksSinceTraining >= pauseBlocks
                && !queue.isInStreak()) {
            window = new TrainingWindow(packer, blockBytes);
        }
        if (window != null) {
            window.add(block);
            if (window.isFull() || window.isIncompressible()) {
                drain();
            }
            return;
        }
        if (++blocksSinceTraining % PROBED_PART == 0 && dictionary != null) {
            byte[] with = packer.stored(block, dictionary);
            byte[] without = packer.stored(block, null);
            gain = (gain + 1 - (double) with.length / without.length) / 2;
            BlockPacker.publish(block, with.length < without.length ? with : without);
        }
        block.dictionary = gain > 0 ? dictionary : null;
        queue.add(block);
    }

    /** Returns the expected length of the blocks that are held back, once they are in the file. */
    @Override
    public long expectedBytes() {
        return window == null ? 0 : window.expectedBytes();
    }

    /** Ends the current window, if there is one, and queues its blocks. */
    @Override
    public void drain() throws IOException {
        TrainingWindow ended = window;
        if (ended == null) {
            return;
        }
        window = null;
        blocksSinceTraining = 0;
        pauseBlocks *= 2;
        queue.drain();
        boolean isTrained = train(ended);
        for (PlainBlock block : ended.blocks()) {
            if (isTrained) {
                block.stored = null;
                block.dictionary = dictionary;
            }
            queue.add(block);
        }
    }

    /** Trains a dictionary. Writes it and replaces the current one if it is worth its space. */
    private boolean train(TrainingWindow ended) throws IOException {
        List<byte[]> samples = ended.samples();
        byte[] unpadded =
                samples.isEmpty()
                        ? null
                        : compressor.train(samples, ended.dictionaryBytes(samples));
        if (unpadded == null) {
            return false;
        }
        byte[] content =
                compressor.pad(
                        unpadded,
                        DictionarySection.paddingBytes(output.position(), unpadded.length));
        try (SharedDictionary loaded = new SharedDictionary(compressor.load(content, true))) {
            BlockDictionary trained = new BlockDictionary(output.position(), loaded);
            double saved = ended.gain(trained);
            if (!ended.pays(
                    saved,
                    DictionarySection.bytes(unpadded.length),
                    DictionarySection.bytes(content.length))) {
                return false;
            }
            DictionarySection.write(output, content);
            close();
            dictionary = loaded.retain() ? trained : null;
            firstGain = saved;
            gain = saved;
            return true;
        }
    }

    /** Drops the current dictionary. A helper thread that is still using it then frees it. */
    @Override
    public void close() {
        if (dictionary != null) {
            dictionary.loaded().close();
            dictionary = null;
        }
    }
}
