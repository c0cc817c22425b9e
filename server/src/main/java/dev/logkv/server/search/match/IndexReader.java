package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Layout;
import dev.logkv.server.keyspace.Names;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Document;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Gaps;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Revisions;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.TermCounts;
import dev.logkv.server.search.index.Totals;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.storage.Scan;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads an index for one search, and counts the {@link Effort}. It hides the postings of dropped
 * documents, and of those that are known to have {@link Expired}. Not thread-safe.
 */
public final class IndexReader implements AutoCloseable {

    /** Receives the value of a posting, and the position of its document in a block. */
    interface Visitor {
        void visit(int position, Supplier<byte[]> value);
    }

    private record Numbered(long number, Document document) {}

    private static final int READ_AHEAD_BYTES_MAX = 64 << 10;

    /** The number of requests for nearby documents after which a scan replaces single reads. */
    private static final int DENSE_REQUESTS_MIN = 8;

    private final Database database;
    private final Index index;
    private final IndexStore store;
    private final Totals totals;
    private final Effort effort;
    private final Expired expired;
    private final long droppedThrough;

    /** How many documents have any of some terms, for the lists that were read completely. */
    private final Map<List<String>, Long> counts = new HashMap<>();

    private @Nullable WordPositions positions;
    private long lastNumber;
    private int denseRequests;
    private @Nullable Scan documents;

    /** The documents that {@link #forEachBlock} has read with the current block's numbers. */
    private final ArrayDeque<Numbered> readAhead = new ArrayDeque<>();

    public IndexReader(Database database, Index index, Effort effort) {
        this.database = database;
        this.index = index;
        this.effort = effort;
        store = new IndexStore(database.keyspace(), index);
        totals = store.totals();
        expired = new Expired(database, index.schema(), store, effort);
        droppedThrough = index.definition().droppedThrough();
    }

    public Database database() {
        return database;
    }

    public Schema schema() {
        return index.schema();
    }

    public Budget budget() {
        return database.keyspace().overlay().budget();
    }

    public Effort effort() {
        return effort;
    }

    /** Returns a document, which must exist. Requests in ascending order are the cheapest. */
    public Document document(long number) {
        long gap = number - lastNumber;
        boolean isDense = gap > 0 && gap <= (documents == null ? Effort.GET : 2 * Effort.SEEK);
        denseRequests = isDense ? denseRequests + 1 : 0;
        lastNumber = number;
        if (gap <= 0) {
            close(); // the scan has passed the documents that may be requested next
        }
        while (!readAhead.isEmpty() && readAhead.getFirst().number() < number) {
            readAhead.removeFirst();
        }
        Document document =
                !readAhead.isEmpty() && readAhead.getFirst().number() == number
                        ? readAhead.removeFirst().document()
                        : denseRequests < DENSE_REQUESTS_MIN ? lookUp(number) : scanTo(number);
        effort.spend(1 + document.bytes() / 64);
        return document;
    }

    /** Returns the number of a key's document, or 0 if the key is not indexed. */
    public long numberOf(String key) {
        effort.spend(Effort.GET);
        return store.numberOf(Text.bytes(key));
    }

    /** Returns a field's slot in a document, or null if only the key knows the field's value. */
    public Document.@Nullable Slot slot(Document document, long number, Field field) {
        return field.has(Field.Option.NOINDEX) || !isLive(field.number(), number)
                ? null
                : document.slot(field);
    }

    @Override
    public void close() {
        if (documents != null) {
            documents.close();
            documents = null;
        }
    }

    Totals totals() {
        return totals;
    }

    IndexStore store() {
        return store;
    }

    Expired expired() {
        return expired;
    }

    /** Returns the positions in a document. Consecutive calls for one document share their work. */
    WordPositions positionsIn(long number) {
        if (positions == null || positions.number != number) {
            positions = new WordPositions(this, number);
        }
        return positions;
    }

    boolean isBuilt(Field field) {
        return field.number() < index.definition().builtFields();
    }

    boolean isLive(long number) {
        return number > droppedThrough && !expired.documents().contains(number);
    }

    boolean isLive(int field, long number) {
        DocumentSet without = expired.in(field);
        return isLive(number) && (without == null || !without.contains(number));
    }

