package dev.logkv.engine.table.legacy;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.FlippedBit;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.base.entry.Loss;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.PieceLoader;
import dev.logkv.engine.table.piece.RebuiltIndex;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Locates the blocks of a table whose index is corrupt, or that has lost its footer and with it the
 * location of the index.
 *
 * <p>The descriptors have the blocks' checksums. They are recognizable, because the first block
 * starts after the header and each later one where the previous one ends, apart from dictionaries
 * between them. If the file is truncated before the last descriptor and the manifest gives the
 * entry count, the remaining blocks are found by parsing them. No checksum confirms the keys and
 * values of such blocks.
 */
final class BlockSearch {

    /** Alignment of the index and its descriptors, in bytes. */
    private static final int ALIGNMENT = 16;

    /**
     * The most candidate locations of the index to examine, because crafted data may imitate one.
     */
    private static final int CANDIDATES_MAX = 64;

    /** The most rows in a block of version 4. */
    private static final int ROWS_MAX = 48;

    private final PieceLoader loader;
    private final MemorySegment file;
    private final TableFooter footer;
    private final BlockDecoder decoder;
    private final IndexLayout layout;

    /**
     * Whether the last descriptors found reach the end of the file, so that more may have been
     * lost.
     */
    private boolean descriptorsEndWithFile;

    BlockSearch(PieceLoader loader, TableFooter footer, BlockDecoder decoder) {
        this.loader = loader;
        this.file = loader.mapping();
        this.footer = footer;
        this.decoder = decoder;
        this.layout = IndexLayout.of(footer);
    }

    RebuiltIndex run() {
        List<Block> blocks = footer.isSubstitute() ? described() : indexed();
        int vouchedFor = blocks.size();
        long entries = footer.properties().entries();
        long missing =
                footer.isSubstitute()
                        ? entries - blocks.stream().mapToLong(Block::entries).sum()
                        : 0;
        long end = blocks.isEmpty() ? TableHeader.BYTES : blocks.getLast().end();
        for (Block block; missing > 0 && (block = walk(end)) != null; end = block.end()) {
            blocks.add(block);
            missing -= block.entries();
        }
        List<RebuiltIndex.Candidate> found = new ArrayList<>();
        blocks.forEach(block -> found.add(candidate(block)));
        if (entries == Loss.UNKNOWN ? descriptorsEndWithFile : missing > 0) {
            found.add(RebuiltIndex.Candidate.rest(loader.name(), end));
        }
        return RebuiltIndex.of(found, footer.properties(), blocks.size() == vouchedFor);
    }

    /** Returns whether either copy of a dictionary states the length that would fill a gap. */
    private boolean mayHaveDictionary(long from, long to) {
        long half = (to - from) / 2;
        long length = half - DictionarySection.HEADER_BYTES;
        return length > 0
                && length <= DictionarySection.CONTENT_BYTES_MAX
                && to <= file.byteSize()
                && from + 2 * half == to
                && (file.get(Layouts.U32, from) == length
                        || file.get(Layouts.U32, from + half) == length);
    }

    private RebuiltIndex.Candidate candidate(Block block) {
        return new RebuiltIndex.Candidate(
                block.offset(),
                block.storedBytes(),
                access -> {
                    if (!block.isPlausible(footer.locatorOffset())) {
                        throw new LogKVException.Corruption(
                                loader.name(),
                                footer.index().offset(),
                                "the index has an invalid entry for a block");
                    }
                    return decoderOf(block).read(block, access);
                });
    }

    /** The header of version 1 does not name the compressor, so a substitute footer lacks it. */
    private BlockDecoder decoderOf(Block block) {
        if (block.compression() <= 0 || footer.compression() != 0 || !footer.isSubstitute()) {
            return decoder;
        }
        var compressed = TableFooter.substitute(file, null, block.compression());
        return new BlockDecoder(
                new PieceLoader(
                        new CachedFile(null, loader.name(), file), loader.table(), compressed),
                footer.version());
    }

    /**
     * Returns the descriptors where the footer says, after correcting a flipped bit of the index.
     */
    private List<Block> indexed() {
        byte[] copy =
                file.asSlice(footer.index().offset(), footer.index().bytes()).toArray(Layouts.U8);
        var _ = FlippedBit.correct(copy, footer.index().checksum());
        int blocks = footer.pieces();
        List<Block> found = new ArrayList<>();
        for (int i = 0; i < blocks && layout.descriptor(i + 1, blocks) <= copy.length; i++) {
            found.add(layout.block(MemorySegment.ofArray(copy), layout.descriptor(i, blocks)));
        }
        return found;
    }

    /** Searches for the descriptors from the end of the file. */
    private List<Block> described() {
        int candidates = 0;
        long last = (file.byteSize() - layout.descriptorBytes()) & -ALIGNMENT;
        for (long at = last;
                at > TableHeader.BYTES && candidates < CANDIDATES_MAX;
                at -= ALIGNMENT) {
            if (layout.separator(file, at) == 0
                    && mayFollow(TableHeader.BYTES, layout.block(file, at).offset())) {
                List<Block> blocks = blocksFrom(at);
                if (blocks.stream().anyMatch(this::matchesChecksum)
                        || (!blocks.isEmpty() && isFirst(blocks.getFirst()))) {
                    return blocks;
                }
                candidates++;
            }
        }
        descriptorsEndWithFile = false;
        return new ArrayList<>();
    }

