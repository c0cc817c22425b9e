package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Preloader;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Loss;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Locates the data blocks of a table that has lost its footer, and with it the location of the
 * index. Used by repair.
 *
 * <p>It first scans for the index's block descriptors, which are recognizable because the first
 * block starts after the header and each later one starts where the previous one ends, apart from
 * dictionaries between them. The descriptors contain the blocks' checksums. If the file is
 * truncated before the last descriptor and the manifest gives the entry count, the remaining blocks
 * are found by parsing their entries and matching them against the offset array at the end of each
 * block, or by decompressing them if they are packed. No checksum confirms the keys and values of
 * such blocks.
 */
final class BlockSearch {

    /** Alignment of the index and its descriptors, in bytes. */
    private static final int ALIGNMENT = 16;

    /**
     * Maximum number of candidate index locations to examine, because crafted data may imitate an
     * index.
     */
    private static final int CANDIDATES_MAX = 64;

    private final MemorySegment file;
    private final String name;
    private final IndexLayout layout;

    /** The reader of packed blocks, or null if the table has none. */
    private final @Nullable BlockDecompressor decompressor;

    private final @Nullable TableProperties known;
    private final Consumer<Loss> losses;

    /** Null unless the blocks consist of pieces. */
    private final @Nullable Pieces pieces;

    /**
     * Whether the last descriptors found reach the end of the file, so that more may have been
     * lost.
     */
    private boolean descriptorsEndWithFile;

    /** The fields of a block descriptor. */
    private record Block(
            long offset,
            int storedBytes,
            int dataBytes,
            int checksum,
            int entries,
            byte compression) {

        long end() {
            return offset + storedBytes;
        }
    }

    /**
     * Prepares to search a table file for its blocks.
     *
     * @param known the table's properties from the manifest, or null
     * @param losses receives what cannot be recovered without a footer
     */
    BlockSearch(
            MemorySegment file,
            String name,
            @Nullable TableProperties known,
            Consumer<Loss> losses) {
        this.file = file;
        this.name = name;
        this.known = known;
        this.losses = losses;
        var cache = new CachedFile(null, name, file);
        this.pieces =
                Envelope.version(file) < TableHeader.IN_PIECES
                        ? null
                        : new Pieces(
                                cache,
                                new Preloader(cache, true),
                                Envelope.fileNumber(file),
                                file.byteSize());
        this.layout = IndexLayout.of(Envelope.version(file), compressionOfHeader());
        BlockCompressor compressor = Compressors.forReading(compressionOfHeader(), name);
        this.decompressor =
                compressor == null
                        ? null
                        : new BlockDecompressor(cache, Envelope.version(file), compressor);
    }

    /** Returns an index of the blocks, or null if none were found. */
    @Nullable SalvagedIndex run() {
        SalvagedIndex found = described();
        long entries = entries(found);
        if (known != null && entries < known.entries()) {
            found = walkedAfter(found, known.entries() - entries);
            entries = entries(found);
        }
        if (found == null) {
            return null;
        }
        if (known == null ? descriptorsEndWithFile : entries < known.entries()) {
            lost(
                    "the file is truncated, and the rest of its data cannot be located",
                    known == null ? Loss.UNKNOWN : known.entries() - entries);
        }
        if (known == null || known.rangeDeletions() > 0) {
            lost(
                    "its range deletions cannot be found without its footer; the keys that they"
                            + " deleted may reappear",
                    known == null ? Loss.UNKNOWN : known.rangeDeletions());
        }
        return found;
    }

    private void lost(String problem, long operations) {
        losses.accept(
                known == null
                        ? Loss.anywhere(name, file.byteSize(), problem, operations)
                        : new Loss(
                                name,
                                file.byteSize(),
                                problem,
                                operations,
                                known.first(),
                                known.last()));
    }

    private static long entries(@Nullable SalvagedIndex found) {
        long entries = 0;
        for (int i = 0; found != null && i < found.blocks().blocks(); i++) {
            entries += found.blocks().entries(i);
        }
        return entries;
    }

    private @Nullable SalvagedIndex described() {
        int candidates = 0;
        long last = (file.byteSize() - layout.descriptorBytes()) & -ALIGNMENT;
        for (long at = last; at > TableHeader.BYTES; at -= ALIGNMENT) {
            if (mayFollow(TableHeader.BYTES, layout.offset(file, at))
                    && layout.separator(file, at) == 0) {
                int blocks = blocksFrom(at);
                int compression = compression(at, blocks);
                if (compression >= 0) {
                    long offset = at - (long) blocks * IndexLayout.FENCE_BYTES;
                    TableFooter footer = footer(offset, blocks, (byte) compression);
                    MemorySegment index = file.asSlice(offset, footer.indexBytes());
                    return new SalvagedIndex(
                            footer, BlockIndex.unchecked(index, footer, name), false, true);
                }
                if (++candidates == CANDIDATES_MAX) {
                    break;
                }
            }
        }
        return null;
    }

