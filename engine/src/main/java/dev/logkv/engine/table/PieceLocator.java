package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.Preloader;
import java.util.stream.IntStream;

/**
 * The locator of version 4, whose places are the file offsets of pieces; see {@link PieceLines}.
 */
final class PieceLocator extends Locator {

    private final PieceLines layout;

    PieceLocator(
            CachedFile cache,
            TableFooter footer,
            BlockIndex index,
            Preloader preloader,
            long table) {
        super(cache, footer, index, preloader);
        this.layout = PieceLines.of(table, footer.locatorOffset());
    }

    @Override
    long probe(long hash, int passed) {
        long line = LocatorLayout.home(hash, lines);
        int matches = 0;
        for (long visited = 0; visited < lines; visited++) {
            long at = verified(line);
            for (int slots = PieceLines.candidates(file, at, hash);
                    slots != 0;
                    slots &= slots - 1) {
                long offset = layout.offset(file, at, Integer.numberOfTrailingZeros(slots), hash);
                if (offset >= 0 && matches++ == passed) {
                    return offset;
                }
            }
            if (!PieceLines.overflows(file, at)) {
                return PointLookup.NOWHERE;
            }
            line = line + 1 == lines ? 0 : line + 1;
        }
        return endOfChain();
    }

    /** Returns the file offset of a line. */
    private long verified(long line) {
        long at = offsetOf(line);
        load(at, LocatorLayout.LINE_BYTES);
        if (!layout.isIntact(file, at, line)) {
            throw corruption(at, "has a checksum mismatch in line " + line);
        }
        return at;
    }

    @Override
    int blockOf(long place) {
        int block = index.blockAt(place);
        index.verifyEntry(block);
        if (place < index.offset(block)
                || place >= index.offset(block) + index.storedBytes(block)) {
            index.verifyAll();
            throw misled("points outside the data blocks");
        }
        return block;
    }

    @Override
    int usedSlots(long line) {
        long at = verified(line);
        return (int)
                IntStream.range(0, PieceLines.SLOTS)
                        .filter(slot -> PieceLines.isUsed(file, at, slot))
                        .count();
    }

    @Override
    boolean overflows(long line) {
        return PieceLines.overflows(file, verified(line));
    }
}
