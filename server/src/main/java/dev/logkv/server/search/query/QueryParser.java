package dev.logkv.server.search.query;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.type.geo.Area;
import dev.logkv.server.type.geo.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Parses Redis's query language by recursive descent.
 *
 * <p>In dialect 2, a field or a minus applies to one word, and juxtaposition binds tighter than
 * {@code |}. In dialect 1, consecutive words form a unit, and {@code |} binds tighter than the
 * juxtaposition of anything else.
 */
public final class QueryParser {
    /** The most words, tags and comparisons in a query, which bounds its memory. */
    public static final int TERMS_MAX = 20_000;

    /** The punctuation that has a meaning. The rest only separates words. */
    private static final String OPERATORS = "()|-~@$*%\"'\\{}[]=:";

    private static final Pattern ESCAPED_CONTROL = Pattern.compile("\\\\\\p{Cntrl}");
    private static final Pattern SPACE = Pattern.compile("(?<!\\\\)\\s");

    private final Scanner in;
    private final boolean isFirstDialect;
    private int terms;

    private QueryParser(Scanner in, boolean isFirstDialect) {
        this.in = in;
        this.isFirstDialect = isFirstDialect;
    }

    /**
     * Parses a query. The dialects from 2 on have the same syntax.
     *
     * @throws CommandException if it is not valid
     */
    public static Query parse(String text, Map<String, String> parameters, int dialect) {
        var in = new Scanner(text, parameters);
        var parser = new QueryParser(in, dialect == 1);
        Query query =
                parser.next() == Scanner.END
                        ? new Query.Or(List.of())
                        : parser.expression(List.of());
        if (in.accept("=>")) {
            query = new VectorParser(in).nearest(query);
        }
        if (parser.next() != Scanner.END) {
            throw in.error("expected the end");
        }
        return query;
    }

    /** Parses the bounds of a numeric field, as between the brackets of a query. */
    public static Query parseRange(String field, String low, String high) {
        return new QueryParser(new Scanner(low + " " + high + "]", Map.of()), false).range(field);
    }

    private Query expression(List<String> fields) {
        return isFirstDialect
                ? juxtaposed(() -> alternatives(() -> unary(fields)))
                : alternatives(() -> juxtaposed(() -> unary(fields)));
    }

    private Query alternatives(Supplier<Query> part) {
        var parts = new ArrayList<Query>();
        do {
            parts.add(part.get());
        } while (next() == '|' && in.accept("|"));
        return parts.size() == 1 ? parts.getFirst() : new Query.Or(parts);
    }

    private Query juxtaposed(Supplier<Query> part) {
        var parts = new ArrayList<Query>();
        do {
            parts.add(part.get());
        } while (next() != Scanner.END && "|)=".indexOf(next()) < 0);
        return parts.size() == 1 ? parts.getFirst() : new Query.And(parts);
    }

    private Query unary(List<String> fields) {
        Query part = unweighted(fields);
        while (in.acceptBefore("=>", '{')) {
            double weight = weight();
            // As in Redis, a part has one weight, which is the last.
            part =
                    new Query.Weighted(
                            part instanceof Query.Weighted inner ? inner.part() : part, weight);
        }
        return part;
    }

    private double weight() {
        double[] weight = {1};
        in.attributes(name -> {
            if (!name.equalsIgnoreCase("weight")) {
                throw Arguments.unsupported("the attribute " + Arguments.quote(name));
            }
            weight[0] = in.number(in.value());
            if (weight[0] < 0 || Double.isInfinite(weight[0])) {
                throw in.error("a weight must be finite, and not negative");
            }
        });
        return weight[0];
    }

    private Query unweighted(List<String> fields) {
        countTerm();
        int next = next();
        if (in.accept("-")) {
            return new Query.Not(in.nested(() -> unary(fields)));
        } else if (in.accept("~")) {
            return new Query.Optional(in.nested(() -> unary(fields)));
        } else if (in.accept("(")) {
            Query inner = in.nested(() -> expression(fields));
            in.expect(")");
            return inner;
        } else if (in.accept("@")) {
            return in.nested(this::onField);
        } else if (in.accept("ismissing(")) {
            in.expect("@");
            var missing = new Query.Missing(in.word());
            in.expect(")");
            return missing;
        } else if (next == '"' || next == '\'') {
            return phrase(fields, in.quoted());
        } else if (next == '*' && !in.isAtSuffix()) {
            in.expect("*");
            return new Query.All();
        }
        var words = new ArrayList<>(List.of(word(fields)));
        while (isFirstDialect
                && (Words.isLetter(next()) || in.isAtSuffix())
                && !in.sees("ismissing(")) {
            countTerm();
            words.add(word(fields));
        }
        return words.size() == 1 ? words.getFirst() : new Query.And(words);
    }

