package dev.logkv.engine.table.piece;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.encoding.Touches;

/**
 * The hash index of an open table, which maps a key to the <i>place</i> of its newest version. It
 * consists of lines, and each read verifies those that it uses. Thread-safe.
 */
public interface Locator {

    /** Returned instead of a place if there are no more candidates for a key. */
    long NOWHERE = Long.MIN_VALUE;

    /**
     * Returns the place in a slot whose tag matches a key's hash, or {@link #NOWHERE}. Other keys
     * may have the same tag. The first match that really contains the key has its newest version.
     *
     * @param passed the number of matching slots to skip; usually 0
     * @throws LogKVException.Corruption if the locator is corrupt
     */
    long probe(long hash, int passed);

    /** Verifies a line, and returns the number of its slots that are in use. */
    int usedSlots(long line);

    /** Adds the first line that a lookup of a hash probes to a prefetch batch. */
    default void prefetchLine(long hash, Touches batch) {}

    /** Adds the piece at a place to a prefetch batch. */
    default void prefetchPiece(long place, Touches batch) {}

    /** Returns the error for a locator that is invalid. */
    static LogKVException.Corruption corruption(String file, long offset, String problem) {
        MappedReads.settle(); // otherwise a read error would look like corruption
        return new LogKVException.Corruption(file, offset, "the locator " + problem);
    }
}
