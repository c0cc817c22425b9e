package dev.logkv.server.search.query;

import java.util.List;

/** A parsed query, with its parameters filled in. Fields are given by their names. */
public sealed interface Query {
    /** All documents. */
    record All() implements Query {}

    record And(List<Query> parts) implements Query {}

    record Or(List<Query> parts) implements Query {}

    record Not(Query part) implements Query {}

    /** A part that only raises the score of the documents that match it. */
    record Optional(Query part) implements Query {}

    /** A word, a tag, or the prefix of either. */
    record Term(String text, boolean isPrefix) {}

    /**
     * A word in any of some text fields.
     *
     * @param fields empty for all text fields
     */
    record Word(List<String> fields, Term term) implements Query {}

    /** Consecutive words, without stemming. No words stand for an empty text. */
    record Phrase(List<String> fields, List<String> words) implements Query {}

    /** Any of some tags. */
    record Tags(String field, List<Term> tags) implements Query {}

    /** A number within inclusive bounds. */
    record Between(String field, double low, double high) implements Query {}

    record Missing(String field) implements Query {}

    /**
     * The vector with which a field is compared.
     *
     * @param alias the name under which the distance is returned
     */
    record Target(String field, String vector, String alias) {}

    /** A vector within a distance. */
    record Within(Target target, double radius) implements Query {}

    /** The nearest of the documents that pass a filter. It is only ever the whole query. */
    record Nearest(Query filter, Target target, int count) implements Query {}
}
