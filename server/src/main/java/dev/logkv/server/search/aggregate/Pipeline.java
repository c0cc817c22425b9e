package dev.logkv.server.search.aggregate;

import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.match.Scorer;
import dev.logkv.server.search.value.Column;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of an aggregation: it resolves the names in the {@link Step}s, and passes the matches
 * through their {@link Stage}s.
 */
public final class Pipeline {
    private static final String SCORE = "__score";

    private final Matches matches;
    private final Source source;
    private final Map<String, String> parameters;
    private final @Nullable Scorer scorer;
    private final boolean wantsCount;
    private final List<Stage> stages = new ArrayList<>();

    /** The names that the next step can use, in the order of the reply. */
    private Map<String, Expression> visible = new LinkedHashMap<>();

    /** Those of them that stand for a column of the document. */
    private final Map<String, Column> columns = new HashMap<>();

    private boolean isGrouped;
    private boolean loadsAll;

    /** The size of every row, which suits the step that needs the most slots. */
    private int slotsMax;

    private int slots;

    /** Counts the rows before any limit that follows the last filter or grouping. */
    private LongSupplier total;

    /** Whether a step so far changes the number or the order of the rows. */
    private boolean isRearranged;

    /** The only documents that need to enter, in their order, or null for all matches. */
    private long @Nullable [] entering;

    /**
     * Prepares a run.
     *
     * @param scorer null unless rows have a score
     * @param wantsCount whether the total must be exact, so that no limit ends the run early
     */
    public Pipeline(
            Matches matches,
            List<Step> steps,
            Map<String, String> parameters,
            @Nullable Scorer scorer,
            boolean wantsCount) {
        this.matches = matches;
        source = new Source(matches);
        this.parameters = parameters;
        this.scorer = scorer;
        this.wantsCount = wantsCount;
        total = matches::size;
        entering = matches.nearest();
        for (String name : matches.distanceNames()) {
            visible.put(name, stored(new Column(name, name, null, null)));
        }
        if (scorer != null) {
            var _ = addSlot(SCORE);
        }
        steps.forEach(this::add);
    }

    public Output output() {
        return new Output(visible, loadsAll && !isGrouped);
    }

    /** Returns the number of results for the reply, after {@link #run}. */
    public long total() {
        return total.getAsLong();
    }

    /** Returns the resulting rows, and reserves their memory. */
    public List<Row> run() {
        var rows = new ArrayList<Row>();
        var inputs = new ArrayList<Predicate<Row>>();
        inputs.add(row -> {
            source.budget().reserve(row.bytes());
            return rows.add(row);
        });
        for (Stage stage : stages.reversed()) {
            Predicate<Row> next = inputs.getFirst();
            inputs.addFirst(row -> {
                source.effort().spend(1);
                return stage.accept(row, next);
            });
        }
        if (entering == null) {
            matches.forEachBlock(block -> enter(block, inputs.getFirst()));
        } else {
            var _ = enter(entering, inputs.getFirst());
        }
        for (int i = 0; i < stages.size(); i++) {
            stages.get(i).finish(inputs.get(i + 1));
        }
        return rows;
    }

    private boolean enter(long[] numbers, Predicate<Row> first) {
        double[] scores = scorer == null ? null : scorer.scores(numbers);
        for (int i = 0; i < numbers.length; i++) {
            var row = new Row(numbers[i], new Value[slotsMax]);
            if (scores != null) {
                row.slots()[0] = new Value.Num(scores[i]);
            }
            if (!first.test(row)) {
                return false;
            }
        }
        return true;
    }

