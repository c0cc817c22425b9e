package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Form;
import dev.logkv.server.search.index.Kind;
import dev.logkv.server.search.index.Occurrences;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Scores documents as Redis does: by a sum over the words and tags in those parts of the query that
 * a document matches. A word's frequency, its rarity and a document's length are taken over all
 * text fields, with their weights. In an index without any words, every score is 0.
 */
public final class Scorer {
    /** A document with its score. */
    public record Scored(long number, double score) {}

    private static final Comparator<Scored> ORDER =
            Comparator.comparingDouble(Scored::score).reversed().thenComparingLong(Scored::number);

    /** As in Redis, only the first words that match a pattern count. */
    private static final int EXPANSIONS_MAX = 200;

    private final IndexReader index;
    private final Formula formula;
    private final Condition condition;
    private final List<Field> textFields;

    /** For each field up to the last text, how many times each of its words counts. */
    private final double[] factors;

    private final double meanLength;
    private final boolean needsRarities;
    private final Map<Condition.Pattern, List<Condition.Term>> expansions = new HashMap<>();

    /**
     * Creates a scorer.
     *
     * @param isShown false if only the order of the scores matters
     */
    Scorer(IndexReader index, Formula formula, Condition condition, boolean isShown) {
        this.index = index;
        this.formula = formula;
        this.condition = condition;
        textFields = index.schema().textFields();
        factors = new double[textFields.isEmpty() ? 0 : textFields.getLast().number() + 1];
        double length = 0;
        for (Field field : textFields) {
            factors[field.number()] = ((Kind.Text) field.kind()).frequency();
            length += factors[field.number()] * index.totals().words(field);
        }
        meanLength = length == 0 ? 0 : length / index.totals().documents();
        needsRarities = formula != Formula.DISMAX && (isShown || !hasEqualTerms(condition));
    }

    /** Returns whether documents can have other scores than 0. */
    boolean distinguishes() {
        return formula.hasTerms() && meanLength > 0 && hasTerms(condition);
    }

    /** Returns whether only the lengths of their texts would order the matches. */
    boolean ranksByLength() {
        return condition instanceof Condition.All || hasEqualTerms(condition);
    }

    /** Returns the scores of matching documents. */
    public double[] scores(long[] numbers) {
        double[] scores = new double[numbers.length];
        Arrays.fill(scores, formula == Formula.DOCSCORE ? index.schema().score() : 0);
        for (int from = 0;
                from < numbers.length && distinguishes();
                from += DocumentSet.BLOCK_NUMBERS) {
            int to = Math.min(numbers.length, from + DocumentSet.BLOCK_NUMBERS);
            long[] block = Arrays.stream(numbers, from, to).sorted().toArray();
            Contributions found = find(block);
            for (int i = from; i < to; i++) {
                scores[i] = score(found, block, Arrays.binarySearch(block, numbers[i]));
            }
            found.release();
        }
        return scores;
    }

    /**
     * Returns the best of the matches. The postings give a bound for each score, so most documents
     * need not be read for their length.
     */
    List<Scored> best(Matches matches, long count) {
        var best = new Top<>(count, ORDER, index.budget(), _ -> 0);
        matches.forEachBlock(block -> {
            Contributions found = find(block);
            double[] bounds = new double[block.length];
            Arrays.setAll(bounds, position -> bound(found, position));
            // Begin with the most promising documents, which raises the bar for the others.
            double promising =
                    best.last() != null || count >= block.length
                            ? Double.POSITIVE_INFINITY
                            : DoubleStream.of(bounds)
                                    .sorted()
                                    .toArray()[block.length - (int) count];
            for (boolean isFirstPass : List.of(true, false)) {
                for (int i = 0; i < block.length; i++) {
                    Scored last = best.last();
                    if (bounds[i] >= promising == isFirstPass
                            && (last == null || bounds[i] >= last.score())) {
                        best.offer(new Scored(block[i], score(found, block, i)));
                    }
                }
            }
            found.release();
            return true;
        });
        return best.drain();
    }

