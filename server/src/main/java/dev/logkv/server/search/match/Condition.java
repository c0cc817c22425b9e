package dev.logkv.server.search.match;

import dev.logkv.Range;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Form;
import dev.logkv.server.search.index.Heads;
import dev.logkv.server.search.index.IndexStore;
import dev.logkv.server.search.index.Occurrences;
import dev.logkv.server.type.geo.Area;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A query that is resolved against an index. A conjunction evaluates its rarest part first, and the
 * other parts only on that result, so a query costs about what its rarest part matches.
 */
sealed interface Condition {

    /**
     * Returns a bound for the postings that {@link #select} reads, or {@code max} if it is larger.
     */
    default long cost(IndexReader index, long max) {
        return max;
    }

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

    /** Returns a condition that matches at least as much, also after any fields have expired. */
    default Condition widened() {
        return switch (this) {
            case Not _, Missing _, Optional _ -> new All();
            case And and -> new And(and.parts().stream().map(Condition::widened).toList());
            case Or or -> new Or(or.parts().stream().map(Condition::widened).toList());
            case Weighted weighted -> weighted.part().widened();
            case Close close -> close.all().widened();
            case All _, Keys _, Term _, Pattern _, Phrase _, Between _, Within _ -> this;
        };
    }

    private static void selectPosted(
            IndexReader index,
            List<String> heads,
            @Nullable DocumentSet among,
            LongConsumer visitor) {
        if (among == null) {
            DocumentSet found = index.documentsWith(heads);
            found.forEach(visitor);
            found.release();
        } else {
            among.forEachBlock(block -> {
                heads.forEach(head ->
                        index.visit(head, block, (position, _) -> visitor.accept(block[position])));
                return true;
            });
        }
    }

    /** Sums the costs of some parts, each of which gets what is left of a maximum. */
    private static <T> long sum(List<T> parts, long max, ToLongBiFunction<T, Long> cost) {
        long sum = 0;
        for (int i = 0; i < parts.size() && sum < max; i++) {
            sum += cost.applyAsLong(parts.get(i), max - sum);
        }
        return sum;
    }

