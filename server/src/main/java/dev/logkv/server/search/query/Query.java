package dev.logkv.server.search.query;

import dev.logkv.server.search.index.Field;
import dev.logkv.server.type.geo.Area;
import java.util.List;
import java.util.function.Predicate;

/** A parsed query, with its parameters filled in. Fields are given by their names. */
public sealed interface Query {
    /** All documents. */
    record All() implements Query {}

    record And(List<Query> parts) implements Query {}

    record Or(List<Query> parts) implements Query {}

    record Not(Query part) implements Query {}

    /** A part that only raises the score of the documents that match it. */
    record Optional(Query part) implements Query {}

    /** A part whose score is multiplied. */
    record Weighted(Query part, double weight) implements Query {}

    /**
     * A word or a tag, or a pattern for them.
     *
     * @param isOpenLeft whether anything may precede the text
     * @param isOpenRight whether anything may follow it
     * @param edits how many letters may be inserted, deleted or replaced
     */
    record Term(String text, boolean isOpenLeft, boolean isOpenRight, int edits) {
        public boolean isExact() {
            return !isOpenLeft && !isOpenRight && edits == 0;
        }
    }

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
    record Between(String field, double low, double high) implements Query {
        /** Returns the range between bounds that may be exclusive. */
        public static Between of(
                String field, double low, boolean excludesLow, double high, boolean excludesHigh) {
            if (low >= high && (excludesLow || excludesHigh)) {
                return new Between(field, 1, 0); // empty, also between equal infinities
            }
            return new Between(
                    field,
                    excludesLow ? Math.nextUp(low) : low,
                    excludesHigh ? Math.nextDown(high) : high);
        }
    }

    /** A point within a circle. */
    record Near(String field, Area area) implements Query {}

    record Missing(String field) implements Query {}

    /** The documents of some keys. */
    record Keys(List<String> names) implements Query {}

    /**
     * A part with the options that apply to all of its words.
     *
     * @param fields the only text fields to search, or empty for all
     * @param slop how many other words may be among those of a conjunction; {@link #ANY_SLOP} for
     *     any
     * @param isOrdered whether those words must be in the order of the query
     */
    record Scoped(Query part, List<String> fields, int slop, boolean isOrdered) implements Query {
        public static final int ANY_SLOP = Integer.MAX_VALUE;
    }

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

    /** Returns whether the query reads a field's entries. */
    default boolean uses(Field wanted) {
        Predicate<List<String>> hasText =
                names -> names.isEmpty() ? wanted.isText() : names.contains(wanted.name());
        return switch (this) {
            case All _, Keys _ -> false;
            case Scoped scoped -> scoped.part().uses(wanted);
            case And and -> and.parts().stream().anyMatch(part -> part.uses(wanted));
            case Or or -> or.parts().stream().anyMatch(part -> part.uses(wanted));
            case Not not -> not.part().uses(wanted);
            case Optional optional -> optional.part().uses(wanted);
            case Weighted weighted -> weighted.part().uses(wanted);
            case Word word -> hasText.test(word.fields());
            case Phrase phrase -> hasText.test(phrase.fields());
            case Tags tags -> tags.field().equals(wanted.name());
            case Between between -> between.field().equals(wanted.name());
            case Near near -> near.field().equals(wanted.name());
            case Missing missing -> missing.field().equals(wanted.name());
            case Within within -> within.target().field().equals(wanted.name());
            case Nearest nearest ->
                    nearest.target().field().equals(wanted.name()) || nearest.filter().uses(wanted);
        };
    }
}
