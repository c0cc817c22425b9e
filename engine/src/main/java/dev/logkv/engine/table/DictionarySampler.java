package dev.logkv.engine.table;

import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.lz4.Lz4Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Gives the blocks of a table of version 4 their dictionaries. It holds back a window of blocks,
 * makes a dictionary of a sample of their entries, and tries it on some others. The dictionary
 * replaces the present one if it saves more than it takes. After each such trial, it waits longer
 * for the next, unless the bucket changes. Confined to the table's writer.
 */
final class DictionarySampler implements BlockSink {

    private static final int WINDOW_BYTES = 1 << 20;
    private static final int WINDOW_BYTES_MIN = 32 << 10;
    private static final int PAUSE_BYTES_MAX = 16 * WINDOW_BYTES;

    /** The sample is this part of the window. */
    private static final int SAMPLED_PART = 32;

    /** The most bytes that are sampled of one entry. */
    private static final int SAMPLE_BYTES_MAX = 2 << 10;

    private static final int PROBES = 8;

    // The window's size is estimated from its first blocks, and then from evenly spaced ones.
    private static final int MEASURED_FIRST = 4;
    private static final int MEASURED_SPACING = 29;

    /** A dictionary takes memory in each reader, so it must save at least this part. */
    private static final double GAIN_MIN = 0.04;

    /** For how many windows a dictionary is expected to serve, if its own is full. */
    private static final int EXPECTED_WINDOWS = 4;

    private final FileOutput output;
    private final CompressionQueue queue;
    private final PiecePacker packer = new PiecePacker();
    private final List<PlainBlock> window = new ArrayList<>();

    private PieceDictionary dictionary = PieceDictionary.none();
    private long windowBytes;
    private long pauseBytes;
    private long nextPauseBytes = WINDOW_BYTES;
    private int bucket;

    // The plain and the stored size of the blocks of the window that were compressed to estimate
    // it.
    private long measuredBytes;
    private long measuredStoredBytes;

    /** Whether any part of the window has shrunk in a measurement or a probe. */
    private boolean hasShrunk;

    DictionarySampler(FileOutput output, CompressionQueue queue) {
        this.output = output;
        this.queue = queue;
    }

    @Override
    public void add(PlainBlock block) throws IOException {
        if (block.bucket != bucket) {
            bucket = block.bucket;
            pauseBytes = 0;
        }
        if (pauseBytes > 0) {
            pauseBytes -= block.dataBytes();
            pass(block);
            return;
        }
        window.add(block);
        windowBytes += block.dataBytes();
        if (window.size() <= MEASURED_FIRST || window.size() % MEASURED_SPACING == 0) {
            measuredBytes += block.dataBytes();
            measuredStoredBytes += storedBytes(block, dictionary);
        }
        if (windowBytes >= WINDOW_BYTES) {
            drain();
        }
    }

    private int storedBytes(PlainBlock block, PieceDictionary tried) {
        int bytes = packer.storedBytes(block, tried);
        hasShrunk |= packer.hasCompressed();
        return bytes;
    }

    private void pass(PlainBlock block) throws IOException {
        block.pieceDictionary = dictionary;
        queue.add(block);
    }

    @Override
    public long expectedBytes() {
        return windowBytes * measuredStoredBytes / Math.max(1, measuredBytes);
    }

    @Override
    public void drain() throws IOException {
        if (windowBytes >= WINDOW_BYTES_MIN && window.size() > 1) {
            tryNewDictionary();
            pauseBytes = nextPauseBytes;
            nextPauseBytes = Math.min(2 * nextPauseBytes, PAUSE_BYTES_MAX);
        }
        for (PlainBlock block : window) {
            pass(block);
        }
        window.clear();
        windowBytes = 0;
        measuredBytes = 0;
        measuredStoredBytes = 0;
        hasShrunk = false;
    }

    private void tryNewDictionary() throws IOException {
        int spacing = Math.max(2, window.size() / PROBES);
        byte[] sample = sample(spacing);
        var index = new Lz4Encoder.Index(new Lz4(sample, sample.length));
        var candidate = new PieceDictionary(output.position(), index);
        List<PlainBlock> probes = new ArrayList<>();
        long plain = 0;
        long after = 0;
        for (int i = spacing / 2; i < window.size(); i += spacing) {
            PlainBlock probe = window.get(i);
            if (!probe.isNegligible()) {
                probes.add(probe);
                plain += probe.dataBytes();
                after += storedBytes(probe, candidate);
            }
        }
        if (!hasShrunk) {
            queue.expectStreak(window.size());
            return;
        }
        long before = probes.stream().mapToLong(probe -> storedBytes(probe, dictionary)).sum();
        if (before - after <= GAIN_MIN * before) {
            return;
        }
        queue.drain();
        byte[] content = PieceDictionary.encode(sample);
        content =
                Arrays.copyOf(
                        content,
                        content.length
                                + DictionarySection.paddingBytes(
                                        output.position(), content.length));
        long saved =
                (before - after)
                        * windowBytes
                        / plain
                        * (windowBytes >= WINDOW_BYTES ? EXPECTED_WINDOWS : 1);
        if (saved > DictionarySection.bytes(content.length)) {
            dictionary = new PieceDictionary(output.position(), index);
            DictionarySection.write(output, content);
            queue.tryAgain();
        }
    }

    /** Returns evenly spaced entries of the window, but none of the blocks that are probed. */
    private byte[] sample(int probeSpacing) {
        byte[] sample =
                new byte[(int) Math.min(windowBytes / SAMPLED_PART, Lz4.DICTIONARY_BYTES_MAX)];
        int filled = 0;
        long passed = 0;
        for (int i = 0; i < window.size(); i++) {
            PlainBlock block = window.get(i);
            for (int entry = 0; entry < block.entries; entry++) {
                int bytes = block.ends[entry] - block.start(entry);
                passed += bytes;
                if (i % probeSpacing != probeSpacing / 2
                        && filled * windowBytes < passed * sample.length) {
                    int count = Math.min(Math.min(bytes, SAMPLE_BYTES_MAX), sample.length - filled);
                    System.arraycopy(block.bytes, block.start(entry), sample, filled, count);
                    filled += count;
                }
            }
        }
        return Arrays.copyOf(sample, filled);
    }

    @Override
    public void close() {}
}
