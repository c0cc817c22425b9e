package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Document;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.Totals;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.storage.Scan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads an index for one search, and counts the {@link Effort}. Not thread-safe. */
public final class IndexReader {
    /** Receives the value of a posting, and the position of its document in a block. */
    interface Visitor {
        void visit(int position, Supplier<byte[]> value);
    }

    private final Schema schema;
    private final IndexStore store;
    private final Totals totals;
    private final Budget budget;
    private final Effort effort;

    IndexReader(Keyspace keyspace, Index index, Effort effort) {
        schema = index.schema();
        store = new IndexStore(keyspace, index);
        totals = store.totals();
        budget = keyspace.overlay().budget();
        this.effort = effort;
    }

    public Schema schema() {
        return schema;
    }

    public Budget budget() {
        return budget;
    }

    public Effort effort() {
        return effort;
    }

    public Document document(long number) {
        Document document = store.document(number);
        long steps = Effort.GET;
        for (Document.Slot slot : document.slots()) {
            steps += slot.heads().size();
        }
        effort.spend(steps);
        return document;
    }

    Totals totals() {
        return totals;
    }

    DocumentSet newSet() {
        return new DocumentSet(budget);
    }

    static Range rangeOf(String head) {
        return Range.prefix(Text.bytes(head));
    }

    void forEachDocument(LongConsumer visitor) {
        effort.spend(Effort.SEEK + totals.documents());
        store.forEachNumber(number -> {
            effort.spend(1);
            visitor.accept(number);
        });
    }

    byte @Nullable [] posting(String head, long number) {
        effort.spend(Effort.GET);
        return store.posting(head, number);
    }

    /** Visits up to {@code countMax} postings of a range, and returns how many it has visited. */
    long scan(Range range, long countMax, ObjLongConsumer<Scan> visitor) {
        effort.spend(Effort.SEEK);
        long count = 0;
        try (Scan scan = store.postings(range)) {
            for (; count < countMax && scan.next(); count++) {
                effort.spend(1);
                visitor.accept(scan, IndexStore.numberIn(scan.key()));
            }
        }
        return count;
    }

    /** Counts the postings of a range, up to a maximum. */
    long count(Range range, long countMax) {
        return scan(range, countMax, (_, _) -> {});
    }

    /**
     * Visits the postings that some documents have under a term. It scans the term until that has
     * cost about as much as asking for each document would, and then asks for the rest.
     *
     * @param block the documents' numbers in ascending order
     */
    void visit(String head, long[] block, Visitor visitor) {
        int[] next = {0};
        long stepsMax = (long) block.length * Effort.GET / 2 - Effort.SEEK;
        if (stepsMax > 0) {
            Range range =
                    Range.of(
                            IndexStore.key(head, block[0]),
                            IndexStore.key(head, block[block.length - 1] + 1));
            long steps =
                    scan(
                            range,
                            stepsMax,
                            (scan, number) -> {
                                int found =
                                        block[next[0]] >= number
                                                ? next[0]
                                                : Arrays.binarySearch(
                                                        block, next[0], block.length, number);
                                next[0] = found < 0 ? -found - 1 : found;
                                if (block[next[0]] == number) {
                                    visitor.visit(next[0]++, scan::value);
                                }
                            });
            next[0] = steps < stepsMax ? block.length : next[0];
        }
        for (int position = next[0]; position < block.length; position++) {
            byte[] value = posting(head, block[position]);
            if (value != null) {
                visitor.visit(position, () -> value);
            }
        }
    }

    /** Returns the first {@code countMax} terms that have a start. */
    List<String> headsFrom(String start, int countMax) {
        var heads = new ArrayList<String>();
        Range rest = rangeOf(start);
        while (heads.size() < countMax
                && scan(rest, 1, (scan, _) -> heads.add(IndexStore.headIn(scan.key()))) > 0) {
            rest = rest.after(IndexStore.key(heads.getLast(), Long.MAX_VALUE));
        }
        return heads;
    }
}