    private void add(Step step) {
        if (isGrouped && (step instanceof Step.Load || step instanceof Step.LoadAll)) {
            throw new CommandException("ERR LOAD cannot follow GROUPBY");
        }
        switch (step) {
            case Step.Load load -> load.columns().forEach(this::load);
            case Step.LoadAll _ -> {
                loadsAll = true;
                List.copyOf(columns.values()).forEach(this::load);
            }
            case Step.Apply(String text, String name) -> {
                Expression expression = parse(text);
                int slot = addSlot(name);
                stages.add((row, next) -> {
                    row.slots()[slot] = expression.of(row, source);
                    return next.test(row);
                });
            }
            case Step.Filter(String text) -> {
                Expression condition = parse(text);
                var filter =
                        new Stage.Filter(row -> ExpressionParser.isTrue(condition, row, source));
                stages.add(filter);
                total = filter::count;
                isRearranged = true;
            }
            case Step.Group group -> group(group);
            case Step.Arrange arrange -> arrange(arrange);
        }
    }

    private void load(Column column) {
        if (scorer != null && column.source().equals(SCORE)) {
            visible.put(column.name(), slot(0));
        } else {
            visible.put(column.name(), stored(column));
            columns.put(column.name(), column);
        }
    }

    private void group(Step.Group group) {
        List<Expression> keys = group.names().stream().map(this::resolve).toList();
        List<List<Expression>> inputs =
                group.reducers().stream()
                        .map(reducer -> reducer.inputs().stream().map(this::resolve).toList())
                        .toList();
        var grouping = new Stage.Grouping(keys, group.reducers(), inputs, source, () -> slotsMax);
        stages.add(grouping);
        total = grouping::count;
        visible = new LinkedHashMap<>();
        slots = 0;
        isGrouped = true;
        isRearranged = true;
        Stream.concat(group.names().stream(), group.reducers().stream().map(Reducer::name))
                .forEach(this::addSlot);
    }

    private void arrange(Step.Arrange arrange) {
        long end = arrange.offset() + arrange.count();
        List<Step.Order> orders = arrange.orders();
        List<Expression> keys = orders.stream().map(order -> resolve(order.name())).toList();
        if (!keys.isEmpty() && end > 0) {
            stages.add(new Stage.Sorting(keys, orders, end, source));
        }
        Column column = orders.size() == 1 ? columns.get(orders.getFirst().name()) : null;
        if (column != null && !isRearranged && entering == null) {
            entering = matches.firstByNumber(column.field(), orders.getFirst().isDescending(), end);
        }
        // Only a count of what a filter has passed needs the rows beyond the limit.
        boolean wantsAll =
                (wantsCount || end == 0)
                        && stages.stream().anyMatch(Stage.Filter.class::isInstance);
        stages.add(new Stage.Limit(arrange.offset(), end, wantsAll));
        isRearranged = true;
    }

    private Expression parse(String text) {
        Expression expression = ExpressionParser.parse(text, parameters, this::resolve);
        return (row, reading) -> {
            reading.effort().spend(text.length() / 8);
            return expression.of(row, reading);
        };
    }

    /**
     * Returns the value of a name for a step. A field of the schema need not have been loaded, and
     * then is as Redis sorts it. Like a loaded field, it becomes part of the reply.
     */
    private Expression resolve(String name) {
        Column loaded = isGrouped ? null : columns.get(name);
        if (loaded != null && loaded.isNumeric()) {
            visible.put(name, (row, reading) -> reading.typed(row.number(), loaded));
        } else if (!isGrouped && !visible.containsKey(name)) {
            Column column =
                    Column.of(
                            matches.reader().database().keyspace(),
                            matches.reader().schema(),
                            name,
                            name);
            if (column.field() != null || loadsAll) {
                columns.put(name, column);
                visible.put(
                        name,
                        loadsAll
                                ? (row, reading) -> reading.typed(row.number(), column)
                                : (row, reading) -> reading.sortable(row.number(), column));
            }
        }
        Expression expression = visible.get(name);
        if (expression == null) {
            throw new CommandException(
                    "ERR Property " + Arguments.quote(name) + " not loaded nor in schema");
        }
        return expression;
    }

    private int addSlot(String name) {
        visible.put(name, slot(slots));
        columns.remove(name);
        slotsMax = Math.max(slotsMax, slots + 1);
        return slots++;
    }

    private static Expression slot(int position) {
        return (row, _) -> row.slots()[position];
    }

    private static Expression stored(Column column) {
        return (row, reading) -> reading.stored(row.number(), column);
    }
}
