package dev.logkv.server.search.aggregate;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.search.value.Column;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.storage.Budget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code REDUCE} clause.
 *
 * @param input the name that it reads; empty for {@code COUNT}
 */
public record Reducer(Function function, String input, String name) {
    /** What is computed for each group. */
    public enum Function {
        COUNT,
        COUNT_DISTINCT,
        SUM,
        MIN,
        MAX,
        AVG,
        TOLIST
    }

    /** Parses what follows the keyword. */
    static Reducer parse(Arguments arguments) {
        String keyword = arguments.keyword("REDUCE");
        Function function =
                Stream.of(Function.values())
                        .filter(each -> each.name().equals(keyword))
                        .findAny()
                        .orElseThrow(() ->
                                Arguments.unsupported("the reducer " + Arguments.quote(keyword)));
        List<String> inputs = arguments.list(keyword);
        if (inputs.size() != (function == Function.COUNT ? 0 : 1)) {
            throw new CommandException("ERR wrong number of arguments for " + keyword);
        }
        String input = inputs.isEmpty() ? "" : Column.withoutAt(inputs.getFirst());
        return new Reducer(
                function,
                input,
                arguments.accept("AS")
                        ? arguments.next("AS")
                        : Words.lowerCase("__generated_alias" + keyword + input));
    }

    /** The reducer's state for one group. */
    final class State {
        private final Set<Value> distinct =
                function == Function.COUNT_DISTINCT || function == Function.TOLIST
                        ? new LinkedHashSet<>()
                        : Set.of();
        private long count;
        private double result;

        void add(@Nullable Value value, Budget budget) {
            switch (function) {
                case COUNT -> count++;
                case COUNT_DISTINCT -> keep(value, budget);
                case TOLIST ->
                        Objects.requireNonNullElse(value, new Value.Nil())
                                .elements()
                                .forEach(element -> keep(element, budget));
                case SUM, AVG -> combine(value, Double::sum);
                case MIN -> combine(value, Math::min);
                case MAX -> combine(value, Math::max);
            }
        }

        Value result() {
            return switch (function) {
                case COUNT -> new Value.Num((double) count);
                case COUNT_DISTINCT -> new Value.Num(distinct.size());
                case TOLIST -> new Value.Several(List.copyOf(distinct));
                case SUM -> new Value.Num(result);
                case AVG -> count == 0 ? new Value.Nil() : new Value.Num(result / count);
                case MIN, MAX -> count == 0 ? new Value.Nil() : new Value.Num(result);
            };
        }

        private void keep(@Nullable Value value, Budget budget) {
            if (value != null && Value.isPresent(value) && distinct.add(value)) {
                budget.reserve(value.bytes());
            }
        }

        private void combine(@Nullable Value value, DoubleBinaryOperator operator) {
            double number = value == null ? Double.NaN : value.number();
            if (!Double.isNaN(number)) {
                result = count++ == 0 ? number : operator.applyAsDouble(result, number);
            }
        }
    }
}