    DocumentSet newSet() {
        return new DocumentSet(budget());
    }

    DocumentSet setOf(long[] numbers) {
        DocumentSet set = newSet();
        LongStream.of(numbers).forEach(set::add);
        return set;
    }

    static Range rangeOf(String head) {
        return Range.prefix(Text.bytes(head));
    }

    /**
     * Visits all documents in ascending order, in growing blocks, until the visitor returns false.
     * If that asks for the documents of one block, those of the next are read with their numbers.
     */
    void forEachBlock(Predicate<long[]> visitor) {
        effort.spend(Effort.SEEK);
        try (Scan scan = store.documentsFrom(droppedThrough + 1)) {
            for (int size = 16; ; size = Math.min(4 * size, DocumentSet.BLOCK_NUMBERS)) {
                long[] block = readBlock(scan, size, denseRequests >= DENSE_REQUESTS_MIN);
                if (block.length == 0 || !visitor.test(block)) {
                    return;
                }
            }
        }
    }

    private long[] readBlock(Scan scan, int size, boolean withDocuments) {
        LongStream.Builder block = LongStream.builder();
        readAhead.clear();
        for (int count = 0, bytes = 0;
                count < size && bytes < READ_AHEAD_BYTES_MAX && scan.next(); ) {
            effort.spend(1);
            long number = IndexStore.numberIn(scan.key());
            if (isLive(number)) {
                block.add(number);
                count++;
                bytes += withDocuments ? keep(number, IndexStore.documentAt(scan)) : 0;
            }
        }
        return block.build().toArray();
    }

    private int keep(long number, Document document) {
        readAhead.add(new Numbered(number, document));
        return document.bytes();
    }

    /** Returns the documents that have any of some terms. */
    DocumentSet documentsWith(List<String> heads) {
        DocumentSet found = newSet();
        for (String head : heads) {
            var _ = scan(rangeOf(head), Long.MAX_VALUE, (_, number) -> found.add(number));
        }
        if (expired.isEmpty()) {
            counts.put(heads, found.size());
        }
        return found;
    }

    /**
     * Counts the documents with a term in all fields that can have it. Like the totals, that
     * includes expired ones until they are deleted.
     */
    long countDocuments(List<String> heads) {
        return counts.computeIfAbsent(heads, this::countAnew);
    }

    private long countAnew(List<String> heads) {
        // Neither a build nor a node of an older release logs its revisions.
        boolean isLogged =
                index.definition().isBuilt()
                        && database.keyspace().allowsLayout(Layout.EXTENDED_SEARCH_VERSION);
        TermCounts.Count known = isLogged ? index.counts().get(heads.getFirst()) : null;
        long count =
                known != null && isWorthUpdating(known)
                        ? known.documents()
                                + changeSince(known, heads)
                                + countAfter(known.lastNumber(), heads)
                        : countAfter(0, heads);
        if (isLogged && effort.isDeferred()) {
            var latest =
                    new TermCounts.Count(store.revisions().latest(), totals.lastNumber(), count);
            index.counts().put(heads.getFirst(), latest);
        }
        return count;
    }

    /**
     * Returns whether the log has all changes since a count, and they cost less than a new count.
     */
    private boolean isWorthUpdating(TermCounts.Count known) {
        long changes = store.revisions().latest() - known.revision();
        return known.lastNumber() <= totals.lastNumber()
                && changes >= 0
                && changes <= Revisions.KEPT
                && changes * Effort.GET < known.documents();
    }

    /** Returns by how much later changes of the counted documents have raised a count. */
    private long changeSince(TermCounts.Count known, List<String> heads) {
        long change = 0;
        IntConsumer spender = bytes -> effort.spend(Effort.GET + Effort.ofBytes(bytes));
        for (Map.Entry<Long, Map<String, Boolean>> had :
                store.revisions().before(known.revision(), heads, spender).entrySet()) {
            boolean wasCounted = false;
            boolean isCounted = false;
            for (String head : had.getKey() <= known.lastNumber() ? heads : List.<String>of()) {
                effort.spend(Effort.GET);
                boolean has = store.posting(IndexStore.key(head, had.getKey())) != null;
                wasCounted |= had.getValue().getOrDefault(head, has);
                isCounted |= has;
            }
            change += Boolean.compare(isCounted, wasCounted);
        }
        return change;
    }

