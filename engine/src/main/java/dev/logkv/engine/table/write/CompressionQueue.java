package dev.logkv.engine.table.write;

import dev.logkv.engine.table.lz4.Lz4;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Packs the batches of a table and writes them in order. Confined to the table's writer.
 *
 * <p>Batches wait here for a while, so that a thread on an idle core can compress them while the
 * writer merges the next ones. That thread touches nothing but arrays and dictionaries, and the
 * writer never waits for it: the writer itself compresses what is not ready. The file is the same
 * either way.
 *
 * <p>Compression is the largest part of a compaction that needs no order. The merge stays on one
 * thread: if the keys were divided among threads, every part would have to account for cut tables
 * and split range tombstones.
 */
final class CompressionQueue implements AutoCloseable {

    /** The maximum uncompressed size of the queued batches. */
    private static final int WAITING_BYTES_MAX = 512 << 10;

    /** The number of bytes queued between two requests for a helper thread. */
    private static final int HELPED_BYTES = 128 << 10;

    /**
     * The queue holds at most 1/4 of the bytes written so far, so that the estimate of the table's
     * compressed size stays accurate.
     */
    private static final int WAITING_PART = 4;

    /** After this many incompressible batches in a row, the next ones are doubtful. */
    private static final int STREAK_MIN = 3;

    /**
     * An attempt on a doubtful batch costs LZ4 only one piece, but other compressors all of it.
     * They skip as many batches as 1/8 of the streak, and at most 32.
     */
    private static final int UNTRIED_PART = 8;

    private static final int UNTRIED_MAX = 32;

    private final PieceOutput output;
    private final TableSettings settings;
    private final PiecePacker packer = new PiecePacker();
    private final Queue<Batch> waiting = new ArrayDeque<>();

    /** The waiting batches that no thread has begun to compress. */
    private final Queue<Batch> unclaimed = new ConcurrentLinkedQueue<>();

    /** Written batches that no other thread uses. */
    private final Queue<Batch> spare = new ArrayDeque<>();

    // These three sizes are in uncompressed bytes.
    private long waitingBytes;
    private long writtenBytes;
    private long unhelpedBytes;

    /** The length of the written batches in the file. */
    private long storedBytes;

    /** The number of consecutive batches that were last written, or sampled, without shrinking. */
    private int streak;

    private int untried;

    CompressionQueue(PieceOutput output, TableSettings settings) {
        this.output = output;
        this.settings = settings;
    }

    /** Returns an empty batch. */
    Batch newBatch() {
        Batch batch = spare.isEmpty() ? new Batch() : spare.remove();
        batch.clear();
        return batch;
    }

    void add(Batch batch) throws IOException {
        batch.isDoubtful = streak >= STREAK_MIN;
        // A batch that is too large has one large entry, and is always tried.
        if (untried > 0 && batch.bytes() <= settings.batchBytes()) {
            batch.codec = null;
            untried--;
        }
        if (batch.isDoubtful || batch.codec == null) {
            drain();
            write(batch, packer.pack(batch, batch.entries(), batch.codec));
            recycle(batch);
            return;
        }
        waiting.add(batch);
        unclaimed.add(batch);
        waitingBytes += batch.bytes();
        unhelpedBytes += batch.bytes();
        if (unhelpedBytes >= HELPED_BYTES) {
            unhelpedBytes = 0;
            settings.helpers().execute(this::help);
        }
        writeDownTo(Math.min(WAITING_BYTES_MAX, writtenBytes / WAITING_PART));
    }

    /** Behaves as if some batches in a row had been incompressible, because their samples were. */
    void expectStreak(int batches) throws IOException {
        drain();
        streak = Math.max(streak, batches);
    }

    /** Ends a streak, because a new dictionary may compress the next batches. */
    void tryAgain() {
        streak = 0;
        untried = 0;
    }

    /** Writes all batches. */
    void drain() throws IOException {
        writeDownTo(0);
    }

    /** Estimates how many bytes the waiting batches and some more will add to the file. */
    long expectedBytes(int moreBytes) {
        return writtenBytes == 0
                ? moreBytes
                : (long) ((double) (waitingBytes + moreBytes) * storedBytes / writtenBytes);
    }

    /** Stops the helper threads at their next batch. */
    @Override
    public void close() {
        unclaimed.clear();
    }

    /** Packs unclaimed batches until none is left. Runs on a helper thread. */
    private void help() {
        PiecePacker own = new PiecePacker();
        for (Batch batch = unclaimed.poll(); batch != null; batch = unclaimed.poll()) {
            own.pack(batch);
        }
    }

    private void writeDownTo(long bytes) throws IOException {
        while (waitingBytes > bytes) {
            Batch batch = waiting.remove();
            waitingBytes -= batch.bytes();
            for (Batch next; batch.packed == null && (next = unclaimed.poll()) != null; ) {
                packer.pack(next);
            }
            PiecePacker.Packed packed = batch.packed;
            if (packed != null) {
                write(batch, packed);
                recycle(batch);
            } else { // a helper is still packing it
                write(batch, packer.pack(batch, batch.entries(), batch.codec));
            }
        }
    }

    private void write(Batch batch, PiecePacker.Packed packed) throws IOException {
        output.append(batch, packed);
        streak = packed.hasShrunk() ? 0 : streak + 1;
        if (batch.codec != null && !(batch.codec.plain() instanceof Lz4)) {
            untried = Math.min(streak / UNTRIED_PART, UNTRIED_MAX);
        }
        writtenBytes += batch.bytes();
        storedBytes += packed.length();
    }

    private void recycle(Batch batch) {
        if (batch.values.length <= 2 * TableSettings.BATCH_BYTES) {
            spare.add(batch);
        }
    }
}