    private Query phrase(List<String> fields, String text) {
        if (in.current() == '*' && !SPACE.matcher(text).find() && in.accept("*")) {
            return new Query.Word(
                    fields,
                    new Query.Term(Words.lowerCase(Scanner.unescape(text)), false, true, 0));
        }
        // Redis drops a line break, so it is the same with and without a backslash. Here a stored
        // one separates words unless it has a backslash, so look for both forms.
        String separated = ESCAPED_CONTROL.matcher(text).replaceAll(" ");
        Query exact = new Query.Phrase(fields, words(text));
        return separated.equals(text)
                ? exact
                : new Query.Or(List.of(exact, new Query.Phrase(fields, words(separated))));
    }

    private List<String> words(String text) {
        var words = new ArrayList<String>();
        Words.forEach(
                text,
                word -> {
                    countTerm();
                    words.add(word);
                });
        return words;
    }

    private Query word(List<String> fields) {
        refuseWildcard();
        int edits = 0;
        while (edits < 3 && in.accept("%")) {
            edits++;
        }
        boolean isOpenLeft = edits == 0 && in.accept("*");
        String word =
                in.accept("$")
                        ? Scanner.unescape(in.parameter())
                        : in.isAtQuoted() ? in.unquoted() : in.word();
        for (int i = 0; i < edits; i++) {
            in.expect("%");
        }
        boolean isOpenRight = edits == 0 && in.current() == '*' && in.accept("*");
        if (edits == 0) {
            in.skipWhile(
                    next -> next == '\'' || next == ':' || next == '%'); // as in "it's" or "10:30"
        }
        return new Query.Word(
                fields, new Query.Term(Words.lowerCase(word), isOpenLeft, isOpenRight, edits));
    }

    /** Parses what follows an {@code @}. */
    private Query onField() {
        var fields = new ArrayList<String>();
        do {
            countTerm();
            fields.add(in.word());
        } while (in.accept("|"));
        String field = fields.getFirst();
        if (!in.accept(":")) {
            return comparison(field);
        }
        if (fields.size() == 1 && in.accept("{")) {
            return tags(field);
        }
        if (fields.size() == 1 && in.accept("[")) {
            return in.accept("VECTOR_RANGE") ? new VectorParser(in).within(field) : range(field);
        }
        return unary(fields);
    }

    private Query tags(String field) {
        var tags = new ArrayList<Query.Term>();
        do {
            countTerm();
            refuseWildcard();
            boolean isOpenLeft = in.accept("*");
            String tag;
            if (in.accept("$")) {
                tag = Scanner.unescape(in.parameter());
            } else if (in.isAtQuoted()) {
                tag = in.unquoted();
            } else {
                tag = in.take(next -> "|{}*".indexOf(next) < 0);
                if (tag.isEmpty()) {
                    throw in.error("expected a tag");
                }
            }
            boolean isOpenRight = in.accept("*");
            // A stored tag has no spaces at its ends.
            tag = isOpenLeft ? tag : tag.stripLeading();
            tags.add(
                    new Query.Term(
                            isOpenRight ? tag : tag.stripTrailing(), isOpenLeft, isOpenRight, 0));
        } while (in.accept("|"));
        in.expect("}");
        return new Query.Tags(field, tags);
    }

    private Query range(String field) {
        boolean excludesLow = in.accept("(");
        double low = number();
        if (!excludesLow && in.accept("]")) {
            return new Query.Between(field, low, low);
        }
        var _ = in.accept(",");
        boolean excludesHigh = in.accept("(");
        double high = number();
        if (!excludesLow && !excludesHigh && !in.sees("]")) {
            var area = new Area(Point.of(low, high), number(), in.value());
            in.expect("]");
            return new Query.Near(field, area);
        }
        in.expect("]");
        return Query.Between.of(field, low, excludesLow, high, excludesHigh);
    }

    private Query comparison(String field) {
        boolean isNegated = in.accept("!=");
        if (isNegated || in.accept("==")) {
            double number = number();
            var equal = new Query.Between(field, number, number);
            return isNegated ? new Query.Not(equal) : equal;
        } else if (in.accept(">")) {
            boolean excludes = !in.accept("=");
            return Query.Between.of(field, number(), excludes, Double.POSITIVE_INFINITY, false);
        } else if (in.accept("<")) {
            boolean excludes = !in.accept("=");
            return Query.Between.of(field, Double.NEGATIVE_INFINITY, false, number(), excludes);
        }
        throw in.error("expected a colon");
    }

    private double number() {
        return in.accept("-$")
                ? -in.number(in.parameter())
                : in.number(in.accept("+$") ? in.parameter() : in.value());
    }

    private void refuseWildcard() {
        if (in.sees("w'")) {
            throw Arguments.unsupported("matching a wildcard pattern");
        }
    }

    /** Skips what only separates words, and returns the next byte. */
    private int next() {
        while (true) {
            in.skipWhile(next -> !Words.isLetter(next) && OPERATORS.indexOf(next) < 0);
            if (in.current() != '\'' || (!isFirstDialect && in.isAtQuoted())) {
                return in.current();
            }
            in.expect("'");
        }
    }

    private void countTerm() {
        if (++terms > TERMS_MAX) {
            throw new CommandException("ERR a query can have at most " + TERMS_MAX + " terms");
        }
    }
}
