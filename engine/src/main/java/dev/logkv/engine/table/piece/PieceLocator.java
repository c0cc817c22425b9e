package dev.logkv.engine.table.piece;

import dev.logkv.engine.base.encoding.Touches;
import dev.logkv.engine.table.format.LocatorLines;
import dev.logkv.engine.table.format.TableFooter;
import java.lang.foreign.MemorySegment;

/** The locator whose places are the file offsets of pieces; see {@link LocatorLines}. */
public final class PieceLocator implements Locator {
    private final PieceLoader loader;
    private final MemorySegment file;
    private final LocatorLines layout;
    private final long offset;
    private final long lines;

    public PieceLocator(PieceLoader loader, TableFooter footer) {
        this.loader = loader;
        this.file = loader.mapping();
        this.layout = LocatorLines.of(loader.table(), footer.locatorOffset());
        this.offset = footer.locatorOffset();
        this.lines = footer.locatorLines();
    }

    @Override
    public long probe(long hash, int passed) {
        long line = LocatorLines.home(hash, lines);
        int matches = 0;
        for (long visited = 0; visited < lines; visited++) {
            long at = verified(line);
            for (int slots = LocatorLines.candidates(file, at, hash);
                    slots != 0;
                    slots &= slots - 1) {
                long place = layout.offset(file, at, Integer.numberOfTrailingZeros(slots), hash);
                if (place >= 0 && matches++ == passed) {
                    return place;
                }
            }
            if (!LocatorLines.overflows(file, at)) {
                break;
            }
            line = line + 1 == lines ? 0 : line + 1;
        }
        return NOWHERE;
    }

    /** Returns the file offset of a line. */
    private long verified(long line) {
        long at = offset + line * LocatorLines.LINE_BYTES;
        loader.prepare(at, LocatorLines.LINE_BYTES, Access.INDEX);
        if (!layout.isIntact(file, at, line)) {
            throw Locator.corruption(loader.name(), at, "has a checksum mismatch in line " + line);
        }
        return at;
    }

    @Override
    public int usedSlots(long line) {
        return LocatorLines.usedSlots(file, verified(line));
    }

    @Override
    public void prefetchLine(long hash, Touches batch) {
        loader.prefetch(
                offset + LocatorLines.home(hash, lines) * LocatorLines.LINE_BYTES, 1, batch);
    }

    @Override
    public void prefetchPiece(long place, Touches batch) {
        if (place < offset) {
            loader.prefetch(place, loader.likelyBytes(), batch);
        }
    }
}
