package dev.logkv.engine.table;

import dev.logkv.LogKVException;

/**
 * Visits the slots of a locator that have the tag of one key, in probing order. The first of them
 * whose block contains the key leads to its newest version. Not thread-safe.
 */
final class LocatorProbe {
    /** Returned by {@link #next} after the last slot. */
    static final long END = Long.MIN_VALUE;

    private final TableContents contents;
    private final Locator locator;
    private final LocatorLayout layout;
    private final long tag;
    private final long home;

    private long line;

    /** The file offsets of the next slot, and of the end of its line. */
    private long at;

    private long end;

    /** Whether the slots continue in the next line, which is entered only if it is needed. */
    private boolean overflows;

    LocatorProbe(TableContents contents, long hash) {
        this.contents = contents;
        this.locator = contents.locator();
        this.layout = locator.layout();
        this.tag = layout.tag(hash);
        this.home = LocatorLayout.home(hash, locator.lines());
        if (locator.lines() > 0) {
            enter(home);
        }
    }

    /**
     * Returns the entry address in the next slot, or {@link #END}.
     *
     * @throws LogKVException.Corruption if the locator is corrupt
     */
    long next() {
        while (at < end || overflows) {
            if (at == end) {
                enter(locator.next(line, home));
            }
            long slot = layout.read(locator.file(), at);
            if (slot == 0) {
                break;
            }
            at += layout.slotBytes();
            overflows = at == end && slot < 0;
            if (layout.tagOf(slot) == tag) {
                return layout.placeOf(slot);
            }
        }
        return END;
    }

    private void enter(long next) {
        if (contents.isMemoryScarce()) {
            contents.loadLine(next);
        }
        line = next;
        overflows = false;
        at = locator.verifiedLineOffset(next);
        end = at + LocatorLayout.LINE_BYTES;
    }
}
