package dev.logkv.server.search.aggregate;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.search.query.Scanner;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses the expressions of {@code APPLY} and {@code FILTER} by recursive descent. From the loosest
 * to the tightest, the operators are {@code ||}, {@code &&}, {@code !}, comparisons, {@code + -},
 * {@code * / %} and {@code ^}.
 */
public final class ExpressionParser {

    /** A field, whose name explains the error if a row lacks it. */
    private record Property(String name, Expression read) implements Expression {
        @Override
        public @Nullable Value of(Row row, Source source) {
            return read.of(row, source);
        }
    }

    /** The comparisons, with the longer of two similar ones first. */
    private static final List<String> COMPARISONS = List.of("==", "!=", "<=", ">=", "<", ">");

    private final Scanner in;
    private final Function<String, Expression> properties;

    private ExpressionParser(Scanner in, Function<String, Expression> properties) {
        this.in = in;
        this.properties = properties;
    }

    /**
     * Parses an expression.
     *
     * @param properties resolves each name that follows an {@code @}
     * @throws CommandException if it is not valid
     */
    public static Expression parse(
            String text, Map<String, String> parameters, Function<String, Expression> properties) {
        var in = new Scanner(text, parameters);
        Expression whole = new ExpressionParser(in, properties).or();
        if (in.peek() != Scanner.END) {
            throw in.error("expected the end");
        }
        return whole;
    }

    static boolean isTrue(Expression condition, Row row, Source source) {
        Value value = condition.of(row, source);
        return value != null && value.isTrue();
    }

    private Expression or() {
        return joined("||", () -> joined("&&", this::comparison));
    }

    private Expression joined(String operator, Supplier<Expression> operand) {
        var parts = new ArrayList<Expression>();
        do {
            parts.add(operand.get());
        } while (in.accept(operator));
        boolean decisive = operator.equals("||");
        return parts.size() == 1
                ? parts.getFirst()
                : (row, source) ->
                        Value.of(
                                parts.stream()
                                                .anyMatch(part ->
                                                        isTrue(part, row, source) == decisive)
                                        == decisive);
    }

    private Expression comparison() {
        Expression left = sum();
        for (String operator : COMPARISONS) {
            if (in.accept(operator)) {
                Expression right = sum();
                return (row, source) ->
                        Value.of(compare(left.of(row, source), operator, right.of(row, source)));
            }
        }
        return left;
    }

    private Expression sum() {
        return chain("+-", () -> chain("*/%", this::power));
    }

    /**
     * Parses operands with operators between them. They are kept in a list, so that a long chain
     * needs no deep stack.
     */
    private Expression chain(String symbols, Supplier<Expression> operand) {
        var operands = new ArrayList<>(List.of(operand.get()));
        var operators = new StringBuilder("+");
        while (symbols.indexOf(in.peek()) >= 0) {
            String symbol = Character.toString(in.peek());
            in.expect(symbol);
            operators.append(symbol);
            operands.add(operand.get());
        }
        return operands.size() == 1
                ? operands.getFirst()
                : (row, source) -> {
                    double result = 0;
                    for (int i = 0; i < operands.size(); i++) {
                        double next = number(operands.get(i), row, source);
                        result =
                                switch (operators.charAt(i)) {
                                    case '+' -> result + next;
                                    case '-' -> result - next;
                                    case '*' -> result * next;
                                    case '/' -> result / next;
                                    default -> result % next;
                                };
                    }
                    return new Value.Num(result);
                };
    }

    private Expression power() {
        Expression base = operand();
        if (!in.accept("^")) {
            return base;
        }
        Expression exponent = in.nested(this::power);
        return (row, source) ->
                new Value.Num(Math.pow(number(base, row, source), number(exponent, row, source)));
    }

    private Expression operand() {
        if (in.accept("!")) {
            Expression negated = in.nested(this::comparison);
            return (row, source) -> Value.of(!isTrue(negated, row, source));
        } else if (in.sees("-") || in.sees("+")) {
            int sign = in.current() == '-' ? -1 : 1;
            in.expect(sign < 0 ? "-" : "+");
            Expression signed = in.nested(this::operand);
            return (row, source) -> new Value.Num(sign * number(signed, row, source));
        } else if (in.accept("(")) {
            Expression inner = in.nested(this::or);
            in.expect(")");
            return inner;
        } else if (in.accept("@")) {
            String name = in.word();
            return new Property(name, properties.apply(name));
        } else if (in.isAtQuoted()) {
            return constant(new Value.Str(in.unquoted()));
        } else if (in.accept("$")) {
            return constant(new Value.Str(in.parameter()));
        }
        String word = in.take(next -> Words.isLetter(next) || next == '.');
        if (in.accept("(")) {
            return call(word);
        }
        if ((in.current() == '+' || in.current() == '-')
                && word.toLowerCase(Locale.ROOT).endsWith("e")) {
            int sign = in.current();
            word += in.take(next -> next == sign) + in.take(Character::isDigit);
        }
        return constant(word.equals("NULL") ? new Value.Nil() : new Value.Num(in.number(word)));
    }

    private Expression call(String word) {
        var arguments = new ArrayList<Expression>();
        while (!in.accept(")")) {
            if (!arguments.isEmpty()) {
                in.expect(",");
            }
            arguments.add(in.nested(this::or));
        }
        String name = word.toLowerCase(Locale.ROOT);
        if (name.equals("exists")) {
            Functions.checkCount(name, arguments.size(), 1, 1);
            return (row, source) -> Value.of(Value.isPresent(arguments.getFirst().of(row, source)));
        } else if (name.equals("case")) {
            Functions.checkCount(name, arguments.size(), 3, 3);
            return (row, source) ->
                    required(
                            arguments.get(isTrue(arguments.getFirst(), row, source) ? 1 : 2),
                            row,
                            source);
        }
        Function<List<Value>, Value> function = Functions.named(name, arguments.size());
        return (row, source) -> {
            var values = new ArrayList<Value>(arguments.size());
            long bytes = 0;
            for (Expression argument : arguments) {
                values.add(required(argument, row, source));
                source.effort().spend(values.getLast().bytes() / 64);
                source.budget().reserve(values.getLast().bytes());
                bytes += values.getLast().bytes();
            }
            source.budget().unreserve(bytes);
            // At worst, a function compares each byte of its first argument with all the others.
            long first = values.getFirst().bytes();
            source.effort().spend(first * Math.min(bytes - first, 2048) / 4096);
            return function.apply(values);
        };
    }

    private static Expression constant(Value value) {
        return (_, _) -> value;
    }

    private static Value required(Expression expression, Row row, Source source) {
        Value value = expression.of(row, source);
        if (value == null) {
            throw new CommandException(
                    "ERR Could not find the value for a parameter name, consider using EXISTS if applicable for "
                            + Arguments.quote(((Property) expression).name()));
        }
        return value;
    }

    private static double number(Expression expression, Row row, Source source) {
        return Functions.requireNumber(required(expression, row, source));
    }

    /** Compares as numbers if one side is a number. What cannot be compared is only unequal. */
    private static boolean compare(@Nullable Value left, String operator, @Nullable Value right) {
        double order;
        if (left == null
                || right == null
                || left instanceof Value.Nil
                || right instanceof Value.Nil) {
            boolean asksForNull = left instanceof Value.Nil || right instanceof Value.Nil;
            order =
                    asksForNull && !Value.isPresent(left) && !Value.isPresent(right)
                            ? 0
                            : Double.NaN;
        } else if (left instanceof Value.Num || right instanceof Value.Num) {
            order = left.number() == right.number() ? 0 : left.number() - right.number();
        } else {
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
}