    private double bound(Contributions found, int position) {
        return sum(
                found,
                position,
                formula == Formula.TFIDF
                        ? found.knownFrequency(position)
                        : found.knownLength(position));
    }

    private double score(Contributions found, long[] block, int position) {
        if (found.isEmpty(position)) {
            return 0;
        } else if (formula == Formula.TFIDF) {
            return sum(found, position, index.frequencyMax(block[position]));
        }
        boolean isKnown = found.knownFields(position) == textFields.size();
        return sum(
                found,
                position,
                isKnown
                        ? found.knownLength(position)
                        : index.document(block[position]).length(factors));
    }

    private double sum(Contributions found, int position, double length) {
        double factor = formula == Formula.DISMAX ? 1 : index.schema().score();
        return factor * found.sum(position, formula, length, meanLength);
    }

    private Contributions find(long[] block) {
        index.effort().spend(block.length);
        var found = new Contributions(block, index.budget());
        add(condition, block, 1, found);
        return found;
    }

    /** Adds what a condition contributes to some documents that match it. */
    private void add(Condition matched, long[] documents, double weight, Contributions found) {
        switch (matched) {
            case Condition.All _ ->
                    LongStream.of(documents).forEach(number -> found.add(number, weight, 1));
            case Condition.Term term -> addTerm(term, documents, weight, found);
            case Condition.Pattern pattern -> {
                // As in Redis, only one word counts for each document.
                long[] rest = documents;
                for (Iterator<Condition.Term> words = expand(pattern).iterator();
                        words.hasNext() && rest.length > 0; ) {
                    rest = addTerm(words.next(), rest, weight, found);
                }
            }
            case Condition.Phrase phrase ->
                    add(phrase.wordsIn(phrase.fields()), documents, weight, found);
            case Condition.And and ->
                    and.parts().forEach(part -> add(part, documents, weight, found));
            case Condition.Close close -> add(close.all(), documents, weight, found);
            case Condition.Or or when formula == Formula.DISMAX ->
                    addBest(or, documents, weight, found);
            case Condition.Or or ->
                    or.parts().forEach(part -> addIfMatched(part, documents, weight, found));
            case Condition.Optional optional ->
                    addIfMatched(optional.part(), documents, weight, found);
            case Condition.Weighted weighted ->
                    add(weighted.part(), documents, weight * weighted.weight(), found);
            case Condition.Not _,
                    Condition.Keys _,
                    Condition.Missing _,
                    Condition.Between _,
                    Condition.Within _ -> {}
        }
    }

    /** Adds the highest contribution of some alternatives. */
    private void addBest(Condition.Or or, long[] documents, double weight, Contributions found) {
        double[] best = new double[documents.length];
        for (Condition part : or.parts()) {
            var own = new Contributions(documents, index.budget());
            addIfMatched(part, documents, 1, own);
            Arrays.setAll(best, i -> Math.max(best[i], own.sum(i, formula, 0, 0)));
            index.effort().spend(documents.length / 8);
            own.release();
        }
        for (int i = 0; i < documents.length; i++) {
            found.add(documents[i], weight, best[i]);
        }
    }

    /**
     * Like {@link #add}, for documents that may not match. Only a conjunction must be tested first.
     */
    private void addIfMatched(
            Condition part, long[] documents, double weight, Contributions found) {
        if (part instanceof Condition.Weighted weighted) {
            addIfMatched(weighted.part(), documents, weight * weighted.weight(), found);
        } else if (!(part instanceof Condition.And
                || part instanceof Condition.Close
                || part instanceof Condition.Phrase)) {
            add(part, documents, weight, found);
        } else if (hasTerms(part)) {
            DocumentSet among = index.setOf(documents);
            DocumentSet matching = part.collect(index, among);
            if (matching.size() > 0) {
                add(part, matching.toArray(), weight, found);
            }
            among.release();
            matching.release();
        }
    }

