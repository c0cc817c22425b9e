package dev.logkv.engine.table;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.Varint;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.ValuePointer;
import dev.logkv.engine.base.fs.FileOutput;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the data blocks of a table, and tells the locator where their keys are. A block is built
 * in an array, and then checksummed, compressed and copied as a whole. Only a value that is too
 * large for that goes straight to the output. Not thread-safe.
 */
final class BlockBuilder implements AutoCloseable {

    private final FileOutput output;
    private final IndexBuilder index;
    private final LocatorBuilder locator;
    private final long table;
    private final boolean hasPieces;

    /** Null in version 1. */
    private final @Nullable CompressionQueue queue;

    /** Gives the blocks their dictionaries on their way to the queue, if they get any. */
    private final @Nullable BlockSink trainer;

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

    /** The size at which the current block ends, or 0 before the first. */
    private int bytesLimit;

    private long separator;

    /** The current block if it will pass through the queue, otherwise null. */
    private @Nullable PlainBlock plain;

    BlockBuilder(
            FileOutput output,
            IndexBuilder index,
            LocatorBuilder locator,
            long table,
            TableSettings settings) {
        this.output = output;
        this.index = index;
        this.locator = locator;
        this.table = table;
        this.hasPieces = settings.hasPieces();
        BlockCompressor compressor = settings.compressor();
        if (hasPieces) {
            queue =
                    new CompressionQueue(
                            output,
                            index,
                            settings,
                            PiecePacker::new,
                            PiecePacker.placement(table, locator));
            trainer = compressor == null ? null : new DictionarySampler(output, queue);
        } else if (compressor != null) {
            queue =
                    new CompressionQueue(
                            output,
                            index,
                            settings,
                            () -> new BlockPacker(compressor, settings.version()),
                            (block, stored, offset) -> {});
            trainer =
                    settings.mayTrain() && compressor instanceof DictionaryCompressor trainable
                            ? new DictionaryTrainer(output, queue, trainable, settings)
                            : null;
        } else {
            queue = null;
            trainer = null;
        }
        this.blockBytes = settings.blockBytes();
        this.entriesMax = queue == null ? blockBytes / Operation.BYTES_MIN : PlainBlock.ENTRIES_MAX;
        this.entryWeight = settings.entryWeight();
        this.offsets = new byte[entriesMax * EntryLayout.OFFSET_BYTES];
    }

    /**
     * Returns whether the next entry needs a new block, because the current one is full or there is
     * none.
     */
    boolean needsNewBlock(long entryBytes) {
        return entries == entriesMax
                || entriesBytes + entries * entryWeight + entryBytes > bytesLimit;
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
     */
    void start(long separator, long entryBytes, Operation first) throws IOException {
        this.separator = separator;
        int limit =
                queue != null && queue.isInStreak()
                        ? Math.min(blockBytes, TableSettings.UNCOMPRESSED_BLOCK_BYTES)
                        : blockBytes;
        if (limit < bytesLimit) {
            // Blocks are smaller from now on, so drop the array that was sized for the old limit.
            // They would leave much of it empty, and end() would then copy each of them.
            bytes = new byte[0];
        }
        bytesLimit = limit;
        if (queue != null
                && entryBytes + EntryLayout.OFFSET_BYTES <= IndexLayout.COMPRESSED_BYTES_MAX) {
            plain = queue.takeBlock();
            int room = Math.max(bytesLimit, (int) entryBytes);
            if (bytes.length < room) {
                bytes = plain.bytes.length == room ? plain.bytes : new byte[room];
            }
            plain.start(bytes, separator, first.bucket());
            return;
        }
        int needed =
                Piece.HEADER_BYTES_MAX
                        + Varint.LONG_BYTES_MAX
                        + Operation.HEADER_BYTES_MAX
                        + first.keyBytes()
                        + ValuePointer.BYTES;
        if (needed > bytes.length || blockBytes > bytes.length) {
            bytes = new byte[Math.max(blockBytes, needed)];
        }
        drain();
        output.startSection();
        filled = hasPieces ? Piece.writeHeader(bytes, 0, 1, true, entryBytes) : 0;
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

    /**
     * Enters the key of the entry that has just begun at an offset into the locator, now or later.
     */
    void locate(long hash, int offset) {
        if (!hasPieces) {
            locator.add(hash, LocatorLayout.place(index.blocks() - 1, offset));
        } else if (plain == null) {
            locator.add(hash, output.position());
        } else {
            plain.hashes[entries - 1] = hash;
            plain.located |= 1L << (entries - 1);
        }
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
            // A queued block counts with its entries' length, so it must not keep a larger array.
            if (filled < bytes.length - bytes.length / 4) {
                plain.bytes = Arrays.copyOf(bytes, filled);
            } else {
                bytes = new byte[0];
            }
            (trainer == null ? queue : trainer).add(plain);
            plain = null;
        } else {
            output.append(bytes, 0, filled);
            if (hasPieces) {
                long offset = output.position() - output.sectionBytes();
                Layouts.U32_IN_ARRAY.set(bytes, 0, output.checksum() ^ Piece.salt(table, offset));
                output.append(bytes, 0, Piece.CHECKSUM_BYTES);
            } else {
                output.append(offsets, 0, entries * EntryLayout.OFFSET_BYTES);
            }
            index.endBlock(output, separator, (int) output.sectionBytes(), entries, (byte) 0);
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
            queue.close();
        }
        if (trainer != null) {
            trainer.close();
        }
    }
}
