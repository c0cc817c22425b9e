package dev.logkv.server.search;

import dev.logkv.server.search.match.Top;
import dev.logkv.server.storage.Budget;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A step of {@code FT.AGGREGATE}. Rows pass through the steps one by one, and only grouping and
 * sorting keep them.
 */
interface Stage {
    /** Takes a row, and passes any resulting one to the next step. */
    void accept(Row row, Consumer<Row> next);

    /** Passes on the rows that were kept, after the last one has arrived. */
    default void finish(Consumer<Row> next) {}

    /** {@code GROUPBY}. */
    final class Grouping implements Stage {
        private final List<String> names;
        private final List<Reducer> reducers;
        private final Budget budget;
        private final Map<List<Optional<Value>>, List<Reducer.State>> groups =
                new LinkedHashMap<>();

        Grouping(List<String> names, List<Reducer> reducers, Budget budget) {
            this.names = names;
            this.reducers = reducers;
            this.budget = budget;
        }

        @Override
        public void accept(Row row, Consumer<Row> next) {
            List<Reducer.State> states =
                    groups.computeIfAbsent(
                            names.stream().map(name -> Optional.ofNullable(row.get(name))).toList(),
                            _ -> {
                                budget.reserve(
                                        names.stream()
                                                        .mapToLong(name ->
                                                                Value.bytesOf(row.get(name)))
                                                        .sum()
                                                + (1L + reducers.size()) * Value.OVERHEAD_BYTES);
                                return reducers.stream()
                                        .map(reducer -> reducer.new State())
                                        .toList();
                            });
            for (int i = 0; i < reducers.size(); i++) {
                states.get(i).add(row.get(reducers.get(i).input()), budget);
            }
        }

        @Override
        public void finish(Consumer<Row> next) {
            groups.forEach((key, states) -> {
                var row = new Row();
                for (int i = 0; i < names.size(); i++) {
                    row.put(names.get(i), key.get(i).orElse(null));
                }
                for (int i = 0; i < reducers.size(); i++) {
                    row.put(reducers.get(i).name(), states.get(i).result());
                }
                next.accept(row);
            });
        }
    }

    /** {@code SORTBY}. Equal rows keep their order, so that pages do not overlap. */
    final class Sorting implements Stage {
        private record Ranked(long arrival, Row row) {}

        private final Comparator<Ranked> order;
        private final Budget budget;
        private long countMax;
        private @Nullable Top<Ranked> top;
        private long count;

        Sorting(Comparator<Row> order, long countMax, Budget budget) {
            this.order =
                    Comparator.comparing(Ranked::row, order).thenComparingLong(Ranked::arrival);
            this.countMax = countMax;
            this.budget = budget;
        }

        /** Lowers the number of rows that are passed on, before the first one arrives. */
        void keepAtMost(long fewer) {
            countMax = Math.min(countMax, fewer);
        }

        /** Returns how many rows have arrived. */
        long count() {
            return count;
        }

        @Override
        public void accept(Row row, Consumer<Row> next) {
            if (top == null) {
                top = new Top<>(countMax, order, budget, ranked -> ranked.row().bytes());
            }
            top.offer(new Ranked(count++, row));
        }

        @Override
        public void finish(Consumer<Row> next) {
            if (top != null) {
                top.drain().forEach(ranked -> next.accept(ranked.row()));
            }
        }
    }

    /** {@code LIMIT}. */
    final class Limit implements Stage {
        private final long from;
        private final long to;
        private long count;

        Limit(long from, long to) {
            this.from = from;
            this.to = to;
        }

        /** Returns how many rows have arrived. */
        long count() {
            return count;
        }

        @Override
        public void accept(Row row, Consumer<Row> next) {
            if (count++ >= from && count <= to) {
                next.accept(row);
            }
        }
    }
}
