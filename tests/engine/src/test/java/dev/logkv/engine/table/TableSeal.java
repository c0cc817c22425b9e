package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Envelope;
import dev.logkv.engine.base.encoding.EnvelopeFuzz;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.StoredChecksum;
import dev.logkv.engine.table.format.DictionarySection;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.Salt;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.format.TableHeader;
import dev.logkv.engine.table.legacy.LegacySeal;
import dev.logkv.engine.table.piece.PieceHeader;
import java.lang.foreign.MemorySegment;

/**
 * Recomputes the checksums of arbitrary table bytes, so that fuzzed input passes the checksum
 * checks.
 */
public final class TableSeal {

    // The offsets in the footer; see docs/format/table.md.
    private static final int FILE_BYTES = 96;
    private static final int LOCATOR_OFFSET = 136;
    private static final int LOCATOR_LINES = 144;
    private static final int INDEX_BYTES = 152;
    private static final int DELETIONS_BYTES = 160;
    private static final int BOUNDS_BYTES = 168;
    private static final int INDEX_CHECKSUM = 176;
    private static final int DELETIONS_CHECKSUM = 180;
    private static final int BOUNDS_CHECKSUM = 184;
    private static final int PIECES = 188;
    private static final int SECTIONS = 216;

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
        footer.set(Layouts.U64, FILE_BYTES, bytes.byteSize());
        long locator = footer.get(Layouts.U64, LOCATOR_OFFSET);
        long lines = footer.get(Layouts.U64, LOCATOR_LINES);
        long indexBytes = footer.get(Layouts.U64, INDEX_BYTES);
        long deletionsBytes = footer.get(Layouts.U64, DELETIONS_BYTES);
        long boundsBytes = footer.get(Layouts.U64, BOUNDS_BYTES);
        long bounds = base - boundsBytes;
        long deletions = bounds - deletionsBytes;
        long index = deletions - indexBytes;
        if (isWithin(boundsBytes)) {
            section(bounds, boundsBytes, BOUNDS_CHECKSUM);
        }
        if (isWithin(boundsBytes) && isWithin(deletionsBytes)) {
            section(deletions, deletionsBytes, DELETIONS_CHECKSUM);
        }
        if (isWithin(boundsBytes)
                && isWithin(deletionsBytes)
                && isWithin(indexBytes)
                && index >= 0) {
            boolean hasLocator =
                    isWithin(locator)
                            && lines >= 0
                            && lines <= (base - locator) / LocatorLines.LINE_BYTES;
            for (long line = 0;
                    hasLocator && Envelope.version(footer) >= 4 && line < lines;
                    line++) {
                LocatorLines.of(Envelope.fileNumber(bytes), locator)
                        .seal(bytes, locator + line * LocatorLines.LINE_BYTES, line);
            }
            if (Envelope.version(footer) < TableHeader.VERSION) {
                int blocks = footer.get(Layouts.U32, PIECES);
                LegacySeal.seal(
                        bytes,
                        Envelope.version(footer),
                        index,
                        indexBytes,
                        blocks,
                        locator,
                        hasLocator ? lines : 0);
            } else {
                pieces(TableHeader.BYTES, index);
                pieces(index, deletions);
                sections(index, deletions);
            }
            section(index, indexBytes, INDEX_CHECKSUM);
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

    private void pieces(long from, long to) {
        for (long at = from, end = from; at < to; at = end) {
            byte[] head = Bytes.copy(bytes, at, 2 * PieceHeader.BYTES_MAX);
            PieceHeader piece = PieceHeader.parse(head, 0, to - at);
            end = piece == null ? DictionarySection.end(bytes, at) : at + piece.bytes();
            if (end == at) {
                return;
            }
            if (piece != null) {
                part(at, piece.keysEnd());
            }
            if (piece != null && piece.valuesBytes() > 0) {
                part(at + piece.valuesStart(), piece.valuesBytes());
            }
        }
    }

    private void part(long offset, int length) {
        int salt = Salt.of(Envelope.fileNumber(bytes), offset);
        bytes.set(Layouts.U32, offset + length, StoredChecksum.of(bytes, offset, length) ^ salt);
    }

    private void sections(long index, long end) {
        long at = end - (long) footer.get(Layouts.U32, SECTIONS) * Section.STORED_BYTES;
        for (long offset = TableHeader.BYTES; at >= index && at < end; at += Section.STORED_BYTES) {
            long length = bytes.get(Layouts.U64, at);
            if (length < 0 || length > index - offset) {
                return;
            }
            bytes.set(Layouts.U32, at + Long.BYTES, StoredChecksum.of(bytes, offset, length));
            offset += length;
        }
    }
}
