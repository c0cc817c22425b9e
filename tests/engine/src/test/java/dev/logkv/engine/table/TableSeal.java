package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.EnvelopeFuzz;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import java.lang.foreign.MemorySegment;

/**
 * Recomputes the checksums of arbitrary table bytes, so that fuzzed input passes the checksum
 * checks.
 */
public final class TableSeal {

    private final MemorySegment bytes;
    private final MemorySegment footer;
    private final long base;

    private TableSeal(byte[] table) {
        bytes = MemorySegment.ofArray(table);
        base = bytes.byteSize() - TableFooter.BYTES;
        footer = bytes.asSlice(base);
    }

    /** Returns a copy with a correct length field and valid checksums on all locatable sections. */
    public static byte[] sealed(byte[] table) {
        byte[] sealed = table.clone();
        if (sealed.length >= TableHeader.BYTES + TableFooter.BYTES) {
            new TableSeal(sealed).seal();
        }
        return sealed;
    }

    private void seal() {
        EnvelopeFuzz.seal(bytes.asSlice(0, base));
        footer.set(Layouts.U64, TableFooter.FILE_BYTES, bytes.byteSize());
        long locator = footer.get(Layouts.U64, TableFooter.LOCATOR_OFFSET);
        long lines = footer.get(Layouts.U64, TableFooter.LOCATOR_LINES);
        long indexBytes = footer.get(Layouts.U64, TableFooter.INDEX_BYTES);
        long deletionsBytes = footer.get(Layouts.U64, TableFooter.DELETIONS_BYTES);
        long boundsBytes = footer.get(Layouts.U64, TableFooter.BOUNDS_BYTES);
        long bounds = base - boundsBytes;
        long deletions = bounds - deletionsBytes;
        long index = deletions - indexBytes;
        if (isWithin(boundsBytes)) {
            section(bounds, boundsBytes, TableFooter.BOUNDS_CHECKSUM);
        }
        if (isWithin(boundsBytes) && isWithin(deletionsBytes)) {
            section(deletions, deletionsBytes, TableFooter.DELETIONS_CHECKSUM);
        }
        if (isWithin(boundsBytes)
                && isWithin(deletionsBytes)
                && isWithin(indexBytes)
                && index >= 0) {
            int blocks = footer.get(Layouts.U32, TableFooter.BLOCKS);
            index(index, indexBytes, locator, lines, blocks);
            section(index, indexBytes, TableFooter.INDEX_CHECKSUM);
        }
        EnvelopeFuzz.seal(footer);
    }

    private boolean isWithin(long length) {
        return length >= 0 && length <= base;
    }

    private void section(long from, long length, int checksumAt) {
        if (from >= 0 && length <= base - from) {
            footer.set(Layouts.U32, checksumAt, StoredChecksum.of(bytes, from, length));
        }
    }

    private void index(long index, long indexBytes, long locator, long lines, int blocks) {
        IndexLayout layout = IndexLayout.of(Envelope.version(footer), (byte) 0);
        if (blocks < 0 || layout.pageChecksums(blocks) > indexBytes) {
            return;
        }
        for (int block = 0; block < blocks; block++) {
            long descriptor =
                    index
                            + IndexLayout.descriptors(blocks)
                            + (long) block * layout.descriptorBytes();
            long offset = layout.offset(bytes, descriptor);
            int stored = layout.storedBytes(bytes, descriptor);
            if (offset >= 0 && stored >= 0 && offset <= base && stored <= base - offset) {
                pieces(offset, stored);
                bytes.set(
                        Layouts.U32,
                        descriptor + layout.checksumOffset(),
                        StoredChecksum.of(bytes, offset, stored));
            }
        }
        if (isWithin(locator)
                && lines >= 0
                && lines <= (base - locator) / LocatorLayout.LINE_BYTES
                && layout.separators(blocks, lines) <= indexBytes) {
            pages(index + layout.pageChecksums(blocks), locator, lines);
        }
    }

    private void pages(long checksums, long locator, long lines) {
        for (long line = 0; hasPieces() && line < lines; line++) {
            PieceLines.of(Envelope.fileNumber(bytes), locator)
                    .seal(bytes, locator + line * LocatorLayout.LINE_BYTES, line);
        }
        for (long page = 0; page < LocatorLayout.pages(lines); page++) {
            long from = page * LocatorLayout.PAGE_BYTES;
            long length =
                    Math.min(LocatorLayout.PAGE_BYTES, lines * LocatorLayout.LINE_BYTES - from);
            bytes.set(
                    Layouts.U32,
                    checksums + page * Integer.BYTES,
                    StoredChecksum.of(bytes, locator + from, length));
        }
    }

    private boolean hasPieces() {
        return Envelope.version(footer) == TableHeader.IN_PIECES;
    }

    private void pieces(long offset, int stored) {
        byte[] block = bytes.asSlice(offset, stored).toArray(Layouts.U8);
        try {
            for (int at = 0; hasPieces() && at < stored; ) {
                Piece piece = new Piece(block, at);
                PackedBlock.require(piece.end() <= stored);
                bytes.set(
                        Layouts.U32,
                        offset + piece.payloadEnd,
                        Piece.crc(block, at, piece.payloadEnd)
                                ^ Piece.salt(Envelope.fileNumber(bytes), offset + at));
                at = piece.end();
            }
        } catch (PackedBlock.Malformed ignored) {
            // The rest of the block stays as it is.
        }
    }
}
