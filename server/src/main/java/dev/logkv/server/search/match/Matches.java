package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.query.Query;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The documents that match a query, with their scores and distances. None of them has expired. */
public final class Matches {

    /**
     * A backlog of expired keys that takes more steps is read only if the query matches as much.
     */
    private static final int SHORT_BACKLOG_STEPS = 32 * Expired.KEY_STEPS;

    private final IndexReader reader;
    private final Planner planner;
    private final Condition condition;

    /** Null if all documents match. They are then not listed in advance. */
    private final @Nullable DocumentSet documents;

    /** The result of {@code KNN}, nearest first; null for other queries. */
    private final long @Nullable [] nearest;

    /**
     * Evaluates a query, without stemming if the stemmer is null.
     *
     * @param earlier null, or earlier matches, of which those that still exist and pass the query's
     *     filter are kept
     */
    public Matches(
            IndexReader reader, Query query, @Nullable Stemmer stemmer, long @Nullable [] earlier) {
        this.reader = reader;
        planner = new Planner(reader, stemmer);
        Query.Nearest knn = query instanceof Query.Nearest whole ? whole : null;
        Nearness nearness = knn == null ? null : planner.nearness(knn.target());
        condition = planner.plan(knn == null ? query : knn.filter());
        DocumentSet among = findExpired(earlier == null ? null : existing(earlier));
        DocumentSet passed =
                among == null && condition instanceof Condition.All
                        ? null
                        : condition.collect(reader, among);
        nearest =
                knn == null || nearness == null || earlier != null
                        ? null
                        : nearness.nearest(passed, knn.count());
        documents = nearest == null ? passed : reader.setOf(nearest);
    }

    /** Visits the different tags of a field in ascending order. */
    public static void forEachTag(IndexReader reader, String name, Consumer<String> visitor) {
        Field field = new Planner(reader, null).field(name, Kind.Tag.class);
        var _ = reader.expired().addBacklog(Long.MAX_VALUE);
        try (var scan =
                new WordScan(
                        reader,
                        field,
                        new WordPattern(new Query.Term("", false, true, 0)),
                        Long.MAX_VALUE)) {
            while (scan.next()) {
                visitor.accept(scan.word());
                scan.skipWord();
            }
        }
    }

    /** Describes how a query would be evaluated. */
    public static String explain(IndexReader reader, Query query, @Nullable Stemmer stemmer) {
        var planner = new Planner(reader, stemmer);
        Query.Nearest knn = query instanceof Query.Nearest whole ? whole : null;
        if (knn != null) {
            var _ = planner.nearness(knn.target());
        }
        return Explanation.of(reader, planner.plan(knn == null ? query : knn.filter()), knn);
    }

    public IndexReader reader() {
        return reader;
    }

    public long size() {
        return documents != null
                ? documents.size()
                : reader.totals().documents() - reader.expired().documents().size();
    }

    public boolean contains(long number) {
        return documents == null ? reader.isLive(number) : documents.contains(number);
    }

    /** Visits the documents in ascending order, in blocks, until the visitor returns false. */
    public void forEachBlock(Predicate<long[]> visitor) {
        if (documents == null) {
            reader.forEachBlock(visitor);
        } else {
            documents.forEachBlock(visitor);
        }
    }

    /** Returns the result of {@code KNN}, nearest first, or null for another query. */
    public long @Nullable [] nearest() {
        return nearest;
    }

    /** Returns whether the natural order is that of the first distance, not of the score. */
    public boolean isByDistance() {
        return nearest != null || (!planner.hasWords() && !distanceNames().isEmpty());
    }

    public Scorer scorer(Formula formula) {
        boolean isOnlyNearest = nearest != null && condition instanceof Condition.All;
        return new Scorer(
                reader, formula, isOnlyNearest ? new Condition.Or(List.of()) : condition, true);
    }

    /**
     * Returns the documents with the highest scores, and among equal ones the oldest. Unless the
     * scores are shown, lengths alone order nothing, because that would read every match.
     */
    public long[] firstByScore(Formula formula, long count, boolean isShown) {
        var scorer = new Scorer(reader, formula, condition, false);
        if (scorer.distinguishes() && (isShown || !scorer.ranksByLength()) && size() > 1) {
            return scorer.best(this, count).stream().mapToLong(Scorer.Scored::number).toArray();
        }
        reader.budget().reserve(2L * Long.BYTES * Math.min(count, size()));
        LongStream.Builder first = LongStream.builder();
        long[] left = {count};
        forEachBlock(block -> {
            LongStream.of(block).limit(left[0]).forEach(first);
            left[0] -= block.length;
            return left[0] > 0;
        });
        return first.build().toArray();
    }

    /**
     * Returns the first documents by a numeric field, and then by their numbers, from a walk along
     * the field's postings. Returns null if sorting the matches is cheaper, or if too few have the
     * field.
     */
    public long @Nullable [] firstByNumber(
            @Nullable Field field, boolean isDescending, long count) {
        long stepsMax = size() * Effort.GET / 2;
        if (field == null
                || !(field.kind() instanceof Kind.Numeric)
                || !reader.isBuilt(field)
                || count == 0
                || count >= size()
                || Effort.SEEK + (double) count * reader.totals().documents() / size() > stepsMax) {
            return null;
        }
        reader.budget().reserve(Long.BYTES * count);
        long[] first = new long[(int) count];
        int[] found = {0};
        Range range =
                new Condition.Between(
                                field, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, null)
                        .range();
        var _ =
                reader.scanWhile(
                        isDescending ? range.reversed() : range,
                        stepsMax,
                        (scan, number) -> {
                            // A JSON document may have several numbers, and is sorted by the first.
                            if (contains(number)
                                    && (field.path() == null
                                            || reader.heads(field, number)
                                                    .getFirst()
                                                    .equals(IndexStore.headIn(scan.key())))) {
                                first[found[0]++] = number;
                            }
                            return found[0] < count;
                        });
        return found[0] == count ? first : null;
    }

    /** Returns the names of the query's distances. That of {@code KNN} is the first. */
    public Set<String> distanceNames() {
        return planner.distances().keySet();
    }

    /** Returns one of a document's distances, or NaN if it has no such vector. */
    public double distance(String name, long number) {
        return Objects.requireNonNull(planner.distances().get(name)).of(number);
    }

    /**
     * Returns the positions of the query's words in a text field of a match. Stop words have none.
     */
    public BitSet positions(Field field, long number) {
        return reader.positionsIn(number)
                .in(field, condition)
                .collect(BitSet::new, BitSet::set, BitSet::or);
    }

    private DocumentSet existing(long[] numbers) {
        reader.effort().spend((long) Effort.GET * numbers.length);
        return reader.setOf(LongStream.of(numbers).filter(reader.store()::hasDocument).toArray());
    }

    /**
     * Finds what has expired, as far as the condition could match it. Returns the only documents
     * that can match, or null for all.
     */
    private @Nullable DocumentSet findExpired(@Nullable DocumentSet among) {
        Expired expired = reader.expired();
        if (expired.addBacklog(SHORT_BACKLOG_STEPS)) {
            return among;
        }
        Condition wider = condition.widened();
        DocumentSet candidates =
                wider instanceof Condition.All ? among : wider.collect(reader, among);
        if (!expired.addBacklog(
                candidates == null ? Long.MAX_VALUE : candidates.size() * Expired.KEY_STEPS)) {
            expired.addAmong(Objects.requireNonNull(candidates));
        }
        return candidates;
    }
}
