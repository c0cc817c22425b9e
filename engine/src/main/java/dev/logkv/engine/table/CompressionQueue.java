package dev.logkv.engine.table;

import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compresses the blocks of a table and writes them in order. Confined to the table's writer.
 *
 * <p>Blocks wait here for a while, so that a thread on an idle core can compress them while the
 * writer merges the next ones. That thread touches nothing but arrays and dictionaries, and the
 * writer never waits for it: the writer itself compresses what is not ready. The file is the same
 * either way.
 *
 * <p>Compression is the largest part of a compaction that needs no order. The merge stays on one
 * thread: if the keys were divided among threads, every part would have to account for cut tables
 * and split range tombstones.
 */
final class CompressionQueue implements BlockSink {

    /** Computes the bytes that the file gets for a block. Each thread has its own. */
    interface Packer {
        /**
         * Calls {@link PlainBlock#setStored}, unless the writer is past the block.
         *
         * @param compresses if not, the stored bytes are valid only until the next call
         */
        void pack(PlainBlock block, boolean compresses);
    }

    /** Completes the bytes of a block once its file offset is known. */
    interface Placement {
        void place(PlainBlock block, byte[] stored, long offset);
    }

    /** The maximum uncompressed size of the queued blocks. */
    private static final int WAITING_BYTES_MAX = 512 << 10;

    /** The number of bytes queued between two requests for a helper thread. */
    private static final int BATCH_BYTES = 128 << 10;

    /**
     * The queue holds at most 1/4 of the bytes written so far, so that the estimate of the table's
     * compressed size stays accurate.
     */
    private static final int WAITING_PART = 4;

    /**
     * After a streak of incompressible blocks, the next ones are stored without an attempt: 1/8 of
     * the streak's length, and at most 32.
     */
    private static final int UNTRIED_PART = 8;

    private static final int UNTRIED_BLOCKS_MAX = 32;

    private final FileOutput output;
    private final IndexBuilder index;
    private final byte compression;

    /** A block that exceeds this size has one large entry, and is always tried. */
    private final int blockBytes;

    private final Supplier<Packer> packers;
    private final Placement beforeWrite;
    private final Executor helpers;
    private final Packer packer;
    private final Queue<PlainBlock> waiting = new ArrayDeque<>();

    /** The waiting blocks that no thread has begun to compress. */
    private final Queue<PlainBlock> unclaimed = new ConcurrentLinkedQueue<>();

    // These three sizes are in uncompressed bytes.
    private long waitingBytes;
    private long writtenBytes;
    private long batchBytes;

    /** The length of the written blocks in the file. */
    private long storedBytes;

    /** The expected length of the waiting blocks in the file. */
    private long expectedBytes;

    /** The number of consecutive blocks that were last written, or sampled, without shrinking. */
    private int streakBlocks;

    /** The number of blocks that will be stored without an attempt to compress them. */
    private int untriedBlocks;

    /** A written block that no helper thread has seen, and that can therefore be used again. */
    private @Nullable PlainBlock spare;

    CompressionQueue(
            FileOutput output,
            IndexBuilder index,
            TableSettings settings,
            Supplier<Packer> packers,
            Placement beforeWrite) {
        this.output = output;
        this.index = index;
        this.compression = settings.compression();
        this.blockBytes = settings.blockBytes();
        this.helpers = settings.helpers();
        this.packers = packers;
        this.beforeWrite = beforeWrite;
        this.packer = packers.get();
    }

    /**
     * Returns an object for the next block of {@link BlockBuilder}. This is the {@link #spare} if
     * there is one, so that the builder can reuse its array instead of allocating another.
     */
    PlainBlock takeBlock() {
        PlainBlock block = spare != null ? spare : new PlainBlock();
        spare = null;
        return block;
    }

    @Override
    public void add(PlainBlock block) throws IOException {
        if (block.stored == null
                && (compression == 0
                        || (untriedBlocks > 0 && block.entriesBytes() <= blockBytes))) {
            block.isUntried = true;
            untriedBlocks--;
        }
        waiting.add(block);
        waitingBytes += block.dataBytes();
        if (block.stored == null && !block.isUntried) {
            unclaimed.add(block);
            batchBytes += block.dataBytes();
        }
        if (batchBytes >= BATCH_BYTES) {
            batchBytes = 0;
            helpers.execute(this::help);
        }
        writeDownTo(Math.min(WAITING_BYTES_MAX, writtenBytes / WAITING_PART));
    }

    /** Returns whether the latest blocks were incompressible. No block is waiting then. */
    boolean isInStreak() {
        return streakBlocks >= UNTRIED_PART;
    }

    /**
     * Behaves as if this many blocks in a row had been incompressible, so that most of the next
     * blocks are stored without an attempt. For a caller whose samples of those blocks did not
     * shrink.
     */
    void expectStreak(int blocks) throws IOException {
        drain();
        streakBlocks = Math.max(streakBlocks, blocks);
    }

    /** Ends a streak, because a new dictionary may compress the next blocks. */
    void tryAgain() {
        streakBlocks = 0;
        untriedBlocks = 0;
    }

    @Override
    public void drain() throws IOException {
        writeDownTo(0);
    }

    /** Stops the helper threads at their next block. */
    @Override
    public void close() {
        unclaimed.clear();
    }

    @Override
    public long expectedBytes() {
        return expectedBytes;
    }

    /** Compresses unclaimed blocks until none is left. Runs on a helper thread. */
    private void help() {
        Packer own = packers.get();
        for (PlainBlock block = unclaimed.poll(); block != null; block = unclaimed.poll()) {
            own.pack(block, true);
        }
    }

    private void writeDownTo(long bytes) throws IOException {
        while (waitingBytes > (isInStreak() ? 0 : bytes)) {
            write(waiting.remove());
        }
        expectedBytes = waitingBytes == 0 ? 0 : waitingBytes * storedBytes / writtenBytes;
    }

    private void write(PlainBlock block) throws IOException {
        if (block.isUntried) {
            packer.pack(block, false);
            spare = block;
        }
        byte[] stored;
        while ((stored = block.stored) == null) {
            packer.pack(Objects.requireNonNullElse(unclaimed.poll(), block), true);
        }
        int dataBytes = block.dataBytes();
        beforeWrite.place(block, stored, output.position());
        output.startSection();
        output.append(stored, 0, block.storedBytes);
        index.endBlock(
                output,
                block.separator,
                block.isCompressed ? dataBytes : block.storedBytes,
                block.entries,
                block.isCompressed ? compression : 0);
        streakBlocks = block.isCompressed ? 0 : streakBlocks + 1;
        if (block.isCompressed || !block.isUntried) {
            untriedBlocks = Math.min(streakBlocks / UNTRIED_PART, UNTRIED_BLOCKS_MAX);
        }
        waitingBytes -= dataBytes;
        writtenBytes += dataBytes;
        storedBytes += block.storedBytes;
    }
}
