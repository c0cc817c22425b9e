package dev.logkv.server.search.index;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Bytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;

/**
 * A log of the latest changes to the tags and words of an index's existing documents. It brings a
 * count in {@link TermCounts} up to date, without a write for each term. The bytes are in
 * docs/format/search.md. Not thread-safe.
 */
public final class Revisions {
    /** The number of revisions that the log keeps. On disk: never change. */
    public static final int KEPT = 4096;

    // The first bytes of the keys, beside those of IndexStore. On disk: never change.
    private static final byte[] LATEST = {5};
    private static final String CHANGE = "\6";

    private final Elements records;

    Revisions(Elements records) {
        this.records = records;
    }

    /** Returns the number of the latest revision, or 0. */
    public long latest() {
        byte[] stored = records.getShared(LATEST);
        return stored == null ? 0 : IndexStore.numberIn(stored);
    }

    /**
     * Returns what the documents had at a revision, of those terms that have changed since: by
     * document, and then by term.
     *
     * @param onBytes receives the size of each change that is read
     */
    public Map<Long, Map<String, Boolean>> before(
            long revision, List<String> heads, IntConsumer onBytes) {
        long[] wanted = heads.stream().mapToLong(head -> encode(head, false)).toArray();
        var had = new HashMap<Long, Map<String, Boolean>>();
        for (long next = latest(); next > revision; next--) {
            ByteBuffer change = ByteBuffer.wrap(Objects.requireNonNull(records.get(key(next))));
            onBytes.accept(change.remaining() * wanted.length);
            long number = change.getLong();
            while (change.hasRemaining()) {
                long term = change.getLong();
                for (int i = 0; i < wanted.length; i++) {
                    if ((term & -2) == wanted[i]) {
                        had.computeIfAbsent(number, _ -> new HashMap<>())
                                .put(heads.get(i), term == wanted[i]);
                    }
                }
            }
        }
        return had;
    }

    /** Returns the entry for a term that a document has gained or lost. */
    static long encode(String head, boolean isGained) {
        return (Hashing.xxh3_64().hashBytesToLong(Text.bytes(head)) & -2) | (isGained ? 1 : 0);
    }

    /** Adds a revision with the {@linkplain #encode changed terms} of one document. */
    void add(long number, long[] terms) {
        long revision = latest() + 1;
        ByteBuffer change = ByteBuffer.allocate(Long.BYTES * (1 + terms.length));
        change.asLongBuffer().put(number).put(terms);
        records.put(key(revision), change.array());
        records.put(LATEST, Bytes.ofLong(revision));
    }

    private static byte[] key(long revision) {
        return IndexStore.key(CHANGE, revision % KEPT);
    }
}
