package dev.logkv.engine.table.write;

import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.fs.FileOutput;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.piece.Column;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the batches of a table their dictionaries, on their way to the {@link CompressionQueue}. It
 * holds back a window of batches, makes a dictionary of a sample of their entries, and tries it on
 * some others, the <i>probes</i>. The dictionary replaces the present one if it saves more than it
 * takes. After each such trial, it waits longer for the next, unless the bucket changes. Confined
 * to the table's writer.
 */
final class DictionaryChooser implements AutoCloseable {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int WINDOW_BYTES_MIN = 32 << 10;
    private static final int PAUSE_BYTES_MAX = 16 * WINDOW_BYTES;
    private static final int DICTIONARY_BYTES_MAX = Lz4.DICTIONARY_BYTES_MAX;

    /** LZ4's dictionary is this part of the window. */
    private static final int SAMPLED_PART = 32;

    /** The most bytes that it has of one value. */
    private static final int SAMPLE_BYTES_MAX = 2 << 10;

    /** Other compressors train on one batch in this many, which takes 20 times its compression. */
    private static final int TRAINED_PART = 6;

    private static final int TRAINED_BATCHES_MIN = 16;

    /** So they pause this many times as long. */
    private static final int TRAINING_PAUSES = 8;

    /** Zstandard trains smaller dictionaries unreliably. */
    private static final int TRAINED_BYTES_MIN = 4 << 10;

    private static final int PROBES = 8;

    /** How much of a batch is packed to measure it. */
    private static final int PROBED_BYTES = 8 << 10;

    /** A dictionary takes memory in each reader, so it must save at least this part. */
    private static final double GAIN_MIN = 0.03;

    /** For how many windows a dictionary is expected to serve, if its own is full. */
    private static final int EXPECTED_WINDOWS = 4;

    private final FileOutput output;
    private final CompressionQueue queue;
    private final @Nullable DictionaryCompressor trainer;
    private final PiecePacker packer = new PiecePacker();
    private final List<Batch> window = new ArrayList<>();
    private @Nullable Codec codec;
    private long windowBytes;
    private long pauseBytes;
    private long nextPauseBytes = WINDOW_BYTES;
    private long bucket;

    // The plain and the stored size of the parts of the window that were packed to estimate it.
    private long measuredBytes;
    private long measuredStoredBytes;

    /** Whether any part of the window has shrunk in a measurement or a probe. */
    private boolean hasShrunk;

    DictionaryChooser(FileOutput output, CompressionQueue queue, TableSettings settings) {
        this.output = output;
        this.queue = queue;
        BlockCompressor compressor = settings.compressor();
        codec = compressor == null ? null : new Codec(compressor, null, 0);
        trainer =
                compressor instanceof DictionaryCompressor able
                                && (able instanceof Lz4 || settings.mayTrain())
                        ? able
                        : null;
    }

    void add(Batch batch) throws IOException {
        if (batch.keys.get(Column.BUCKET, 0) != bucket) {
            bucket = batch.keys.get(Column.BUCKET, 0);
            pauseBytes = trainer instanceof Lz4 ? 0 : Math.min(pauseBytes, nextPauseBytes);
        }
        if (pauseBytes > 0 || trainer == null) {
            pauseBytes -= batch.bytes();
            pass(batch);
            return;
        }
        window.add(batch);
        windowBytes += batch.bytes();
        if (Integer.bitCount(window.size()) == 1) { // ever more seldom
            measuredBytes += probedBytes(batch);
            measuredStoredBytes += storedBytes(batch, codec);
        }
        if (windowBytes >= WINDOW_BYTES) {
            drain();
        }
    }

    private static int probedEntries(Batch batch) {
        int entries = batch.entries();
        return Math.clamp((long) entries * PROBED_BYTES / batch.bytes(), 1, entries);
    }

    private static int probedBytes(Batch batch) {
        return batch.bytesBefore(probedEntries(batch));
    }

    private int storedBytes(Batch batch, @Nullable Codec tried) {
        batch.isDoubtful = false;
        PiecePacker.Packed packed = packer.pack(batch, probedEntries(batch), tried);
        hasShrunk |= packed.hasShrunk();
        return packed.length();
    }

    private void pass(Batch batch) throws IOException {
        batch.codec = batch.isNegligible() ? null : codec;
        queue.add(batch);
    }

    /** Estimates what the unwritten batches will add to the file, given the next one's size. */
    long expectedBytes(int nextBytes) {
        return queue.expectedBytes(window.isEmpty() ? nextBytes : 0)
                + compressed(windowBytes + nextBytes);
    }

    private long compressed(long bytes) {
        return (long) ((double) bytes * measuredStoredBytes / Math.max(1, measuredBytes));
    }

