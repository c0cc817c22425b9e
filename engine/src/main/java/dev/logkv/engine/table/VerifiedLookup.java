package dev.logkv.engine.table;

import static dev.logkv.engine.table.LocatorLayout.WIDE;

import dev.logkv.engine.codec.Bytes;
import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.codec.PieceSums;
import dev.logkv.engine.codec.StoredChecksum;
import dev.logkv.engine.codec.Varint;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * The shortcut for verified gets in an uncompressed table that fits into memory. The stored
 * checksums cover a whole locator page and a whole block, of which a get uses a few cache lines. So
 * when such a part has matched its checksum, this class records a sum for each {@linkplain
 * PieceSums piece} of the file that lies within it, and later gets verify only their pieces.
 *
 * <p>Whatever it cannot confirm, including corruption, is left to the regular lookup. Thread-safe:
 * racing threads store the same values, and a value that is not yet visible only forgoes the
 * shortcut.
 */
final class VerifiedLookup {

    private static final int PIECE_BYTES = PieceSums.PIECE_BYTES;

    private static final long OTHER_KEY = -3;

    private final MemorySegment file;
    private final BlockIndex index;
    private final Locator locator;
    private final Blocks blocks;

    /**
     * The offset of piece 0, at or before the file's start, which aligns pieces with the locator.
     */
    private final long origin;

    /** The sum of each piece; 0 while it is unknown, and for one that spans two parts. */
    private final int[] sums;

    /** The file offset of each block; 0 until its sums are recorded. */
    private final long[] bases;

    private VerifiedLookup(TableContents contents, long origin, int[] sums) {
        this.locator = contents.locator();
        this.file = locator.file();
        this.index = contents.index();
        this.blocks = contents.blocks();
        this.origin = origin;
        this.sums = sums;
        this.bases = new long[index.blocks()];
    }

    /**
     * Returns the shortcut for a table, or null if there is no memory for it.
     *
     * @param contents {@linkplain TableContents#verifying verifying} contents
     */
    static @Nullable VerifiedLookup of(TableContents contents, TableFooter footer) {
        long origin = footer.locatorOffset() % PIECE_BYTES - PIECE_BYTES;
        long pieces = (footer.properties().fileBytes() - origin) / PIECE_BYTES + 1;
        int[] sums = SumArrays.allocate(pieces);
        return sums == null ? null : new VerifiedLookup(contents, origin, sums);
    }

    /** Like {@link Table#locate}. */
    long locate(long hash, int bucket, byte[] key, long sequenceMax) {
        byte[] buffer = new byte[PIECE_BYTES];
        long tag = WIDE.tag(hash);
        long home = LocatorLayout.home(hash, locator.lines());
        for (long line = home; ; line = locator.next(line, home)) {
            long at = locator.lineOffset(line);
            if (sums[pieceOf(at)] == 0) {
                record(
                        locator.pageOffset(line),
                        locator.pageBytes(line),
                        index.pageChecksum(LocatorLayout.page(line)));
            }
            if (!isIntact(pieceOf(at), buffer)) {
                return Table.UNKNOWN;
            }
            long slot = 0;
            for (int i = 0; i < LocatorLayout.LINE_BYTES; i += WIDE.slotBytes()) {
                slot = WIDE.read(file, at + i);
                if (slot != 0 && WIDE.tagOf(slot) == tag) {
                    long entry = entryAt(WIDE.placeOf(slot), bucket, key, sequenceMax, buffer);
                    if (entry != OTHER_KEY) {
                        return entry;
                    }
                }
            }
            if (slot >= 0) { // the overflow bit is the sign bit of the last slot
                return Table.ABSENT;
            }
        }
    }

    private long entryAt(long place, int bucket, byte[] key, long sequenceMax, byte[] buffer) {
        int block = LocatorLayout.block(place);
        if (block < 0 || block >= bases.length) {
            return Table.UNKNOWN;
        }
        long entry = baseOf(block) + LocatorLayout.offset(place);
        long headEnd = entry + Varint.LONG_BYTES_MAX + Operation.HEAD_BYTES_MAX;
        if (!areIntact(pieceOf(entry), headEnd, buffer)) {
            return Table.UNKNOWN;
        }
        long sequence = Varint.readLong(file, entry);
        long operation = entry + Varint.bytes(sequence);
        long end = Operation.endOf(file, operation);
        if (!areIntact(pieceOf(headEnd - 1) + 1, end, buffer)) {
            return Table.UNKNOWN;
        }
        if (!Operation.isOn(file, operation, bucket, key)) {
            return OTHER_KEY;
        }
        return sequence <= sequenceMax ? entry : Table.UNKNOWN;
    }

    private long baseOf(int block) {
        long base = bases[block];
        if (base == 0) {
            index.verifyEntry(block);
            base = index.offset(block);
            if (index.entries(block) > 1) { // a single entry takes the whole block anyway
                blocks.read(block); // also checks its structure
                record(base, index.storedBytes(block), index.checksum(block));
            }
            MappedReads.settle();
            bases[block] = base;
        }
        return base;
    }

    /** Records the sums of the pieces within a part, if the same bytes match its checksum. */
    private void record(long from, long length, int checksum) {
        byte[] part = Bytes.copy(file, from, (int) length);
        MappedReads.settle();
        if (StoredChecksum.of(part) == checksum) {
            for (int piece = pieceOf(from - 1) + 1; startOf(piece + 1) <= from + length; piece++) {
                sums[piece] = PieceSums.sumOf(part, (int) (startOf(piece) - from));
            }
        }
    }

    private boolean areIntact(int first, long end, byte[] buffer) {
        for (int piece = first; startOf(piece) < end; piece++) {
            if (!isIntact(piece, buffer)) {
                return false;
            }
        }
        return true;
    }

    private boolean isIntact(int piece, byte[] buffer) {
        long start = startOf(piece);
        if (start < 0 || start + PIECE_BYTES > file.byteSize()) {
            return false;
        }
        MemorySegment.copy(file, Layouts.U8, start, buffer, 0, PIECE_BYTES);
        int sum = sums[piece];
        return sum == PieceSums.sumOf(buffer, 0) && sum != 0;
    }

    private int pieceOf(long offset) {
        return (int) ((offset - origin) / PIECE_BYTES);
    }

    private long startOf(int piece) {
        return origin + (long) piece * PIECE_BYTES;
    }
}