    /** Adds a term to the documents that have it in its fields, and returns the other documents. */
    private long[] addTerm(
            Condition.Term term, long[] documents, double weight, Contributions found) {
        boolean isTag = !term.fields().isEmpty() && !term.fields().getFirst().isText();
        var everywhere =
                new Condition.Term(
                        isTag
                                ? term.fields()
                                : textFields.stream().filter(term.form()::isIn).toList(),
                        term.text(),
                        term.form());
        double[] frequencies = new double[documents.length];
        var matched = new BitSet();
        for (Field field : everywhere.fields()) {
            boolean isWanted = term.fields().contains(field);
            index.visit(
                    term.head(field),
                    documents,
                    (position, value) -> {
                        if (isWanted) {
                            matched.set(position);
                        }
                        if (field.kind() instanceof Kind.Text text) {
                            Occurrences words = Occurrences.decode(value.get());
                            frequencies[position] +=
                                    (double) words.positions().length
                                            * (term.form() == Form.STEM
                                                    ? text.stemFrequency()
                                                    : text.frequency());
                            found.noteLength(
                                    documents[position],
                                    field,
                                    factors[field.number()] * words.length());
                        }
                    });
        }
        index.effort().spend(documents.length / 64);
        if (matched.isEmpty()) {
            return documents;
        }
        double all = (double) index.totals().documents();
        double rarity =
                needsRarities
                        ? formula.rarity((double) index.countDocuments(everywhere.heads()), all)
                        : 1;
        matched.stream()
                .forEach(position ->
                        found.add(
                                documents[position],
                                weight * rarity,
                                isTag ? 1 : frequencies[position]));
        return IntStream.range(0, documents.length)
                .filter(position -> !matched.get(position))
                .mapToLong(position -> documents[position])
                .toArray();
    }

    private List<Condition.Term> expand(Condition.Pattern pattern) {
        return expansions.computeIfAbsent(
                pattern,
                _ -> {
                    var words = new TreeSet<String>();
                    for (Field field : pattern.fields()) {
                        try (var scan =
                                new WordScan(index, field, pattern.pattern(), Long.MAX_VALUE)) {
                            for (int count = 0; count < EXPANSIONS_MAX && scan.next(); count++) {
                                index.budget().reserve(256L + scan.word().length());
                                words.add(scan.word());
                                scan.skipWord();
                            }
                        }
                    }
                    return words.stream()
                            .limit(EXPANSIONS_MAX)
                            .map(word -> new Condition.Term(pattern.fields(), word, Form.WORD))
                            .toList();
                });
    }

    private static boolean hasTerms(Condition condition) {
        return switch (condition) {
            case Condition.All _, Condition.Term _, Condition.Pattern _, Condition.Phrase _ -> true;
            case Condition.And and -> and.parts().stream().anyMatch(Scorer::hasTerms);
            case Condition.Close close -> hasTerms(close.all());
            case Condition.Or or -> or.parts().stream().anyMatch(Scorer::hasTerms);
            case Condition.Optional optional -> hasTerms(optional.part());
            case Condition.Weighted weighted -> hasTerms(weighted.part());
            case Condition.Not _,
                    Condition.Keys _,
                    Condition.Missing _,
                    Condition.Between _,
                    Condition.Within _ ->
                    false;
        };
    }

    /**
     * Returns whether all matches have the same terms once each, so that only their lengths order
     * them.
     */
    private static boolean hasEqualTerms(Condition condition) {
        return switch (condition) {
            case Condition.Term term -> term.fields().stream().noneMatch(Field::isText);
            case Condition.And and -> and.parts().stream().allMatch(Scorer::hasEqualTerms);
            default -> !hasTerms(condition);
        };
    }
}
