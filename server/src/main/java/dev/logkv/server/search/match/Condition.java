package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Occurrences;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A query that is resolved against an index. A conjunction evaluates its rarest part first, and the
 * other parts only on that result, so a query costs about what its rarest part matches.
 */
sealed interface Condition {

    /**
     * Returns a bound for the postings that {@link #select} reads, or {@code max} if it is larger.
     */
    long cost(IndexReader index, long max);

    /**
     * Passes the matching documents to a visitor, in any order, and possibly more than once.
     *
     * @param among the only documents to consider, or null for all
     */
    void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor);

    /** Returns the matching documents; see {@link #select}. */
    default DocumentSet collect(IndexReader index, @Nullable DocumentSet among) {
        DocumentSet matches = index.newSet();
        select(index, among, matches::add);
        return matches;
    }

    /** The documents that have a posting under a term. */
    record Posted(String head) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return index.count(IndexReader.rangeOf(head), max);
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            if (among == null) {
                var _ =
                        index.scan(
                                IndexReader.rangeOf(head),
                                Long.MAX_VALUE,
                                (_, number) -> visitor.accept(number));
            } else {
                among.forEachBlock(block ->
                        index.visit(head, block, (position, _) -> visitor.accept(block[position])));
            }
        }
    }

    /** The documents with a number within inclusive bounds. */
    record Between(Field field, double low, double high) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return index.count(range(), max);
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            long stepsMax = among == null ? Long.MAX_VALUE : among.size() * Effort.GET / 2;
            long steps =
                    stepsMax <= Effort.SEEK
                            ? stepsMax
                            : index.scan(
                                    range(),
                                    stepsMax,
                                    (_, number) -> {
                                        if (among == null || among.contains(number)) {
                                            visitor.accept(number);
                                        }
                                    });
            if (among != null && steps == stepsMax) {
                among.forEach(number -> {
                    if (index.document(number).heads(field).stream()
                            .mapToDouble(Heads::numberOf)
                            .anyMatch(value -> low <= value && value <= high)) {
                        visitor.accept(number);
                    }
                });
            }
        }

        private Range range() {
            return Range.of(
                    IndexStore.key(Heads.number(field, low), 0),
                    IndexStore.key(Heads.number(field, high), Long.MAX_VALUE));
        }
    }

    /** The documents in which the words of some terms are consecutive. */
    record Phrase(List<String> heads) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return words().cost(index, max);
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            DocumentSet candidates = words().collect(index, among);
            candidates.forEach(number -> {
                int[] starts = positions(index, 0, number);
                for (int word = 1; word < heads.size() && starts.length > 0; word++) {
                    int[] positions = positions(index, word, number);
                    int distance = word;
                    starts =
                            IntStream.of(starts)
                                    .filter(start ->
                                            Arrays.binarySearch(positions, start + distance) >= 0)
                                    .toArray();
                }
                if (starts.length > 0) {
                    visitor.accept(number);
                }
            });
            candidates.release();
        }

        private int[] positions(IndexReader index, int word, long number) {
            byte[] value = Objects.requireNonNull(index.posting(heads.get(word), number));
            index.effort().spend(value.length / 8);
            return Occurrences.decode(value).positions();
        }

        private Condition words() {
            return new And(heads.stream().distinct().<Condition>map(Posted::new).toList());
        }
    }

    /** The documents with a vector within a distance. */
    record Within(Nearness nearness, double radius) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return max;
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            nearness.forEach(
                    among,
                    (number, distance) -> {
                        if (distance <= radius) {
                            visitor.accept(number);
                        }
                    });
        }
    }

    record Not(Condition part) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return max;
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            DocumentSet excluded = part.collect(index, among);
            LongConsumer filter =
                    number -> {
                        if (!excluded.contains(number)) {
                            visitor.accept(number);
                        }
                    };
            if (among == null) {
                index.forEachDocument(filter);
            } else {
                index.effort().spend(among.size() / 8);
                among.forEach(filter);
            }
            excluded.release();
        }
    }

    record Or(List<Condition> parts) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            long sum = 0;
            for (int i = 0; i < parts.size() && sum < max; i++) {
                sum += parts.get(i).cost(index, max - sum);
            }
            return sum;
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            parts.forEach(part -> part.select(index, among, visitor));
        }
    }

    /** The documents that match all of at least one part. */
    record And(List<Condition> parts) implements Condition {
        private static final long FIRST_COST_MAX = 64;

        @Override
        public long cost(IndexReader index, long max) {
            long least = max;
            for (Condition part : parts) {
                least = least == 0 ? 0 : part.cost(index, least);
            }
            return least;
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            var ordered = new ArrayList<>(parts);
            ordered.sort(
                    Comparator.comparing(part -> part instanceof Within || part instanceof Phrase));
            if (ordered.size() > 1 && (among == null || among.size() > FIRST_COST_MAX)) {
                ordered.addFirst(
                        ordered.remove(
                                rarest(
                                        index,
                                        ordered,
                                        among == null
                                                ? index.totals().documents()
                                                : among.size())));
            }
            DocumentSet rest = ordered.getFirst().collect(index, among);
            for (int i = 1; i < ordered.size() && rest.size() > 0; i++) {
                DocumentSet fewer = ordered.get(i).collect(index, rest);
                rest.release();
                rest = fewer;
            }
            rest.forEach(visitor);
            rest.release();
        }

        /** Counts the parts' postings up to a rising limit, until one of them has fewer. */
        private static int rarest(IndexReader index, List<Condition> parts, long candidates) {
            for (long max = FIRST_COST_MAX; ; max *= 8) {
                int rarest = 0;
                long least = max;
                for (int i = 0; i < parts.size() && least > Effort.SEEK / Effort.GET; i++) {
                    long cost = parts.get(i).cost(index, least);
                    rarest = cost < least ? i : rarest;
                    least = cost;
                }
                if (least < max || max * 8 > candidates) {
                    return rarest;
                }
            }
        }
    }
}
