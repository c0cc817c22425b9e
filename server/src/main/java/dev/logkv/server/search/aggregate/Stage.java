package dev.logkv.server.search.aggregate;

import dev.logkv.server.search.match.Top;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A running {@link Step}. Rows pass through the stages one by one, and only grouping and sorting
 * keep them.
 */
interface Stage {

    /**
     * Takes a row, and passes any resulting one to the next stage.
     *
     * @return false if no further row can change the result
     */
    boolean accept(Row row, Predicate<Row> next);

    /** Passes on the rows that were kept, after the last one has arrived. */
    default void finish(Predicate<Row> next) {}

    /** {@code FILTER}. */
    final class Filter implements Stage {
        private final Predicate<Row> test;
        private long count;

        Filter(Predicate<Row> test) {
            this.test = test;
        }

        /** Returns how many rows have passed. */
        long count() {
            return count;
        }

        @Override
        public boolean accept(Row row, Predicate<Row> next) {
            if (!test.test(row)) {
                return true;
            }
            count++;
            return next.test(row);
        }
    }

    /** {@code GROUPBY}. A row whose key is a list counts in the group of each element. */
    final class Grouping implements Stage {
        private final List<Expression> keys;
        private final List<Reducer> reducers;
        private final List<List<Expression>> inputs;
        private final Source source;
        private final IntSupplier slots;
        private final Map<List<Value>, List<Reducer.State>> groups = new LinkedHashMap<>();

        /**
         * Creates a stage whose rows start with the keys, followed by the reducers' results.
         *
         * @param slots returns the size of these rows, once the later steps are known
         */
        Grouping(
                List<Expression> keys,
                List<Reducer> reducers,
                List<List<Expression>> inputs,
                Source source,
                IntSupplier slots) {
            this.keys = keys;
            this.reducers = reducers;
            this.inputs = inputs;
            this.source = source;
            this.slots = slots;
        }

        long count() {
            return groups.size();
        }

        @Override
        public boolean accept(Row row, Predicate<Row> next) {
            Value[] key = new Value[keys.size()];
            boolean hasList = false;
            for (int i = 0; i < key.length; i++) {
                key[i] = Objects.requireNonNullElse(keys.get(i).of(row, source), new Value.Nil());
                hasList |= key[i] instanceof Value.Several;
            }
            if (hasList) {
                addCombinations(
                        Stream.of(key)
                                .map(value ->
                                        value.elements().isEmpty()
                                                ? List.<Value>of(new Value.Nil())
                                                : value.elements())
                                .toList(),
                        row);
            } else {
                add(Arrays.asList(key), row);
            }
            return true;
        }

        @Override
        public void finish(Predicate<Row> next) {
            for (Map.Entry<List<Value>, List<Reducer.State>> group : groups.entrySet()) {
                var row = new Row(0, new Value[slots.getAsInt()]);
                for (int i = 0; i < keys.size(); i++) {
                    row.slots()[i] = group.getKey().get(i);
                }
                for (int i = 0; i < reducers.size(); i++) {
                    row.slots()[keys.size() + i] = group.getValue().get(i).result();
                }
                if (!next.test(row)) {
                    return;
                }
            }
        }

        /**
         * Counts through all combinations of the keys' choices, in which the last key changes
         * fastest.
         */
        private void addCombinations(List<List<Value>> choices, Row row) {
            int[] chosen = new int[keys.size()];
            for (int carry = 0; carry >= 0; ) {
                add(
                        IntStream.range(0, chosen.length)
                                .mapToObj(i -> choices.get(i).get(chosen[i]))
                                .toList(),
                        row);
                for (carry = chosen.length - 1;
                        carry >= 0 && ++chosen[carry] == choices.get(carry).size();
                        carry--) {
                    chosen[carry] = 0;
                }
            }
        }

        private void add(List<Value> key, Row row) {
            source.effort().spend(1L + key.size() + reducers.size());
            List<Reducer.State> states = groups.get(key);
            if (states == null) {
                source.budget()
                        .reserve(
                                key.stream().mapToLong(Value::bytes).sum()
                                        + (2L + reducers.size()) * Value.OVERHEAD_BYTES);
                states = reducers.stream().map(reducer -> reducer.new State()).toList();
                groups.put(key, states);
            }
            for (int i = 0; i < reducers.size(); i++) {
                states.get(i).add(input(i, 0, row), input(i, 1, row), source.budget());
            }
        }

        private Value input(int reducer, int position, Row row) {
            List<Expression> own = inputs.get(reducer);
            Value value = position < own.size() ? own.get(position).of(row, source) : null;
            return value == null ? new Value.Nil() : value;
        }
    }

    /**
     * {@code SORTBY}. Equal documents are in the order of their numbers, in the direction of the
     * last key. Equal groups keep their order. So pages do not overlap.
     */
    final class Sorting implements Stage {
        private record Ranked(Row keys, Row row) {}

        private final List<Expression> keys;
        private final List<Step.Order> orders;
        private final Source source;
        private final Top<Ranked> top;
        private long arrivals;

        Sorting(List<Expression> keys, List<Step.Order> orders, long countMax, Source source) {
            this.keys = keys;
            this.orders = orders;
            this.source = source;
            top =
                    new Top<>(
                            countMax,
                            this::compare,
                            source.budget(),
                            ranked -> ranked.keys().bytes() + ranked.row().bytes());
        }

        @Override
        public boolean accept(Row row, Predicate<Row> next) {
            long rank =
                    row.number() == 0
                            ? arrivals++
                            : orders.getLast().isDescending() ? -row.number() : row.number();
            var values = new Row(rank, new Value[keys.size()]);
            for (int i = 0; i < keys.size(); i++) {
                values.slots()[i] = keys.get(i).of(row, source);
            }
            top.offer(new Ranked(values, row));
            return true;
        }

        @Override
        public void finish(Predicate<Row> next) {
            for (Ranked ranked : top.drain()) {
                if (!next.test(ranked.row())) {
                    return;
                }
            }
        }

        private int compare(Ranked first, Ranked second) {
            for (int i = 0; i < orders.size(); i++) {
                int order =
                        Value.compare(
                                first.keys().slots()[i],
                                second.keys().slots()[i],
                                orders.get(i).isDescending());
                if (order != 0) {
                    return order;
                }
            }
            return Long.compare(first.keys().number(), second.keys().number());
        }
    }

    /** {@code LIMIT}. */
    final class Limit implements Stage {
        private final long from;
        private final long to;
        private final boolean wantsAll;
        private long count;

        /**
         * Creates a stage.
         *
         * @param wantsAll whether the earlier stages continue beyond the limit, to count their rows
         */
        Limit(long from, long to, boolean wantsAll) {
            this.from = from;
            this.to = to;
            this.wantsAll = wantsAll;
        }

        @Override
        public boolean accept(Row row, Predicate<Row> next) {
            boolean proceeds = count++ < from || (count <= to && next.test(row));
            return wantsAll || (proceeds && count < to);
        }
    }
}
