package dev.logkv.server.search.aggregate;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Words;
import dev.logkv.server.search.value.Column;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.storage.Budget;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@code REDUCE} clause.
 *
 * @param inputs the names that it reads: none for {@code COUNT}, and a second for the order of
 *     {@code FIRST_VALUE}
 * @param parameter the quantile, the size of a sample, or the sign of that order
 */
public record Reducer(Function function, List<String> inputs, double parameter, String name) {
    /** What is computed for each group. */
    public enum Function {
        COUNT,
        COUNT_DISTINCT,
        COUNT_DISTINCTISH,
        SUM,
        MIN,
        MAX,
        AVG,
        STDDEV,
        QUANTILE,
        TOLIST,
        FIRST_VALUE,
        RANDOM_SAMPLE
    }

    /** Redis's limit. */
    private static final int SAMPLE_MAX = 1000;

    /**
     * The digits that Redis prints. The later ones of a deviation depend on the order of the rows.
     */
    private static final MathContext DEVIATION_DIGITS = new MathContext(12);

    /** Parses what follows the keyword. */
    static Reducer parse(Arguments arguments) {
        String keyword = arguments.keyword("REDUCE");
        Function function =
                Stream.of(Function.values())
                        .filter(each -> each.name().equals(keyword))
                        .findAny()
                        .orElseThrow(() ->
                                Arguments.unsupported("the reducer " + Arguments.quote(keyword)));
        List<String> words = arguments.list(keyword).stream().map(Column::withoutAt).toList();
        var own = new Arguments(words);
        var inputs =
                new ArrayList<>(
                        function == Function.COUNT
                                ? List.<String>of()
                                : List.of(own.next(keyword)));
        double parameter = 0;
        if (function == Function.QUANTILE) {
            parameter = own.amount(keyword);
            if (parameter > 1) {
                throw new CommandException("ERR QUANTILE must be between 0 and 1");
            }
        } else if (function == Function.RANDOM_SAMPLE) {
            parameter = own.count(keyword, SAMPLE_MAX);
        } else if (function == Function.FIRST_VALUE && own.accept("BY")) {
            inputs.add(own.next("BY"));
            parameter = !own.accept("ASC") && own.accept("DESC") ? -1 : 1;
        }
        if (own.hasNext()) {
            throw new CommandException("ERR wrong number of arguments for " + keyword);
        }
        String name =
                arguments.accept("AS")
                        ? arguments.next("AS")
                        : Words.lowerCase("__generated_alias" + keyword + String.join(",", words));
        return new Reducer(function, inputs, parameter, name);
    }

    /** The reducer's state for one group. */
    final class State {
        private final Set<Value> distinct =
                switch (function) {
                    case COUNT_DISTINCT, COUNT_DISTINCTISH, TOLIST -> new LinkedHashSet<>();
                    default -> Set.of();
                };

        /** All numbers of a quantile, the sample, or the first value and what it is ordered by. */
        private final List<Value> kept =
                switch (function) {
                    case QUANTILE, RANDOM_SAMPLE, FIRST_VALUE -> new ArrayList<>();
                    default -> List.of();
                };

        private long count;
        private double result;

        /** The sum of the squared differences from the mean, which is then the {@link #result}. */
        private double squares;

        /** Adds a row, given the values of the {@link #inputs}, which are nil if absent. */
        void add(Value value, Value order, Budget budget) {
            switch (function) {
                case COUNT -> count++;
                case COUNT_DISTINCT, COUNT_DISTINCTISH -> keep(value, budget);
                case TOLIST -> value.elements().forEach(element -> keep(element, budget));
                case FIRST_VALUE -> {
                    if (kept.isEmpty() || Value.compare(order, kept.getLast(), parameter < 0) < 0) {
                        set(0, value, budget);
                        set(1, order, budget);
                    }
                }
                case RANDOM_SAMPLE -> sample(value, budget);
                case SUM, AVG, MIN, MAX, STDDEV, QUANTILE -> addNumber(value.number(), budget);
            }
        }

        Value result() {
            return switch (function) {
                case COUNT -> new Value.Num((double) count);
                case COUNT_DISTINCT, COUNT_DISTINCTISH -> new Value.Num(distinct.size());
                case TOLIST -> new Value.Several(List.copyOf(distinct));
                case RANDOM_SAMPLE -> new Value.Several(kept);
                case FIRST_VALUE -> kept.getFirst();
                case SUM -> new Value.Num(result);
                case STDDEV -> new Value.Num(deviation());
                case AVG -> count == 0 ? new Value.Nil() : new Value.Num(result / count);
                case MIN, MAX -> count == 0 ? new Value.Nil() : new Value.Num(result);
                case QUANTILE -> count == 0 ? new Value.Nil() : quantile();
            };
        }

        private void keep(Value value, Budget budget) {
            if (Value.isPresent(value) && distinct.add(value)) {
                budget.reserve(value.bytes());
            }
        }

        private void addNumber(double number, Budget budget) {
            if (Double.isNaN(number)) {
                return;
            }
            double before = count++ == 0 ? number : result;
            switch (function) {
                case MIN -> result = Math.min(before, number);
                case MAX -> result = Math.max(before, number);
                case QUANTILE -> set(kept.size(), new Value.Num(number), budget);
                case STDDEV -> {
                    result = before + (number - before) / count;
                    squares += (number - before) * (number - result);
                }
                default -> result += number;
            }
        }

        /**
         * Keeps each value with equal probability. A reply that is written twice gets the same
         * sample.
         */
        private void sample(Value value, Budget budget) {
            if (Value.isPresent(value)) {
                long random = Hashing.xxh3_64(count).hashIntToLong(value.hashCode());
                long place = count < parameter ? count : Long.remainderUnsigned(random, count + 1);
                count++;
                if (place < parameter) {
                    set((int) place, value, budget);
                }
            }
        }

        private void set(int place, Value value, Budget budget) {
            budget.reserve(value.bytes());
            if (place == kept.size()) {
                kept.add(value);
            } else {
                budget.unreserve(kept.set(place, value).bytes());
            }
        }

        private double deviation() {
            double exact = count < 2 ? 0 : Math.sqrt(squares / (count - 1));
            return Double.isFinite(exact)
                    ? new BigDecimal(exact, DEVIATION_DIGITS).doubleValue()
                    : exact;
        }

        private Value quantile() {
            kept.sort(Comparator.comparingDouble(Value::number));
            return kept.get(Math.max(0, (int) Math.ceil(parameter * kept.size()) - 1));
        }
    }
}
