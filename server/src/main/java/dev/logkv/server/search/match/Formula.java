package dev.logkv.server.search.match;

import dev.logkv.server.search.index.Arguments;

/** The score of one word or tag in one document, as in Redis's scorer of the same name. */
public enum Formula {
    /** Okapi BM25, which is the default. */
    BM25STD,
    /** Redis's older variant of BM25, which ignores the document's length. */
    BM25,
    /** The frequency times the rarity, divided by the document's length. */
    TFIDF;

    // The usual parameters of BM25. Redis has them as floats.
    private static final double K1 = 1.2f;
    private static final double B = 0.75;

    /** Returns the formula that {@code SCORER} names, or fails. */
    public static Formula named(String name) {
        return switch (name) {
            case "BM25STD" -> BM25STD;
            case "BM25" -> BM25;
            case "TFIDF", "TFIDF.DOCNORM" -> TFIDF;
            default -> throw Arguments.unsupported("the scorer " + Arguments.quote(name));
        };
    }

    /** Returns the inverse document frequency of a term that {@code count} documents have. */
    double rarity(double count, double documents) {
        return this == BM25STD
                ? Math.log(1 + (documents - count + 0.5) / (count + 0.5))
                : Math.getExponent(1 + (documents + 1) / count);
    }

    /** Returns the factor for a term's rarity. It never grows with the document's length. */
    double relevance(double frequency, double length, double meanLength) {
        return switch (this) {
            case BM25STD ->
                    frequency * (K1 + 1) / (frequency + K1 * (1 - B + B * length / meanLength));
            case BM25 -> frequency / (frequency + K1 * (1 + meanLength) / 2);
            case TFIDF -> frequency / Math.max(1, length);
        };
    }
}
