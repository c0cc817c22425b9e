package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.storage.Budget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code FT.AGGREGATE}: it loads a row for each match, and passes it through {@link
 * Stage}s.
 */
final class AggregateCommand {
    private static final int STAGES_MAX = 64;

    private final Call call;
    private final QueryRun query;
    private final Budget budget;
    private final Map<String, Column> loaded = new LinkedHashMap<>();
    private boolean loadsAll;

    /** The names that the steps before any grouping use, and that are loaded for them. */
    private final Set<String> used = new LinkedHashSet<>();

    /** The names that the last grouping has produced, or null before the first one. */
    private @Nullable Set<String> grouped;

    private final List<Stage> stages = new ArrayList<>();

    /** Parses the filters, once all parameters are known. */
    private final List<Runnable> filterParsers = new ArrayList<>();

    /** Counts the rows before the final sorting and limit, or is null if there is neither. */
    private @Nullable LongSupplier total;

    AggregateCommand(Call call) {
        this.call = call;
        query = new QueryRun(call);
        budget = call.keyspace().overlay().budget();
        for (var arguments = new Arguments(IndexCommands.words(call, 3)); arguments.hasNext(); ) {
            String option = arguments.keyword("FT.AGGREGATE");
            switch (option) {
                case "LOAD" -> load(arguments);
                case "GROUPBY" -> groupBy(arguments);
                case "SORTBY" -> sortBy(arguments);
                case "FILTER" -> filter(arguments.next(option));
                case "LIMIT" ->
                        limit(
                                arguments.count(option, QueryRun.RESULTS_MAX),
                                arguments.count(option, QueryRun.RESULTS_MAX));
                case "WITHCOUNT" -> {} // the total is always exact
                default -> query.readOption(option, arguments);
            }
            if (stages.size() > STAGES_MAX) {
                throw new CommandException(
                        "ERR an aggregation can have at most " + STAGES_MAX + " steps");
            }
        }
        filterParsers.forEach(Runnable::run);
    }

    void run() {
        query.run(matches -> {
            addImplicitColumns(matches);
            Effort effort = matches.reader().effort();
            var rows = new ArrayList<Row>();
            var inputs = new ArrayList<Consumer<Row>>();
            inputs.add(row -> {
                budget.reserve(row.bytes());
                rows.add(row);
            });
            long steps = Effort.GET + RequestParser.heapBytes(call.request()) / 256;
            for (Stage stage : stages.reversed()) {
                Consumer<Row> next = inputs.getFirst();
                inputs.addFirst(row -> {
                    effort.spend(steps);
                    stage.accept(row, next);
                });
            }
            matches.forEach(number -> inputs.getFirst().accept(row(matches, number)));
            for (int i = 0; i < stages.size(); i++) {
                stages.get(i).finish(inputs.get(i + 1));
            }
            Result.writeAll(
                    call.reply(),
                    total == null ? rows.size() : total.getAsLong(),
                    rows,
                    1,
                    row -> new Result(null, Double.NaN, row.values()).writeTo(call.reply()));
        });
    }

    private void addImplicitColumns(Matches matches) {
        used.addAll(matches.distanceNames());
        for (String name : used) {
            Column column = column(name);
            if (column.field() != null || matches.distanceNames().contains(name)) {
                loaded.putIfAbsent(name, column);
            } else if (!loaded.containsKey(name) && !loadsAll) {
                throw notLoaded(name);
            }
        }
    }

    private Row row(Matches matches, long number) {
        long reserved = budget.reservedBytes();
        matches.reader().effort().spend(1);
        var source = new Source(call.database(), matches, number);
        var values = new LinkedHashMap<String, Value>();
        for (Column column : loaded.values()) {
            Value value =
                    used.contains(column.name()) ? source.typed(column) : source.stored(column);
            if (value != null) {
                budget.reserve(value.bytes());
                values.put(column.name(), value);
            }
        }
        if (loadsAll) {
            source.addAll(values);
        }
        budget.unreserve(budget.reservedBytes() - reserved);
        var row = new Row();
        values.forEach(row::put);
        return row;
    }

    private void load(Arguments arguments) {
        if (grouped != null) {
            throw new CommandException("ERR LOAD cannot follow GROUPBY");
        } else if (arguments.accept("*")) {
            loadsAll = true;
        } else {
            Column.list(call.keyspace(), query.schema(), arguments.list("LOAD"))
                    .forEach(column -> loaded.put(column.name(), column));
        }
    }

    private void groupBy(Arguments arguments) {
        List<String> names = arguments.list("GROUPBY").stream().map(Column::withoutAt).toList();
        names.forEach(name -> use(name, grouped));
        var produced = new HashSet<>(names);
        var reducers = new ArrayList<Reducer>();
        while (arguments.accept("REDUCE")) {
            Reducer reducer = Reducer.parse(arguments);
            if (reducer.function() != Reducer.Function.COUNT) {
                use(reducer.input(), grouped);
            }
            produced.add(reducer.name());
            reducers.add(reducer);
        }
        grouped = produced;
        stages.add(new Stage.Grouping(names, reducers, budget));
        total = null;
    }

    private void sortBy(Arguments arguments) {
        var orders = new ArrayList<Comparator<Row>>();
        for (var keys = new Arguments(arguments.list("SORTBY")); keys.hasNext(); ) {
            String name = Column.withoutAt(keys.next("SORTBY"));
            boolean isDescending = !keys.accept("ASC") && keys.accept("DESC");
            use(name, grouped);
            Column column = column(name);
            orders.add((first, second) ->
                    Value.compare(
                            column.sortKey(first.get(name)),
                            column.sortKey(second.get(name)),
                            isDescending));
        }
        int max = arguments.accept("MAX") ? arguments.count("MAX", QueryRun.RESULTS_MAX) : 0;
        var sorting =
                new Stage.Sorting(
                        (first, second) -> {
                            int order = 0;
                            for (int i = 0; i < orders.size() && order == 0; i++) {
                                order = orders.get(i).compare(first, second);
                            }
                            return order;
                        },
                        max == 0 ? Long.MAX_VALUE : max,
                        budget);
        stages.add(sorting);
        total = total == null ? sorting::count : total;
    }

    private void limit(long offset, long count) {
        if (!stages.isEmpty() && stages.getLast() instanceof Stage.Sorting sorting) {
            sorting.keepAtMost(offset + count);
        }
        var limit = new Stage.Limit(offset, offset + count);
        stages.add(limit);
        total = total == null ? limit::count : total;
    }

    private void filter(String expression) {
        int position = stages.size();
        Set<String> visible = grouped;
        stages.add((row, next) -> next.accept(row));
        filterParsers.add(() -> {
            Predicate<Row> test =
                    Expression.parse(expression, query.parameters(), name -> use(name, visible));
            stages.set(
                    position,
                    (row, next) -> {
                        if (test.test(row)) {
                            next.accept(row);
                        }
                    });
        });
        total = null;
    }

    /** Notes that a step reads a name, which must be among those of an earlier grouping, if any. */
    private void use(String name, @Nullable Set<String> visible) {
        if (visible == null) {
            used.add(name);
        } else if (!visible.contains(name)) {
            throw notLoaded(name);
        }
    }

    private Column column(String name) {
        return Column.of(call.keyspace(), query.schema(), name, name);
    }

    private static CommandException notLoaded(String name) {
        return new CommandException(
                "ERR Property " + Arguments.quote(name) + " not loaded nor in schema");
    }
}