    /** Ends the window, and queues its batches. */
    void drain() throws IOException {
        if (trainer != null && windowBytes >= WINDOW_BYTES_MIN && window.size() > 1) {
            tryNewDictionary(trainer);
            pauseBytes = nextPauseBytes * (trainer instanceof Lz4 ? 1 : TRAINING_PAUSES);
            nextPauseBytes = Math.min(2 * nextPauseBytes, PAUSE_BYTES_MAX);
        }
        for (Batch batch : window) {
            pass(batch);
        }
        window.clear();
        windowBytes = 0;
        measuredBytes = 0;
        measuredStoredBytes = 0;
        hasShrunk = false;
    }

    private void tryNewDictionary(DictionaryCompressor compressor) throws IOException {
        int spacing = Math.max(2, window.size() / PROBES);
        List<Batch> probes = new ArrayList<>();
        List<Batch> others = new ArrayList<>();
        for (int i = 0; i < window.size(); i++) {
            if (!window.get(i).isNegligible()) {
                (i % spacing == spacing / 2 ? probes : others).add(window.get(i));
            }
        }
        long before = storedBytes(probes, codec);
        byte[] content =
                compressor instanceof Lz4 ? sample(compressor, others) : train(compressor, others);
        if (content != null) {
            try (var candidate = new SharedDictionary(compressor.load(content, true))) {
                long saved =
                        before
                                - storedBytes(
                                        probes,
                                        new Codec(compressor, candidate, output.position()));
                if (saved > GAIN_MIN * before) {
                    long probed = probes.stream().mapToLong(DictionaryChooser::probedBytes).sum();
                    long windows = windowBytes >= WINDOW_BYTES ? EXPECTED_WINDOWS : 1;
                    adoptIfWorthwhile(
                            compressor, content, candidate, saved * windowBytes / probed * windows);
                }
            }
        }
        if (!hasShrunk) {
            queue.expectStreak(window.size());
        }
    }

    private long storedBytes(List<Batch> probes, @Nullable Codec tried) {
        return probes.stream().mapToLong(probe -> storedBytes(probe, tried)).sum();
    }

    private void adoptIfWorthwhile(
            DictionaryCompressor compressor,
            byte[] content,
            SharedDictionary candidate,
            long savedBytes)
            throws IOException {
        queue.drain();
        long offset = output.position();
        byte[] padded =
                compressor.pad(content, DictionarySection.paddingBytes(offset, content.length));
        if (savedBytes > DictionarySection.bytes(padded.length) && candidate.retain()) {
            close();
            codec = new Codec(compressor, candidate, offset);
            DictionarySection.write(output, padded);
            queue.tryAgain();
        }
    }

    /** Makes a dictionary of evenly spaced entries. */
    private byte @Nullable [] sample(DictionaryCompressor lz4, List<Batch> batches) {
        int bytesMax = (int) Math.min(windowBytes / SAMPLED_PART, DICTIONARY_BYTES_MAX);
        long total = batches.stream().mapToLong(Batch::bytes).sum();
        List<byte[]> samples = new ArrayList<>();
        long sampled = 0;
        long passed = 0;
        for (Batch batch : batches) {
            for (int entry = 0; entry < batch.entries(); entry++) {
                if (sampled * total < (passed + batch.bytesBefore(entry + 1)) * bytesMax) {
                    int from = batch.starts[entry];
                    int length = Math.min(batch.valueBytes(entry), SAMPLE_BYTES_MAX);
                    byte[] suffix = batch.keys.suffix(entry, SAMPLE_BYTES_MAX);
                    samples.add(suffix);
                    samples.add(Arrays.copyOfRange(batch.values, from, from + length));
                    sampled += Math.max(1, suffix.length + length);
                }
            }
            passed += batch.bytes();
        }
        return lz4.train(samples, bytesMax);
    }

    /**
     * Trains a dictionary on evenly spaced batches. Its size is theirs times the square of their
     * compression ratio. Data that compresses well repeats few strings, and a larger dictionary
     * would fit the window better but the rest of the table worse.
     */
    private byte @Nullable [] train(DictionaryCompressor compressor, List<Batch> batches) {
        if (!hasShrunk || batches.size() < 3 * TRAINED_BATCHES_MIN) {
            return null;
        }
        int count = Math.max(TRAINED_BATCHES_MIN, batches.size() / TRAINED_PART);
        List<byte[]> samples =
                IntStream.range(0, count)
                        .mapToObj(i -> packer.inputsOf(batches.get(i * batches.size() / count)))
                        .flatMap(List::stream)
                        .filter(sample -> sample.length > 0)
                        .toList();
        long bytes =
                compressed(compressed(samples.stream().mapToLong(sample -> sample.length).sum()));
        return compressor.train(
                samples, Math.clamp(bytes, TRAINED_BYTES_MIN, DICTIONARY_BYTES_MAX));
    }

    /** Drops the current dictionary. A helper thread that is still using it then frees it. */
    @Override
    public void close() {
        if (codec != null) {
            codec.release();
            codec = null;
        }
    }
}
