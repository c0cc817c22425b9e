package dev.logkv.engine.table;

import dev.logkv.BlockCompressor;
import dev.logkv.DictionaryCompressor;
import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.ValuePointer;
import dev.logkv.engine.fs.FileOutput;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data blocks of a table. A block is built in an array, and then checksummed, compressed
 * and copied as a whole. Only a value that is too large for that goes straight to the output. Not
 * thread-safe.
 */
final class BlockBuilder implements AutoCloseable {

    private final FileOutput output;
    private final IndexBuilder index;
    private final @Nullable CompressionQueue queue;
    private final @Nullable DictionaryTrainer trainer;
    private final byte compression;
    private final int blockBytes;
    private final int entriesMax;
    private final long entryWeight;

    /** The offsets of the current block's entries, encoded as in the file. */
    private final byte[] offsets;

    /** The part of the block that is not in the output yet. */
    private byte[] bytes = new byte[0];

    private int filled;

    /**
     * The total length of the block's entries, including an oversized entry that was written
     * straight to the output.
     */
    private long entriesBytes;

    private int entries;

    /** The number of entries at which the block ends. */
    private int entriesLimit;

    private long separator;

    /** The current block if it will be compressed, otherwise null. */
    private @Nullable PlainBlock plain;

    /** The compaction input block that the next block is expected to equal, or null. */
    private @Nullable StoredBlock expected;

    /**
     * The compaction input block that the current block is expected to equal, or null. If they are
     * equal, its compressed bytes are reused.
     */
    private @Nullable StoredBlock original;

    BlockBuilder(FileOutput output, IndexBuilder index, TableSettings settings) {
        this.output = output;
        this.index = index;
        BlockCompressor compressor = settings.compressor();
        this.queue =
                compressor == null
                        ? null
                        : new CompressionQueue(output, index, compressor, settings);
        this.trainer =
                queue != null
                                && settings.mayTrain()
                                && compressor instanceof DictionaryCompressor trainable
                        ? new DictionaryTrainer(output, queue, trainable, settings)
                        : null;
        this.compression = settings.compression();
        this.blockBytes = settings.blockBytes();
        this.entriesMax =
                compressor == null ? blockBytes / Operation.BYTES_MIN : PlainBlock.ENTRIES_MAX;
        this.entryWeight = settings.entryWeight();
        this.offsets = new byte[entriesMax * EntryLayout.OFFSET_BYTES];
    }

    /**
     * Returns whether the next entry needs a new block, because the current one is full or there is
     * none.
     */
    boolean needsNewBlock(long entryBytes) {
        return entries == entriesLimit
                || entriesBytes + entries * entryWeight + entryBytes > blockBytes;
    }

    /** See {@link TableWriter#expect}. */
    void expect(StoredBlock block) {
        if (block.compression == compression) {
            expected = block;
            entriesLimit = entries;
        }
    }

    /** Estimates how many bytes the buffered entries will add to the file. */
    long pendingBytes() {
        return filled
                + (queue == null ? 0 : queue.expectedBytes())
                + (trainer == null ? 0 : trainer.expectedBytes());
    }

    /**
     * Starts a block.
     *
     * @param separator the offset of the block's separator key, from {@link
     *     IndexBuilder#startBlock}
     * @param entryBytes the length of its first entry
     * @param keyBytes the length of that entry's key
     */
    void start(long separator, long entryBytes, int keyBytes) throws IOException {
        this.separator = separator;
        original = expected;
        expected = null;
        entriesLimit = original == null ? entriesMax : Math.min(entriesMax, original.entries);
        if (queue != null
                && entryBytes + EntryLayout.OFFSET_BYTES <= IndexLayout.COMPRESSED_BYTES_MAX
                && (original != null || entryBytes > blockBytes || !queue.skipsBlock())) {
            bytes = new byte[Math.max(blockBytes, (int) entryBytes)];
            plain = new PlainBlock(bytes, separator);
            return;
        }
        int needed =
                Varint.LONG_BYTES_MAX + Operation.HEADER_BYTES_MAX + keyBytes + ValuePointer.BYTES;
        if (needed > bytes.length || blockBytes > bytes.length) {
            bytes = new byte[Math.max(blockBytes, needed)];
        }
        drain();
        output.startSection();
    }

    /**
     * Begins an entry with its sequence number, and returns its offset in the block. The caller
     * then appends the operation.
     */
    int startEntry(long sequence, int headerBytes, int keyBytes, long entryBytes) {
        int offset = filled;
        filled = Varint.write(bytes, offset, sequence);
        entriesBytes += entryBytes;
        if (plain == null) {
            EntryLayout.writeOffset(offsets, 0, entries, offset);
        } else {
            plain.note(sequence, filled, headerBytes, keyBytes, (int) entriesBytes);
        }
        entries++;
        return offset;
    }

    /** Appends the header, with the given kind, and the key of an operation. */
    void appendHeaderAndKey(Operation operation, byte kind) {
        filled = operation.writeHeaderAndKey(bytes, filled, kind);
    }

    void appendPointer(long segment, long offset, int checksum) {
        ValuePointer.write(bytes, filled, segment, offset, checksum);
        filled += ValuePointer.BYTES;
    }

    /** Counts the value of the current entry, which is in the value log. */
    void countSeparated(int valueBytes) {
        if (plain != null) {
            plain.separatedBytes += valueBytes;
        }
    }

    /** Appends the rest of an entry. */
    void append(MemorySegment source, long from, long count) throws IOException {
        if (count <= bytes.length - filled) {
            Bytes.copy(source, from, bytes, filled, (int) count);
            filled += (int) count;
        } else {
            output.append(bytes, 0, filled);
            output.append(source, from, count);
            filled = 0;
        }
    }

    /** Ends the current block, if there is one. */
    void end() throws IOException {
        if (entries == 0) {
            return;
        }
        if (plain != null && queue != null) {
            if (original != null && original.isSameAs(plain)) {
                plain.stored = original.stored;
            }
            if (trainer == null) {
                queue.add(plain);
            } else {
                trainer.add(plain);
            }
            plain = null;
            bytes = new byte[0];
        } else {
            int offsetsBytes = entries * EntryLayout.OFFSET_BYTES;
            output.append(bytes, 0, filled);
            output.append(offsets, 0, offsetsBytes);
            index.endBlock(output, separator, (int) entriesBytes + offsetsBytes, entries, (byte) 0);
        }
        filled = 0;
        entriesBytes = 0;
        entries = 0;
    }

    /** Writes all blocks that have ended. */
    void drain() throws IOException {
        if (trainer != null) {
            trainer.drain();
        }
        if (queue != null) {
            queue.drain();
        }
    }

    @Override
    public void close() {
        if (queue != null) {
            queue.cancel();
        }
        if (trainer != null) {
            trainer.close();
        }
    }
}
