package dev.logkv.server.search.index;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers how many documents of an index have some common terms, so that ranking need not count
 * them for each search. A count stays valid while documents are only added; see {@link
 * IndexStore#revision}. Thread-safe.
 */
public final class TermCounts {
    /**
     * The documents up to a number that have a term.
     *
     * @param revision that of the index when they were counted
     */
    public record Count(long revision, long lastNumber, long documents) {}

    /** Fewer documents are counted again in some microseconds. */
    private static final int DOCUMENTS_MIN = 256;

    private static final int TERMS_MAX = 1024;

    private final Map<String, Count> byHead = new ConcurrentHashMap<>();

    /**
     * Returns a count that holds for a state of the index. If none is known, it covers no document.
     */
    public Count get(String head, long revision, long lastNumber) {
        Count known = byHead.get(head);
        return known != null && known.revision == revision && known.lastNumber <= lastNumber
                ? known
                : new Count(revision, 0, 0);
    }

    /** Records a count, which must come from committed writes. */
    public void put(String head, Count count) {
        if (count.documents >= DOCUMENTS_MIN) {
            if (byHead.size() >= TERMS_MAX) {
                byHead.clear();
            }
            byHead.put(head, count);
        }
    }
}
