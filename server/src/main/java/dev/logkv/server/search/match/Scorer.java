package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.index.Occurrences;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Ranks documents by the query's words. A document's score is the sum over the words and fields in
 * which it has them, each times the field's weight.
 */
public final class Scorer {
    /** The formula for one word in one field. */
    public enum Formula {
        BM25,
        TFIDF
    }

    /** A word of the query in one field. */
    record Term(Field field, String head) {}

    // The usual parameters of BM25.
    private static final double K1 = 1.2;
    private static final double B = 0.75;

    /** A word's documents are counted up to this number, and extrapolated beyond it. */
    private static final int COUNTED_MAX = 512;

    private final IndexReader index;
    private final Formula formula;

    /** The inverse document frequency of each term that any document has. */
    private final Map<Term, Double> rarities = new LinkedHashMap<>();

    Scorer(IndexReader index, Formula formula, Collection<Term> terms) {
        this.index = index;
        this.formula = formula;
        long documents = index.totals().documents();
        for (Term term : terms) {
            double count = Math.min((double) documents, countDocuments(term.head()));
            if (count > 0) {
                rarities.put(
                        term,
                        formula == Formula.BM25
                                ? Math.log(1 + (documents - count + 0.5) / (count + 0.5))
                                : Math.log(1 + documents / count) / Math.log(2));
            }
        }
    }

    /** Returns the scores of documents, whose numbers must be in ascending order. */
    public double[] scores(long[] block) {
        double[] scores = new double[block.length];
        rarities.forEach((term, rarity) -> {
            double factor = rarity * term.field().weight() * index.schema().score();
            double meanLength =
                    (double) index.totals().words(term.field()) / index.totals().documents();
            index.visit(
                    term.head(),
                    block,
                    (position, value) -> {
                        Occurrences found = Occurrences.decode(value.get());
                        double count = found.positions().length;
                        scores[position] +=
                                factor
                                        * (formula == Formula.BM25
                                                ? count
                                                        * (K1 + 1)
                                                        / (count
                                                                + K1
                                                                        * (1
                                                                                - B
                                                                                + B
                                                                                        * found
                                                                                                .length()
                                                                                        / meanLength))
                                                : count / found.length());
                    });
        });
        return scores;
    }

    private double countDocuments(String head) {
        long[] bounds = {0, 0};
        long count =
                index.scan(
                        IndexReader.rangeOf(head),
                        COUNTED_MAX,
                        (_, number) -> {
                            bounds[0] = bounds[0] == 0 ? number : bounds[0];
                            bounds[1] = number;
                        });
        if (count < COUNTED_MAX) {
            return (double) count;
        }
        // Assume that the word is as dense up to its last document as among its first ones.
        long counted = bounds[1] - bounds[0] + 1;
        var _ =
                index.scan(
                        IndexReader.rangeOf(head).reversed(), 1, (_, number) -> bounds[1] = number);
        return (double) count * (bounds[1] - bounds[0] + 1) / counted;
    }
}