    record All() implements Condition {
        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            if (among == null) {
                index.forEachBlock(block -> {
                    LongStream.of(block).forEach(visitor);
                    return true;
                });
            } else {
                index.effort().spend(among.size() / 8);
                among.forEach(number -> {
                    if (index.isLive(number)) {
                        visitor.accept(number);
                    }
                });
            }
        }
    }

    /** All documents. Those that match a part get its score. */
    record Optional(Condition part) implements Condition {
        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            new All().select(index, among, visitor);
        }
    }

    /** The matches of a part, whose score is multiplied. */
    record Weighted(Condition part, double weight) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return part.cost(index, max);
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            part.select(index, among, visitor);
        }
    }

    /** The documents that have a tag, or a form of a word, in any of some fields. */
    record Term(List<Field> fields, String text, Form form) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return sum(heads(), max, (head, left) -> index.count(IndexReader.rangeOf(head), left));
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            selectPosted(index, heads(), among, visitor);
        }

        String head(Field field) {
            return Heads.of(form, field, text);
        }

        List<String> heads() {
            return fields.stream().map(this::head).toList();
        }
    }

    /** The documents that have a matching tag or word in any of some fields. */
    record Pattern(List<Field> fields, WordPattern pattern) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return sum(fields, max, (field, left) -> scan(index, field, left, _ -> {}));
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            for (Field field : fields) {
                long stepsMax =
                        among == null
                                ? Long.MAX_VALUE
                                : among.size() * (field.isText() ? 2 * Effort.SEEK : Effort.GET);
                long steps =
                        scan(
                                index,
                                field,
                                stepsMax,
                                number -> {
                                    if (among == null || among.contains(number)) {
                                        visitor.accept(number);
                                    }
                                });
                if (among != null && steps == stepsMax) {
                    among.forEach(number -> {
                        if (index.heads(field, number).stream()
                                .map(head -> index.word(field, head, number))
                                .anyMatch(pattern::matches)) {
                            visitor.accept(number);
                        }
                    });
                }
            }
        }

        private long scan(IndexReader index, Field field, long stepsMax, LongConsumer visitor) {
            try (var scan = new WordScan(index, field, pattern, stepsMax)) {
                while (scan.next()) {
                    visitor.accept(scan.number());
                }
                return scan.steps();
            }
        }
    }

    /** The documents that lack a field. */
    record Missing(Field field) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return index.count(IndexReader.rangeOf(Heads.missing(field)), max);
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            selectPosted(index, List.of(Heads.missing(field)), among, visitor);
            DocumentSet expired = index.expired().in(field.number());
            if (expired != null) {
                new All()
                        .select(
                                index,
                                expired,
                                number -> {
                                    if (among == null || among.contains(number)) {
                                        visitor.accept(number);
                                    }
                                });
            }
        }
    }

    /** Some documents, which exist. */
    record Keys(DocumentSet documents) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return Math.min(max, documents.size());
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            documents.forEach(number -> {
                if (index.isLive(number) && (among == null || among.contains(number))) {
                    visitor.accept(number);
                }
            });
        }
    }

    /**
     * The matches of a conjunction in which the words of its parts are {@linkplain
     * WordPositions#areClose close}.
     */
    record Close(And all, int slop, boolean isOrdered) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return all.cost(index, max);
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            DocumentSet candidates = all.collect(index, among);
            candidates.forEach(number -> {
                if (index.positionsIn(number).areClose(all.parts(), slop, isOrdered)) {
                    visitor.accept(number);
                }
            });
            candidates.release();
        }
    }

    /**
     * The documents with a number within inclusive bounds.
     *
     * @param area null, or the circle in which a geohash must also be
     */
    record Between(Field field, double low, double high, @Nullable Area area) implements Condition {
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
                                    (scan, number) -> {
                                        if ((among == null || among.contains(number))
                                                && (area == null || accepts(scan.key()))) {
                                            visitor.accept(number);
                                        }
                                    });
            if (among != null && steps == stepsMax) {
                among.forEach(number -> {
                    if (index.heads(field, number).stream()
                            .map(Text::bytes)
                            .anyMatch(this::accepts)) {
                        visitor.accept(number);
                    }
                });
            }
        }

        Range range() {
            return Range.of(
                    IndexStore.key(Heads.number(field, low), 0),
                    IndexStore.key(Heads.number(field, high), Long.MAX_VALUE));
        }

        private boolean accepts(byte[] head) {
            double value = Heads.numberOf(head);
            return low <= value && value <= high && (area == null || area.contains(value));
        }
    }

    /** The documents in which some words are consecutive in any of some fields. */
    record Phrase(List<Field> fields, List<String> words) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return sum(fields, max, (field, left) -> wordsIn(List.of(field)).cost(index, left));
        }

        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            for (Field field : fields) {
                DocumentSet candidates = wordsIn(List.of(field)).collect(index, among);
                candidates.forEach(number -> {
                    if (isIn(index, field, number)) {
                        visitor.accept(number);
                    }
                });
                candidates.release();
            }
        }

        Condition wordsIn(List<Field> some) {
            return new And(
                    words.stream()
                            .<Condition>map(word -> new Term(some, word, Form.WORD))
                            .toList());
        }

        private boolean isIn(IndexReader index, Field field, long number) {
            int[] starts = positions(index, Heads.word(field, words.getFirst()), number);
            for (int word = 1; word < words.size() && starts.length > 0; word++) {
                int[] positions = positions(index, Heads.word(field, words.get(word)), number);
                int distance = word;
                starts =
                        IntStream.of(starts)
                                .filter(start ->
                                        Arrays.binarySearch(positions, start + distance) >= 0)
                                .toArray();
            }
            return starts.length > 0;
        }

        private static int[] positions(IndexReader index, String head, long number) {
            byte[] value = Objects.requireNonNull(index.posting(head, number));
            index.effort().spend(value.length / 8);
            return Occurrences.decode(value).positions();
        }
    }

    /** The documents with a vector within a distance. */
    record Within(Nearness nearness, double radius) implements Condition {
        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            nearness.within(among, radius, visitor);
        }
    }

    record Not(Condition part) implements Condition {
        @Override
        public void select(IndexReader index, @Nullable DocumentSet among, LongConsumer visitor) {
            DocumentSet excluded = part.collect(index, among);
            new All()
                    .select(
                            index,
                            among,
                            number -> {
                                if (!excluded.contains(number)) {
                                    visitor.accept(number);
                                }
                            });
            excluded.release();
        }
    }

    record Or(List<Condition> parts) implements Condition {
        @Override
        public long cost(IndexReader index, long max) {
            return sum(parts, max, (part, left) -> part.cost(index, left));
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
                    Comparator.comparing(part ->
                            part instanceof Within
                                    || part instanceof Phrase
                                    || part instanceof Optional));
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
