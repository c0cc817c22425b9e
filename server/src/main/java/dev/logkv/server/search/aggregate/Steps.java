package dev.logkv.server.search.aggregate;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.value.Column;
import java.util.ArrayList;
import java.util.List;

/** Parses the {@link Step}s of one command, between which it may have other options. */
public final class Steps {
    /** The limit for the offset and for the count of {@code LIMIT}. */
    public static final int RESULTS_MAX = 1_000_000;

    private static final int STEPS_MAX = 64;

    private final Keyspace keyspace;
    private final Schema schema;
    private final List<Step> steps = new ArrayList<>();

    /** The position of the latest {@link Step.Arrange} since the last grouping, or -1. */
    private int arranged = -1;

    public Steps(Keyspace keyspace, Schema schema) {
        this.keyspace = keyspace;
        this.schema = schema;
    }

    public List<Step> toList() {
        return steps;
    }

    /** Reads the arguments of a keyword. Returns false if that keyword begins no step. */
    public boolean read(String keyword, Arguments arguments) {
        switch (keyword) {
            case "LOAD" ->
                    steps.add(
                            arguments.accept("*")
                                    ? new Step.LoadAll()
                                    : new Step.Load(
                                            Column.list(
                                                    keyspace, schema, arguments.list(keyword))));
            case "APPLY" -> {
                String expression = arguments.next(keyword);
                steps.add(
                        new Step.Apply(
                                expression,
                                arguments.accept("AS") ? arguments.next("AS") : expression));
            }
            case "FILTER" -> steps.add(new Step.Filter(arguments.next(keyword)));
            case "GROUPBY" -> group(arguments);
            case "SORTBY" -> sort(arguments);
            case "LIMIT" -> {
                List<Step.Order> orders = arrangement().orders();
                steps.set(
                        arranged,
                        new Step.Arrange(
                                orders,
                                arguments.count(keyword, RESULTS_MAX),
                                arguments.count(keyword, RESULTS_MAX)));
            }
            default -> {
                return false;
            }
        }
        if (steps.size() > STEPS_MAX) {
            throw new CommandException(
                    "ERR an aggregation can have at most " + STEPS_MAX + " steps");
        }
        return true;
    }

    private void group(Arguments arguments) {
        List<String> names = arguments.list("GROUPBY").stream().map(Column::withoutAt).toList();
        var reducers = new ArrayList<Reducer>();
        while (arguments.accept("REDUCE")) {
            reducers.add(Reducer.parse(arguments));
        }
        steps.add(new Step.Group(names, reducers));
        arranged = -1;
    }

    private void sort(Arguments arguments) {
        var orders = new ArrayList<Step.Order>();
        for (var keys = new Arguments(arguments.list("SORTBY")); keys.hasNext(); ) {
            orders.add(
                    new Step.Order(
                            Column.withoutAt(keys.next("SORTBY")),
                            !keys.accept("ASC") && keys.accept("DESC")));
        }
        int max = arguments.accept("MAX") ? arguments.count("MAX", RESULTS_MAX) : 0;
        if (!arrangement().orders().isEmpty()) {
            arranged = -1; // a second order is a step of its own
        }
        Step.Arrange limited = arrangement();
        steps.set(
                arranged,
                new Step.Arrange(orders, limited.offset(), max == 0 ? limited.count() : max));
    }

    /**
     * Returns the step that a {@code SORTBY} or {@code LIMIT} joins, and adds it if there is none.
     * As in Redis, both form one step at the place of the first, unless a grouping separates them.
     */
    private Step.Arrange arrangement() {
        if (arranged < 0) {
            arranged = steps.size();
            steps.add(new Step.Arrange(List.of(), 0, Step.Arrange.UNLIMITED));
        }
        return (Step.Arrange) steps.get(arranged);
    }
}
