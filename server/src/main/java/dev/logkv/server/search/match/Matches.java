package dev.logkv.server.search.match;

import dev.logkv.server.keyspace.Database;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.query.Query;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The documents that match a query, with their scores and distances.
 *
 * <p>An expired key keeps its postings until it is deleted, so it is removed from the matches. A
 * hash with expired fields is indexed again. Those writes are the caller's to roll back.
 */
public final class Matches {
    private final IndexReader reader;
    private final Planner planner;
    private final DocumentSet documents;

    /** The result of {@code KNN}, nearest first; null for other queries. */
    private final long @Nullable [] nearest;

    /** Evaluates a query, without stemming if the stemmer is null. */
    public Matches(
            Database database, Index index, Query query, @Nullable Stemmer stemmer, Effort effort) {
        DocumentSet expired = expire(database, index, effort);
        reader = new IndexReader(database.keyspace(), index, effort);
        planner = new Planner(reader, stemmer);

        if (query instanceof Query.Nearest(Query filter, Query.Target target, int count)) {
            Nearness nearness = planner.nearness(target);
            DocumentSet among =
                    filter instanceof Query.All ? null : planner.plan(filter).collect(reader, null);
            nearest = nearness.nearest(among, expired, count);
            documents = reader.newSet();
            LongStream.of(nearest).forEach(documents::add);
        } else {
            documents = planner.plan(query).collect(reader, null);
            expired.forEach(documents::remove);
            nearest = null;
        }
    }

    public IndexReader reader() {
        return reader;
    }

    public DocumentSet documents() {
        return documents;
    }

    /** Visits the documents: those of {@code KNN} by distance, and others by number. */
    public void forEach(LongConsumer visitor) {
        if (nearest == null) {
            documents.forEach(visitor);
        } else {
            LongStream.of(nearest).forEach(visitor);
        }
    }

    /** Returns whether the query has words that give a score. */
    public boolean hasWords() {
        return !planner.scored().isEmpty();
    }

    /** Returns whether the natural order is that of the first distance, not of the score. */
    public boolean isByDistance() {
        return nearest != null || (!hasWords() && !distanceNames().isEmpty());
    }

    public Scorer scorer(Scorer.Formula formula) {
        return new Scorer(reader, formula, planner.scored());
    }

    /** Returns the names of the query's distances. That of {@code KNN} is the first. */
    public Set<String> distanceNames() {
        return planner.distances().keySet();
    }

    /** Returns one of a document's distances, or NaN if it has no such vector. */
    public double distance(String name, long number) {
        return Objects.requireNonNull(planner.distances().get(name)).of(number);
    }

    private static DocumentSet expire(Database database, Index index, Effort effort) {
        var expired = new DocumentSet(database.keyspace().overlay().budget());
        var store = new IndexStore(database.keyspace(), index);
        database.visitExpired(
                name -> {
                    effort.spend(1);
                    return index.schema().covers(name);
                },
                header -> {
                    effort.spend(2L * Effort.GET);
                    if (header.hasExpired()) {
                        expired.add(store.numberOf(header.name()));
                    } else if (header.mayHaveExpiredFields()) {
                        effort.spend(8L * Effort.SEEK);
                        index.update(header);
                    }
                });
        return expired;
    }
}
