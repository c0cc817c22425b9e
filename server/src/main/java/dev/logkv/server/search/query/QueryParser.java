package dev.logkv.server.search.query;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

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

    private final Scanner in;
    private final boolean isFirstDialect;
    private int terms;

    private QueryParser(Scanner in, boolean isFirstDialect) {
        this.in = in;
        this.isFirstDialect = isFirstDialect;
    }

    /**
     * Parses a query of dialect 1 or 2.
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
        } else if (in.accept("*")) {
            if (Words.isLetter(in.current())) {
                throw Arguments.unsupported("matching a suffix or an infix");
            }
            return new Query.All();
        } else if (in.accept("ismissing(")) {
            in.expect("@");
            var missing = new Query.Missing(in.word());
            in.expect(")");
            return missing;
        } else if (next == '%') {
            throw Arguments.unsupported("fuzzy matching");
        } else if (next == '"' || next == '\'') {
            var words = new ArrayList<String>();
            Words.forEach(
                    in.quoted(),
                    word -> {
                        countTerm();
                        words.add(word);
                    });
            return new Query.Phrase(fields, words);
        }
        var words = new ArrayList<>(List.of(word(fields)));
        while (isFirstDialect && Words.isLetter(next()) && !in.sees("ismissing(")) {
            countTerm();
            words.add(word(fields));
        }
        return words.size() == 1 ? words.getFirst() : new Query.And(words);
    }

    private Query word(List<String> fields) {
        refuseWildcard();
        String word = Words.lowerCase(in.accept("$") ? in.parameter() : in.word());
        boolean isPrefix = in.current() == '*' && in.accept("*");
        if (in.current() == '\'' || in.current() == ':' || in.current() == '%') {
            in.skipWhile(
                    next -> next == '\'' || next == ':' || next == '%'); // as in "it's" or "10:30"
        }
        return new Query.Word(fields, new Query.Term(word, isPrefix));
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
            String tag;
            if (in.accept("$")) {
                tag = in.parameter();
            } else if (in.isAtQuoted()) {
                tag = in.unquoted();
            } else if (in.sees("*")) {
                throw Arguments.unsupported("matching a suffix or an infix");
            } else {
                tag = in.take(next -> "|{}*".indexOf(next) < 0);
                if (tag.isEmpty()) {
                    throw in.error("expected a tag");
                }
            }
            tags.add(new Query.Term(tag, in.accept("*")));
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
        if (Words.isLetter(in.peek()) || in.sees("$")) {
            throw Arguments.unsupported("a geographic range");
        }
        in.expect("]");
        return between(field, low, excludesLow, high, excludesHigh);
    }

    private Query comparison(String field) {
        boolean isNegated = in.accept("!=");
        if (isNegated || in.accept("==")) {
            double number = number();
            var equal = new Query.Between(field, number, number);
            return isNegated ? new Query.Not(equal) : equal;
        } else if (in.accept(">")) {
            boolean excludes = !in.accept("=");
            return between(field, number(), excludes, Double.POSITIVE_INFINITY, false);
        } else if (in.accept("<")) {
            boolean excludes = !in.accept("=");
            return between(field, Double.NEGATIVE_INFINITY, false, number(), excludes);
        }
        throw in.error("expected a colon");
    }

    private static Query between(
            String field, double low, boolean excludesLow, double high, boolean excludesHigh) {
        if (low >= high && (excludesLow || excludesHigh)) {
            return new Query.Between(field, 1, 0); // empty, also between equal infinities
        }
        return new Query.Between(
                field,
                excludesLow ? Math.nextUp(low) : low,
                excludesHigh ? Math.nextDown(high) : high);
    }

    private double number() {
        return in.accept("-$") ? -in.number(in.parameter()) : in.number(in.value());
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
