package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.search.aggregate.Steps;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Field;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.match.Top;
import dev.logkv.server.search.query.Query;
import dev.logkv.server.search.query.QueryParser;
import dev.logkv.server.search.value.Column;
import dev.logkv.server.search.value.Excerpts;
import dev.logkv.server.search.value.Result;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.storage.Budget;
import dev.logkv.server.type.geo.Area;
import dev.logkv.server.type.geo.Point;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of {@code FT.SEARCH}. */
final class SearchCommand {

    /** A match, with the value by which it is sorted. */
    private record Hit(long number, @Nullable Value key) {}

    private final Call call;
    private final QueryRun query;
    private boolean hasContent = true;
    private boolean hasScores;
    private boolean hasPayloads;
    private final Excerpts excerpts = new Excerpts();

    /** The columns of {@code RETURN}, or null for the whole document. */
    private @Nullable List<Column> returned;

    private @Nullable Column sortBy;
    private boolean isDescending;
    private int offset;
    private int count = 10;

    SearchCommand(Call call, Searches searches) {
        this.call = call;
        query = new QueryRun(call, searches);
        for (var arguments = new Arguments(IndexCommands.words(call, 3)); arguments.hasNext(); ) {
            String option = arguments.keyword("FT.SEARCH");
            switch (option) {
                case "NOCONTENT" -> hasContent = false;
                case "WITHSCORES" -> hasScores = true;
                case "WITHPAYLOADS" -> hasPayloads = true;
                case "HIGHLIGHT" -> excerpts.readHighlight(arguments);
                case "SUMMARIZE" -> excerpts.readSummarize(arguments);
                case "WITHCOUNT" -> {} // the total is always exact
                case "RETURN" -> {
                    returned =
                            Column.list(
                                    call.keyspace(),
                                    query.index().schema(),
                                    arguments.list(option));
                    hasContent &= !returned.isEmpty();
                }
                case "SORTBY" -> {
                    sortBy = column(Column.withoutAt(arguments.next(option)));
                    isDescending = !arguments.accept("ASC") && arguments.accept("DESC");
                }
                case "LIMIT" -> {
                    offset = arguments.count(option, Steps.RESULTS_MAX);
                    count = arguments.count(option, Steps.RESULTS_MAX);
                }
                case "FILTER" ->
                        query.addFilter(
                                QueryParser.parseRange(
                                        arguments.next(option),
                                        arguments.next(option),
                                        arguments.next(option)));
                case "GEOFILTER" ->
                        query.addFilter(
                                new Query.Near(
                                        arguments.next(option),
                                        new Area(
                                                Point.of(
                                                        arguments.number(option),
                                                        arguments.number(option)),
                                                arguments.number(option),
                                                arguments.next(option))));
                default -> query.readOption(option, arguments);
            }
        }
    }

    void explain() {
        query.explain();
    }

    void run() {
        excerpts.check(query.index().schema());
        query.run((_, matches) -> {
            if (sortBy != null
                    && sortBy.field() == null
                    && !matches.distanceNames().contains(sortBy.source())) {
                throw new CommandException(
                        "ERR Property "
                                + Arguments.quote(sortBy.source())
                                + " not loaded nor in schema");
            }
            var source = new Source(matches);
            long[] first = count == 0 ? new long[0] : rank(matches, source, (long) offset + count);
            long[] page = Arrays.copyOfRange(first, Math.min(offset, first.length), first.length);
            double[] scores = hasScores ? matches.scorer(query.formula()).scores(page) : null;
            List<Column> columns = columns(matches);
            Budget budget = source.budget();
            Result.writeAll(
                    call.reply(),
                    matches.size(),
                    IntStream.range(0, page.length).boxed().toList(),
                    1 + (hasScores ? 1 : 0) + (hasPayloads ? 1 : 0) + (hasContent ? 1 : 0),
                    position -> {
                        long reserved = budget.reservedBytes();
                        long number = page[position];
                        new Result(
                                        source.key(number),
                                        scores == null ? Double.NaN : scores[position],
                                        hasPayloads,
                                        hasContent
                                                ? content(matches, source, number, columns)
                                                : null)
                                .writeTo(call.reply());
                        budget.unreserve(budget.reservedBytes() - reserved);
                    });
        });
    }

    /** Returns the first matches: by {@code SORTBY}, or else by distance, or else by score. */
    private long[] rank(Matches matches, Source source, long end) {
        if (sortBy == null && !matches.isByDistance()) {
            return matches.firstByScore(query.formula(), end, hasScores);
        }
        Column column = sortBy != null ? sortBy : column(matches.distanceNames().iterator().next());
        long[] walked =
                matches.distanceNames().contains(column.source())
                        ? null
                        : matches.firstByNumber(column.field(), isDescending, end);
        if (walked != null) {
            return walked;
        }
        Comparator<Hit> order =
                (first, second) -> {
                    int byKey = Value.compare(first.key(), second.key(), isDescending);
                    return byKey != 0
                            ? byKey
                            : isDescending
                                    ? Long.compare(second.number(), first.number())
                                    : Long.compare(first.number(), second.number());
                };
        var top =
                new Top<>(
                        end,
                        order,
                        source.budget(),
                        hit -> hit.key() instanceof Value.Str text ? text.bytes() : 0);
        source.effort().spend(matches.size());
        matches.forEachBlock(block -> {
            for (long number : block) {
                top.offer(new Hit(number, source.sortable(number, column)));
            }
            return true;
        });
        return top.drain().stream().mapToLong(Hit::number).toArray();
    }

    private List<Column> columns(Matches matches) {
        return returned != null
                ? returned
                : Stream.concat(
                                matches.distanceNames().stream().map(this::column),
                                Stream.ofNullable(sortBy))
                        .toList();
    }

    private Map<String, Value> content(
            Matches matches, Source source, long number, List<Column> columns) {
        var values = new LinkedHashMap<String, Value>();
        for (Column column : columns) {
            Value value =
                    query.returnsArrays()
                            ? source.all(number, column)
                            : source.stored(number, column);
            Field field = column.field();
            if (value != null && !values.containsKey(column.name())) {
                source.budget().reserve(value.bytes());
                values.put(
                        column.name(),
                        field == null || returned == null
                                ? value
                                : excerpts.apply(matches, number, field, value));
            }
        }
        if (returned == null) {
            source.addAll(number, values);
            var done = new HashSet<String>(); // a hash's field may be indexed under several names
            for (Field field : query.index().schema().fields()) {
                if (excerpts.changes(field) && done.add(field.identifier())) {
                    values.computeIfPresent(
                            field.identifier(),
                            (_, value) -> excerpts.apply(matches, number, field, value));
                }
            }
            if (query.returnsArrays()) {
                values.computeIfPresent("$", (_, whole) -> new Value.Str("[" + whole.text() + "]"));
            }
        }
        return values;
    }

    private Column column(String name) {
        return Column.of(call.keyspace(), query.index().schema(), name, name);
    }
}
