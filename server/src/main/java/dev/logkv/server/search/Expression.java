package dev.logkv.server.search;

import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.query.Scanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Parses the expression of {@code FILTER} into a function of a row. */
final class Expression {
    /** A part of an expression. A condition has the value 1 or 0. */
    private interface Part {
        @Nullable Value of(Row row);
    }

    private static final Value TRUE = new Value.Num(1);
    private static final Value FALSE = new Value.Num(0);

    /** The comparisons, with the longer of two similar ones first. */
    private static final List<String> COMPARISONS = List.of("==", "!=", "<=", ">=", "<", ">");

    private final Scanner in;
    private final Consumer<String> onName;

    private Expression(Scanner in, Consumer<String> onName) {
        this.in = in;
        this.onName = onName;
    }

    /**
     * Parses an expression.
     *
     * @param onName is told each name that the expression uses
     */
    static Predicate<Row> parse(
            String text, Map<String, String> parameters, Consumer<String> onName) {
        var in = new Scanner(text, parameters);
        Part whole = new Expression(in, onName).or();
        if (in.peek() != Scanner.END) {
            throw "+-*/%^".indexOf(in.peek()) >= 0
                    ? Arguments.unsupported("arithmetic in FILTER")
                    : in.error("expected the end");
        }
        return row -> isTrue(whole.of(row));
    }

    private Part or() {
        return joined("||", () -> joined("&&", this::comparison));
    }

    private Part joined(String operator, Supplier<Part> operand) {
        var parts = new ArrayList<Part>();
        do {
            parts.add(operand.get());
        } while (in.accept(operator));
        boolean decisive = operator.equals("||");
        return parts.size() == 1
                ? parts.getFirst()
                : row ->
                        truth(
                                parts.stream().anyMatch(part -> isTrue(part.of(row)) == decisive)
                                        == decisive);
    }

    private Part comparison() {
        Part left = operand();
        for (String operator : COMPARISONS) {
            if (in.accept(operator)) {
                Part right = operand();
                return row -> truth(compare(left.of(row), operator, right.of(row)));
            }
        }
        return left;
    }

    private Part operand() {
        if (in.accept("!")) {
            Part negated = in.nested(this::operand);
            return row -> truth(!isTrue(negated.of(row)));
        } else if (in.accept("(")) {
            Part inner = in.nested(this::or);
            in.expect(")");
            return inner;
        } else if (in.accept("@")) {
            String name = in.word();
            onName.accept(name);
            return row -> row.get(name);
        }
        Value constant = constant();
        return _ -> constant;
    }

    private Value constant() {
        if (in.isAtQuoted()) {
            return new Value.Str(in.unquoted());
        } else if (in.accept("$")) {
            return new Value.Str(in.parameter());
        }
        String word = in.value();
        if (in.sees("(")) {
            throw Arguments.unsupported("the function " + Arguments.quote(word));
        }
        return new Value.Num(in.number(word));
    }

    /** Compares as numbers if one side is a number. What cannot be compared is only unequal. */
    private static boolean compare(@Nullable Value left, String operator, @Nullable Value right) {
        double order = Double.NaN;
        if (left != null
                && right != null
                && (left instanceof Value.Num || right instanceof Value.Num)) {
            order = left.number() == right.number() ? 0 : left.number() - right.number();
        } else if (left != null && right != null) {
            order = left.text().compareTo(right.text());
        }
        return switch (operator) {
            case "==" -> order == 0;
            case "!=" -> order != 0;
            case "<=" -> order <= 0;
            case ">=" -> order >= 0;
            case "<" -> order < 0;
            default -> order > 0;
        };
    }

    private static boolean isTrue(@Nullable Value value) {
        return value != null
                && (value instanceof Value.Num(double number)
                        ? number != 0
                        : !value.text().isEmpty());
    }

    private static Value truth(boolean isTrue) {
        return isTrue ? TRUE : FALSE;
    }
}