    private long countAfter(long last, List<String> heads) {
        DocumentSet found = newSet();
        long first = Math.max(last, droppedThrough) + 1;
        for (String head : heads) {
            effort.spend(Effort.SEEK);
            try (Scan scan =
                    store.postings(
                            Range.of(
                                    IndexStore.key(head, first),
                                    IndexStore.key(head, Long.MAX_VALUE)))) {
                while (scan.next()) {
                    effort.spend(1);
                    found.add(IndexStore.numberIn(scan.key()));
                }
            }
        }
        long count = found.size();
        found.release();
        return count;
    }

    byte @Nullable [] posting(String head, long number) {
        effort.spend(Effort.GET);
        byte[] key = IndexStore.key(head, number);
        return isLive(Heads.fieldOf(key), number) ? store.posting(key) : null;
    }

    /** Returns the terms that a document has in a field. */
    List<String> heads(Field field, long number) {
        Document.Slot slot = slot(document(number), number, field);
        List<String> heads =
                slot == null
                        ? List.of()
                        : field.isText() ? store.textHeads(number, field) : slot.heads();
        effort.spend(heads.size());
        return heads;
    }

    /** Returns the tag or word of one of a document's terms, or null if the term has none. */
    @Nullable String word(Field field, String head, long number) {
        String word = Heads.wordOf(head);
        if (word == null || !Names.isLong(word.length())) {
            return word;
        }
        return fromKey(
                number, item -> item.exists() ? index.longWords(item, field).get(head) : null);
    }

    /** See {@link Index#frequencyMax}. */
    double frequencyMax(long number) {
        return fromKey(number, item -> item.exists() ? index.frequencyMax(item) : 0);
    }

    /**
     * Returns the {@link Gaps} of a document's text field. The index does not store them, so this
     * reads the JSON document. A field of a hash is always a single text, and has no gaps.
     */
    Gaps gaps(Field field, long number) {
        return field.path() == null
                ? Gaps.NONE
                : fromKey(number, item -> item.exists() ? index.gaps(item, field) : Gaps.NONE);
    }

    /** Computes something that the index does not store from a document's key. */
    private <T extends @Nullable Object> T fromKey(long number, Function<Item, T> function) {
        Item item = database.peek(document(number).name());
        effort.spend(8L * Effort.SEEK + item.size() / 8);
        long reserved = budget().reservedBytes();
        T result = function.apply(item);
        budget().unreserve(budget().reservedBytes() - reserved);
        return result;
    }

    /**
     * Visits the live ones among the first {@code countMax} postings of a range, and returns how
     * many it has read.
     */
    long scan(Range range, long countMax, ObjLongConsumer<Scan> visitor) {
        return scanWhile(
                range,
                countMax,
                (scan, number) -> {
                    visitor.accept(scan, number);
                    return true;
                });
    }

    /** Receives a posting, and returns whether the scan continues. */
    interface Proceeding {
        boolean visit(Scan scan, long number);
    }

    /** Like {@link #scan}, but the visitor can end it. */
    long scanWhile(Range range, long countMax, Proceeding visitor) {
        effort.spend(Effort.SEEK);
        long count = 0;
        try (Scan scan = store.postings(range)) {
            for (boolean proceeds = true; proceeds && count < countMax && scan.next(); count++) {
                effort.spend(1);
                byte[] key = scan.key();
                long number = IndexStore.numberIn(key);
                proceeds = !isLive(Heads.fieldOf(key), number) || visitor.visit(scan, number);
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

    private Document lookUp(long number) {
        close();
        effort.spend(Effort.GET);
        return store.document(number);
    }

    private Document scanTo(long number) {
        documents = documents == null ? store.documentsFrom(number) : documents;
        while (documents.next()) {
            if (IndexStore.numberIn(documents.key()) == number) {
                return IndexStore.documentAt(documents);
            }
        }
        throw new IllegalStateException("an index lacks a document");
    }
}
