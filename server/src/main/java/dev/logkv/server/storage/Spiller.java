package dev.logkv.server.storage;

import dev.logkv.server.spi.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves (spills) the writes of an {@link Overlay}'s innermost savepoint to the store. A write stays
 * in memory if it must be applied after another pending change: a write to the same key from before
 * the savepoint, or a range deletion that covers it. Range deletions also stay, unless too much
 * memory would remain in use. They are then spilled as deletions of single keys, which can be
 * undone.
 */
final class Spiller {
    /** A savepoint spills whenever it has written this much more. */
    private static final long SPILL_BYTES_MAX = 1 << 20;

    private final Overlay overlay;
    private final List<Overlay.Undo> undoLog;
    private final Spill target;

    // The undo log's length and the overlay's size after the last spill.
    private int keptUndoCount;
    private long keptBytes;

    Spiller(Overlay overlay, List<Overlay.Undo> undoLog, Spill target) {
        this.overlay = overlay;
        this.undoLog = undoLog;
        this.target = target;
        keptUndoCount = undoLog.size();
        keptBytes = overlay.bytes();
    }

    Spill target() {
        return target;
    }

    void spillIfDue() {
        if (overlay.bytes() - keptBytes
                >= Math.min(SPILL_BYTES_MAX, overlay.budget().writeBytesMax() / 4)) {
            spill(keptUndoCount);
        }
    }

    /** Spills the changes from a position in the undo log on. */
    void spill(int from) {
        overlay.forgetReads();
        overlay.spillEach(target, (name, view) -> takeWrites(name, view, from));
        if (overlay.isCrowded()) {
            overlay.markReset();
            overlay.spillEach(target, this::takeAll);
        }
        keptUndoCount = undoLog.size();
        keptBytes = overlay.bytes();
    }

    private void takeAll(String name, BucketView view) {
        int from = overlay.innermostUndoCount();
        overlay.shrink(
                view.takeRanges(
                        undoLog.subList(from, undoLog.size()),
                        deletes -> target.write(name, deletes, overlay.firstNewId())));
        takeWrites(name, view, from);
    }

    private void takeWrites(String name, BucketView view, int from) {
        var writes = new ArrayList<Write>();
        overlay.shrink(view.takeIndependentWrites(undoLog.subList(from, undoLog.size()), writes));
        target.write(name, writes, overlay.firstNewId());
    }
}
