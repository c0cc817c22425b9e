package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Arguments;
import java.util.stream.Stream;

/** The score of one word or tag in one document, as in Redis's scorer of the same name. */
public enum Formula {
    /** Okapi BM25, which is the default. */
    BM25STD,
    /** Redis's older variant of BM25, which ignores the document's length. */
    BM25,
    /**
     * The frequency times the rarity, divided by the frequency of the document's most frequent
     * term.
     */
    TFIDF,
    /** Like {@link #TFIDF}, but divided by the document's length. */
    DOCNORM,
    /** The frequency. Of alternatives, only the best counts. */
    DISMAX,
    /** The index's {@code SCORE}, for every document. */
    DOCSCORE,
    /** The similarity of payloads, which no document has here, so that every score is 0. */
    HAMMING;

    // The usual parameters of BM25. Redis has them as floats.
    private static final double K1 = 1.2f;
    private static final double B = 0.75;

    /** Returns the formula that {@code SCORER} names, or fails. */
    public static Formula named(String name) {
        return Stream.of(values())
                .filter(formula -> formula.keyword().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> Arguments.unsupported("the scorer " + Arguments.quote(name)));
    }

    public String keyword() {
        return this == DOCNORM ? "TFIDF.DOCNORM" : name();
    }

    /** Returns whether the score depends on the terms of the query. */
    boolean hasTerms() {
        return this != DOCSCORE && this != HAMMING;
    }

    /** Returns the inverse document frequency of a term that {@code count} documents have. */
    double rarity(double count, double documents) {
        return this == BM25STD
                ? Math.log(1 + (documents - count + 0.5) / (count + 0.5))
                : Math.getExponent(1 + (documents + 1) / count);
    }

    /**
     * Returns the factor for a term's rarity. It never grows with the document's length, which for
     * {@link #TFIDF} is its highest frequency.
     */
    double relevance(double frequency, double length, double meanLength) {
        return switch (this) {
            case BM25STD ->
                    frequency * (K1 + 1) / (frequency + K1 * (1 - B + B * length / meanLength));
            case BM25 -> frequency / (frequency + K1 * (1 + meanLength) / 2);
            case TFIDF, DOCNORM -> frequency / Math.max(1, length);
            case DISMAX, DOCSCORE, HAMMING -> frequency;
        };
    }
}
