package dev.logkv.server.search.index;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how many documents of an index have some common terms, so that ranking need not count
 * them for each search. {@link Revisions} has the changes since a count. Thread-safe.
 */
public final class TermCounts {
    /**
     * The documents up to a number that have a term.
     *
     * @param revision the latest one when they were counted
     */
    public record Count(long revision, long lastNumber, long documents) {}

    /** Fewer documents are counted again in some microseconds. */
    private static final int DOCUMENTS_MIN = 256;

    private static final int TERMS_MAX = 1024;

    private final Map<String, Count> byHead = new ConcurrentHashMap<>();

    /** Returns the last count of a term, or null. */
    public @Nullable Count get(String head) {
        return byHead.get(head);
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