    /** Returns the consecutive descriptors at an offset that describe contiguous blocks. */
    private List<Block> blocksFrom(long descriptors) {
        List<Block> blocks = new ArrayList<>();
        long end = TableHeader.BYTES;
        long at = descriptors;
        for (; at <= file.byteSize() - layout.descriptorBytes(); at += layout.descriptorBytes()) {
            Block block = layout.block(file, at);
            if (!mayFollow(end, block.offset())
                    || block.storedBytes() <= 0
                    || block.end() > descriptors - (blocks.size() + 1L) * IndexLayout.FENCE_BYTES) {
                break;
            }
            blocks.add(block);
            end = block.end();
        }
        descriptorsEndWithFile = at > file.byteSize() - layout.descriptorBytes();
        return blocks;
    }

    /** Returns whether a block may start at an offset, given the end of the previous one. */
    private boolean mayFollow(long end, long offset) {
        return offset == end || (layout.isCompact() && mayHaveDictionary(end, offset));
    }

    private boolean matchesChecksum(Block block) {
        return StoredChecksum.of(file, block.offset(), block.storedBytes()) == block.checksum();
    }

    /**
     * Returns whether a descriptor matches the first block in length and entry count. The checksum
     * is ignored, because the only block that is still described may be corrupt.
     */
    private boolean isFirst(Block described) {
        Block first =
                footer.version() == Block.IN_PIECES
                        ? walkPieces(at -> decoder.header(at, Access.BULK), TableHeader.BYTES)
                        : walk(TableHeader.BYTES);
        return first != null
                && first.storedBytes() == described.storedBytes()
                && first.entries() == described.entries();
    }

    /**
     * Parses the block at an offset, or after a dictionary there. Returns null if there is none.
     */
    private @Nullable Block walk(long start) {
        Block block = walkAt(start);
        return block == null && layout.isCompact()
                ? walkAt(DictionarySection.end(file, start))
                : block;
    }

    private @Nullable Block walkAt(long start) {
        if (footer.version() == Block.IN_PIECES) {
            return walkPieces(at -> decoder.verify(at, Access.BULK), start);
        }
        // Try the packed form first, because few bytes pass its decompression by chance.
        Block packed = footer.compression() == 0 ? null : walkPacked(start);
        return packed != null ? packed : walkPlain(start);
    }

    /**
     * Returns the pieces that a reader accepts from an offset to the end of their block, or null.
     */
    private @Nullable Block walkPieces(LongFunction<RowPieceHeader> reader, long start) {
        long end = start;
        int entries = 0;
        long rowsBytes = 0;
        boolean isCompressed = false;
        try {
            for (boolean isLast = false; !isLast; ) {
                RowPieceHeader piece = reader.apply(end);
                if (entries > 0
                        && (entries + piece.entries() > ROWS_MAX
                                || end - start + piece.bytes() > BlockDecoder.COPIED_BYTES_MAX)) {
                    break;
                }
                end += piece.bytes();
                entries += piece.entries();
                rowsBytes += piece.plainBytes();
                isCompressed |= piece.isCompressed();
                isLast = piece.isLast();
            }
        } catch (LogKVException.Corruption ignored) {
            // The block ends before the first corrupt piece.
        }
        return entries == 0
                ? null
                : walked(start, (int) (end - start), entries, isCompressed ? (int) rowsBytes : 0);
    }

    private @Nullable Block walkPacked(long start) {
        long left = file.byteSize() - start;
        try {
            PackedBlock block =
                    PackedBlock.parse(
                            Bytes.copy(
                                    file, start, Math.clamp(left, 0, PackedBlock.HEADER_BYTES_MAX)),
                            footer.version());
            Numbers.require(block.storedBytes() <= left);
            byte[] rows = block.rows(loader, start, Bytes.copy(file, start, block.storedBytes()));
            int entries = 0;
            for (long at = 0; at < rows.length; entries++) {
                at = StoredRows.end(MemorySegment.ofArray(rows), at, rows.length);
                Numbers.require(at > 0);
            }
            return walked(start, block.storedBytes(), entries, rows.length);
        } catch (IllegalArgumentException
                | IndexOutOfBoundsException
                | LogKVException.Corruption e) {
            return null;
        }
    }

    private @Nullable Block walkPlain(long start) {
        List<Long> offsets = new ArrayList<>();
        // The offsets after the rows start with 0. No row starts with two zero bytes, because 0 is
        // no kind.
        long at = start;
        while (at <= file.byteSize() - Block.OFFSET_BYTES
                && (offsets.isEmpty() || file.get(Layouts.U16, at) != 0)) {
            offsets.add(at - start);
            at = StoredRows.end(file, at, file.byteSize());
            if (at < 0 || offsets.getLast() > Character.MAX_VALUE) {
                return null;
            }
        }
        for (long offset : offsets) {
            if (at > file.byteSize() - Block.OFFSET_BYTES
                    || (char) file.get(Layouts.U16, at) != offset) {
                return null;
            }
            at += Block.OFFSET_BYTES;
        }
        return offsets.isEmpty() ? null : walked(start, (int) (at - start), offsets.size(), 0);
    }

    /**
     * Describes a parsed block. Its checksum is computed from the bytes found, so it confirms
     * nothing.
     *
     * @param rowsBytes the length of its rows if it is compressed, otherwise 0
     */
    private Block walked(long offset, int bytes, int entries, int rowsBytes) {
        return new Block(
                offset,
                bytes,
                rowsBytes == 0 ? bytes : rowsBytes + entries * Block.OFFSET_BYTES,
                StoredChecksum.of(file, offset, bytes),
                entries,
                rowsBytes == 0 ? 0 : footer.compression());
    }
}
