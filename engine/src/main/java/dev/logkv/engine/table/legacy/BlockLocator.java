package dev.logkv.engine.table.legacy;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.Section;
import dev.logkv.engine.table.format.TableFooter;
import dev.logkv.engine.table.piece.Access;
import dev.logkv.engine.table.piece.Locator;
import dev.logkv.engine.table.piece.PieceLoader;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The locator of the versions before 4, whose places are block numbers. The index has a checksum
 * for each of its pages.
 *
 * <pre>
 * line := slots of 8 or 4 bytes, filled from the first; 0 is empty
 * slot := overflow 1 bit | tag | block number + 1 | in 8 bytes, the offset of the row
 * </pre>
 */
final class BlockLocator implements Locator {
    private static final int PAGE_BYTES = 4096;
    private static final int PAGE_LINES = PAGE_BYTES / LocatorLines.LINE_BYTES;
    private static final int BLOCK_BITS_MAX = 24;

    private final PieceLoader loader;
    private final TableFooter footer;
    private final Supplier<BlockIndex> index;
    private final int slotBytes;
    private final int offsetBits;
    private final int blockBits;

    BlockLocator(PieceLoader loader, TableFooter footer, Supplier<BlockIndex> index) {
        this.loader = loader;
        this.footer = footer;
        this.index = index;
        boolean isWide = footer.version() < Block.PACKED || footer.isUncompressed();
        slotBytes = isWide ? Long.BYTES : Integer.BYTES;
        offsetBits = isWide ? Short.SIZE : 0;
        int needed = Integer.SIZE - Integer.numberOfLeadingZeros(footer.pieces());
        blockBits = isWide ? BLOCK_BITS_MAX : Math.min(needed, BLOCK_BITS_MAX);
    }

    static long pages(long lines) {
        return Math.ceilDiv(lines, PAGE_LINES);
    }

    /** Returns a page of the locator of any of the versions 1 to 4. */
    static Section page(TableFooter footer, BlockIndex index, long page) {
        long offset = footer.locatorOffset() + page * PAGE_BYTES;
        long bytes = Math.min(PAGE_BYTES, footer.index().offset() - offset);
        return new Section("locator", offset, bytes, index.checksumOfPage(page));
    }

    @Override
    public long probe(long hash, int passed) {
        long lines = footer.locatorLines();
        long tagMask = (1L << (slotBytes * Byte.SIZE - 1 - blockBits - offsetBits)) - 1;
        long line = LocatorLines.home(hash, lines);
        int matches = 0;
        for (long visited = 0; visited < lines; visited++) {
            long[] slots = slots(line);
            for (long slot : slots) {
                if (slot != 0
                        && (((slot >>> (blockBits + offsetBits)) ^ hash) & tagMask) == 0
                        && matches++ == passed) {
                    return ((slot >>> offsetBits) & ((1L << blockBits) - 1)) - 1;
                }
            }
            if (slots[slots.length - 1] >= 0) { // the overflow bit is the sign of the last slot
                break;
            }
            line = line + 1 == lines ? 0 : line + 1;
        }
        return NOWHERE;
    }

    private long[] slots(long line) {
        Section page = page(footer, index.get(), line / PAGE_LINES);
        MemorySegment file = loader.mapping();
        loader.prepare(page.offset(), page.bytes(), Access.INDEX);
        page.check(file, loader.name());
        long start = footer.locatorOffset() + line * LocatorLines.LINE_BYTES;
        long[] slots = new long[LocatorLines.LINE_BYTES / slotBytes];
        for (int i = 0; i < slots.length; i++) {
            long at = start + (long) i * slotBytes;
            slots[i] =
                    slotBytes == Long.BYTES ? file.get(Layouts.U64, at) : file.get(Layouts.U32, at);
        }
        return slots;
    }

    @Override
    public int usedSlots(long line) {
        return (int) Arrays.stream(slots(line)).filter(slot -> slot != 0).count();
    }
}
