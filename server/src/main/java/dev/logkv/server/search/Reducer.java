package dev.logkv.server.search;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.storage.Budget;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@code REDUCE} clause.
 *
 * @param input the name that it reads; empty for {@code COUNT}
 */
record Reducer(Function function, String input, String name) {
    /** What is computed for each group. */
    enum Function {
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
        private final Set<Value> distinct = new LinkedHashSet<>();
        private long count;
        private double result;

        void add(@Nullable Value value, Budget budget) {
            switch (function) {
                case COUNT -> count++;
                case COUNT_DISTINCT, TOLIST -> {
                    if (value != null && distinct.add(value)) {
                        budget.reserve(value.bytes());
                    }
                }
                case SUM, AVG -> combine(value, Double::sum);
                case MIN -> combine(value, Math::min);
                case MAX -> combine(value, Math::max);
            }
        }

        @Nullable Value result() {
            return switch (function) {
                case COUNT -> Value.of((double) count);
                case COUNT_DISTINCT -> Value.of(distinct.size());
                case TOLIST -> new Value.Several(List.copyOf(distinct));
                case SUM -> Value.of(result);
                case AVG -> Value.of(result / count);
                case MIN, MAX -> count == 0 ? null : Value.of(result);
            };
        }

        private void combine(@Nullable Value value, DoubleBinaryOperator operator) {
            double number = value == null ? Double.NaN : value.number();
            if (!Double.isNaN(number)) {
                result = count++ == 0 ? number : operator.applyAsDouble(result, number);
            }
        }
    }
}
