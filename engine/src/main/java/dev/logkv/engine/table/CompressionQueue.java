package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.engine.cache.SharedDictionary;
import dev.logkv.engine.fs.FileOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * Compresses the blocks of a table and writes them in order. Confined to the table's writer.
 *
 * <p>Blocks wait here for a while, so that a thread on an idle core can compress them while the
 * writer merges the next ones. That thread touches nothing but arrays and dictionaries, and the
 * writer never waits for it: the writer itself compresses what is not ready. The file is the same
 * either way.
 */
final class CompressionQueue {

    /** The maximum uncompressed size of the queued blocks. */
    private static final int WAITING_BYTES_MAX = 512 << 10;

    /** The number of bytes queued between two requests for a helper thread. */
    private static final int BATCH_BYTES = 128 << 10;

    /**
     * The queue holds at most 1/4 of the bytes written so far, so that the estimate of the table's
     * compressed size stays accurate.
     */
    private static final int WAITING_PART = 4;

    private final FileOutput output;
    private final IndexBuilder index;
    private final BlockCompressor compressor;
    private final int version;
    private final Executor helpers;
    private final BlockPacker packer;
    private final Queue<PlainBlock> waiting = new ArrayDeque<>();

    /** The waiting blocks that no thread has begun to compress. */
    private final Queue<PlainBlock> unclaimed = new ConcurrentLinkedQueue<>();

    // These three sizes are in uncompressed bytes.
    private long waitingBytes;
    private long writtenBytes;
    private long batchBytes;

    /** The expected length of the waiting blocks in the file. */
    private long expectedBytes;

    CompressionQueue(
            FileOutput output,
            IndexBuilder index,
            BlockCompressor compressor,
            TableSettings settings) {
        this.output = output;
        this.index = index;
        this.compressor = compressor;
        this.version = settings.version();
        this.helpers = settings.helpers();
        this.packer = new BlockPacker(compressor, version);
    }

    void add(PlainBlock block) throws IOException {
        waiting.add(block);
        waitingBytes += block.dataBytes();
        if (block.stored == null) {
            unclaimed.add(block);
            batchBytes += block.dataBytes();
        }
        if (batchBytes >= BATCH_BYTES) {
            batchBytes = 0;
            helpers.execute(this::help);
        }
        writeDownTo(Math.min(WAITING_BYTES_MAX, writtenBytes / WAITING_PART));
    }

    /** Writes all waiting blocks. */
    void drain() throws IOException {
        writeDownTo(0);
    }

    /** Stops the helper threads at their next block. */
    void cancel() {
        unclaimed.clear();
    }

    long expectedBytes() {
        return expectedBytes;
    }

    /** Compresses unclaimed blocks until none is left. Runs on a helper thread. */
    private void help() {
        BlockPacker own = new BlockPacker(compressor, version);
        for (PlainBlock block = unclaimed.poll(); block != null; block = unclaimed.poll()) {
            BlockDictionary dictionary = block.dictionary;
            if (dictionary == null) {
                block.stored = own.stored(block, null);
            } else if (dictionary.loaded().retain()) { // fails if the writer is past the block
                try (SharedDictionary ignored = dictionary.loaded()) {
                    block.stored = own.stored(block, dictionary);
                }
            }
        }
    }

    private void writeDownTo(long bytes) throws IOException {
        while (waitingBytes > bytes) {
            write(waiting.remove());
        }
        expectedBytes = waitingBytes == 0 ? 0 : waitingBytes * output.position() / writtenBytes;
    }

    private void write(PlainBlock block) throws IOException {
        byte[] stored;
        while ((stored = block.stored) == null) {
            PlainBlock next = Objects.requireNonNullElse(unclaimed.poll(), block);
            next.stored = packer.stored(next, next.dictionary);
        }
        int dataBytes = block.dataBytes();
        output.startSection();
        output.append(stored, 0, stored.length);
        index.endBlock(
                output,
                block.separator,
                dataBytes,
                block.entries,
                stored.length < dataBytes ? compressor.id() : 0);
        waitingBytes -= dataBytes;
        writtenBytes += dataBytes;
    }
}