    /**
     * Returns the number of consecutive descriptors at an offset that describe contiguous blocks.
     */
    private int blocksFrom(long descriptors) {
        int blocks = 0;
        long next = TableHeader.BYTES;
        long at = descriptors;
        while (at <= file.byteSize() - layout.descriptorBytes()
                && mayFollow(next, layout.offset(file, at))
                && layout.storedBytes(file, at) > 0) {
            next = layout.offset(file, at) + layout.storedBytes(file, at);
            if (next > descriptors - (blocks + 1L) * IndexLayout.FENCE_BYTES) {
                break;
            }
            blocks++;
            at += layout.descriptorBytes();
        }
        descriptorsEndWithFile = at > file.byteSize() - layout.descriptorBytes();
        return blocks;
    }

    /** Returns whether a block may start at an offset, given the end of the previous one. */
    private boolean mayFollow(long end, long offset) {
        return offset == end
                || (mayHaveDictionaries() && DictionarySection.mayFill(file, end, offset));
    }

    private boolean mayHaveDictionaries() {
        return Envelope.version(file) >= TableHeader.WITH_DICTIONARIES;
    }

    /**
     * Returns the compressor id of the blocks, some of which may be uncompressed. Returns -1 if the
     * candidate is not the table's index: no block matches its checksum, and the first block does
     * not match its descriptor either.
     */
    private int compression(long descriptors, int blocks) {
        int compression = -1;
        for (int i = 0; i < blocks && compression <= 0; i++) {
            long at = descriptors + (long) i * layout.descriptorBytes();
            long offset = layout.offset(file, at);
            int checksum = StoredChecksum.of(file, offset, layout.storedBytes(file, at));
            if (checksum == layout.checksum(file, at)) {
                compression = Math.max(compression, layout.compression(file, at));
            }
        }
        return compression < 0 && blocks > 0 && isOfFirstBlock(descriptors) ? 0 : compression;
    }

    /**
     * Returns whether a descriptor matches the first block in length and entry count. The checksum
     * is ignored, because the only block that is still described may be corrupt.
     */
    private boolean isOfFirstBlock(long descriptor) {
        Block first =
                pieces == null
                        ? walk(TableHeader.BYTES)
                        : walkPieces(pieces::header, TableHeader.BYTES);
        return first != null
                && first.storedBytes() == layout.storedBytes(file, descriptor)
                && first.entries() == layout.entries(file, descriptor);
    }

    /**
     * Adds the blocks after the described ones, by parsing them. Described blocks keep their stored
     * checksums, so that a mismatch still marks them as corrupt.
     *
     * @param entriesMax the number of entries in the blocks without a descriptor
     */
    private @Nullable SalvagedIndex walkedAfter(
            @Nullable SalvagedIndex described, long entriesMax) {
        List<Block> blocks = new ArrayList<>();
        for (int i = 0; described != null && i < described.blocks().blocks(); i++) {
            blocks.add(described(described.blocks(), i));
        }
        int vouchedFor = blocks.size();
        long entries = 0;
        long at = blocks.isEmpty() ? TableHeader.BYTES : blocks.getLast().end();
        for (Block block = walk(at); block != null && entries < entriesMax; block = walk(at)) {
            blocks.add(block);
            entries += block.entries();
            at = block.end();
        }
        if (blocks.size() == vouchedFor) {
            return described;
        }
        byte compression = described == null ? 0 : described.footer().compression();
        TableFooter footer = footer(at, blocks.size(), compression);
        return new SalvagedIndex(
                footer, BlockIndex.unchecked(index(blocks), footer, name), false, false);
    }

    private static Block described(BlockIndex index, int block) {
        return new Block(
                index.offset(block),
                index.storedBytes(block),
                index.dataBytes(block),
                index.checksum(block),
                index.entries(block),
                index.compression(block));
    }

    /**
     * Parses the block that starts at an offset, or after a dictionary at that offset. Returns null
     * if there is no valid block.
     */
    private @Nullable Block walk(long start) {
        Block block = walkAt(start);
        return block == null && mayHaveDictionaries()
                ? walkAt(DictionarySection.end(file, start))
                : block;
    }

    private @Nullable Block walkAt(long start) {
        // Try the packed form first, because few bytes pass its decompression by chance.
        Block block = pieces != null ? walkPieces(pieces::verify, start) : walkPacked(start);
        if (block == null && pieces == null) {
            block = walkPlain(start);
        }
        return block != null && layout.canDescribe(start, block.entries()) ? block : null;
    }

    /**
     * Returns the pieces that a reader accepts from an offset to the end of their block, or null if
     * there are none.
     */
    private @Nullable Block walkPieces(LongFunction<Piece> reader, long start) {
        long end = start;
        int entries = 0;
        long plainBytes = 0;
        boolean isCompressed = false;
        try {
            for (boolean isLast = false; !isLast && end < file.byteSize(); ) {
                Piece piece = reader.apply(end);
                if (entries > 0
                        && (entries + piece.entries() > PlainBlock.ENTRIES_MAX
                                || end - start + piece.end() > Blocks.COPIED_BYTES_MAX)) {
                    break;
                }
                end += piece.end();
                entries += piece.entries();
                plainBytes += piece.plainBytes + (long) piece.entries() * EntryLayout.OFFSET_BYTES;
                isCompressed |= piece.isCompressed();
                isLast = piece.isLast();
            }
        } catch (LogKVException.Corruption ignored) {
            // The block ends before the first corrupt piece.
        }
        int bytes = (int) (end - start);
        return entries == 0
                        || (isCompressed
                                && (plainBytes > IndexLayout.COMPRESSED_BYTES_MAX
                                        || compressionOfHeader() == 0))
                ? null
                : new Block(
                        start,
                        bytes,
                        isCompressed ? (int) plainBytes : bytes,
                        StoredChecksum.of(file, start, bytes),
                        entries,
                        isCompressed ? compressionOfHeader() : 0);
    }

    private byte compressionOfHeader() {
        return (byte) Math.max(0, file.get(Layouts.U8, TableHeader.COMPRESSION));
    }

    private @Nullable Block walkPacked(long start) {
        if (decompressor == null || start > file.byteSize()) {
            return null;
        }
        long left = file.byteSize() - start;
        byte[] header = Bytes.copy(file, start, (int) Math.min(left, PackedHeader.BYTES_MAX));
        try {
            int storedBytes = new PackedHeader(header, decompressor.version()).storedBytes();
            if (storedBytes > left) {
                return null;
            }
            byte[] stored = Bytes.copy(file, start, storedBytes);
            int checksum = StoredChecksum.of(stored);
            PackedBlock.Size size = decompressor.open(stored, new byte[0]).size();
            return size.entries() == 0
                    ? null
                    : new Block(
                            start,
                            storedBytes,
                            size.dataBytes(),
                            checksum,
                            size.entries(),
                            decompressor.compressor().id());
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    private @Nullable Block walkPlain(long start) {
        List<Integer> offsets = new ArrayList<>();
        long at = start;
        while (at <= file.byteSize() - EntryLayout.OFFSET_BYTES) {
            // The offset array starts with 0. No entry starts with two zero bytes, because 0 is not
            // an operation kind.
            if (!offsets.isEmpty() && file.get(Layouts.U16, at) == 0) {
                long end = at + (long) offsets.size() * EntryLayout.OFFSET_BYTES;
                return end <= file.byteSize() && isOffsets(at, offsets)
                        ? walked(start, (int) (end - start), offsets.size())
                        : null;
            }
            long next = EntryLayout.endChecked(file, at, file.byteSize());
            if (next < 0 || at - start > 0xffff || next - start > Integer.MAX_VALUE >> 1) {
                return null;
            }
            offsets.add((int) (at - start));
            at = next;
        }
        return null;
    }

    /**
     * Describes a parsed block. Its checksum is computed from the bytes found, so it confirms
     * nothing.
     */
    private Block walked(long offset, int bytes, int entries) {
        int checksum = StoredChecksum.of(file, offset, bytes);
        return new Block(offset, bytes, bytes, checksum, entries, (byte) 0);
    }

    private boolean isOffsets(long from, List<Integer> offsets) {
        long at = from;
        for (int offset : offsets) {
            if ((file.get(Layouts.U16, at) & 0xffff) != offset) {
                return false;
            }
            at += EntryLayout.OFFSET_BYTES;
        }
        return true;
    }

    /** Builds an index of the blocks, without separators. */
    private MemorySegment index(List<Block> blocks) {
        MemorySegment index =
                MemorySegment.ofArray(
                        new byte[Math.toIntExact(layout.pageChecksums(blocks.size()))]);
        ByteBuffer target = index.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        target.position((int) IndexLayout.descriptors(blocks.size()));
        for (Block block : blocks) {
            layout.writeDescriptor(
                    target,
                    block.offset(),
                    0,
                    block.storedBytes(),
                    block.dataBytes(),
                    block.checksum(),
                    block.entries(),
                    block.compression());
        }
        return index;
    }

    /** Returns a substitute footer that describes only the blocks and their index. */
    private TableFooter footer(long indexOffset, int blocks, byte compression) {
        TableProperties properties =
                known != null
                        ? known
                        : new TableProperties(
                                0,
                                0,
                                0,
                                0,
                                0,
                                0,
                                BucketKey.startOf(0),
                                BucketKey.startOf(Integer.MAX_VALUE),
                                0,
                                0,
                                file.byteSize(),
                                0,
                                0,
                                List.of());
        long indexBytes = layout.pageChecksums(blocks);
        return new TableFooter(
                Envelope.version(file),
                properties,
                0,
                0,
                blocks,
                compression == 0 ? compressionOfHeader() : compression,
                false,
                indexOffset,
                0,
                indexBytes,
                0,
                0,
                0,
                0,
                0);
    }
}
