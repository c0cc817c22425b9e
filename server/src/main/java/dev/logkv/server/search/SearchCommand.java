package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.match.Scorer;
import dev.logkv.server.search.match.Top;
import dev.logkv.server.storage.Budget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One run of {@code FT.SEARCH}. */
final class SearchCommand {
    /** A match, with the value by which it is sorted. */
    private record Hit(long number, double score, @Nullable Value key) {}

    private final Call call;
    private final QueryRun query;
    private boolean hasContent = true;
    private boolean hasScores;

    /** The columns of {@code RETURN}, or null for the whole document. */
    private @Nullable List<Column> returned;

    private @Nullable Column sortBy;
    private boolean isDescending;
    private int offset;
    private int count = 10;

    SearchCommand(Call call) {
        this.call = call;
        query = new QueryRun(call);
        for (var arguments = new Arguments(IndexCommands.words(call, 3)); arguments.hasNext(); ) {
            String option = arguments.keyword("FT.SEARCH");
            switch (option) {
                case "NOCONTENT" -> hasContent = false;
                case "WITHSCORES" -> hasScores = true;
                case "WITHCOUNT" -> {} // the total is always exact
                case "RETURN" -> {
                    returned = Column.list(call.keyspace(), query.schema(), arguments.list(option));
                    hasContent &= !returned.isEmpty();
                }
                case "SORTBY" -> {
                    sortBy = column(Column.withoutAt(arguments.next(option)));
                    isDescending = !arguments.accept("ASC") && arguments.accept("DESC");
                }
                case "LIMIT" -> {
                    offset = arguments.count(option, QueryRun.RESULTS_MAX);
                    count = arguments.count(option, QueryRun.RESULTS_MAX);
                }
                default -> query.readOption(option, arguments);
            }
        }
    }

    void run() {
        query.run(matches -> {
            if (sortBy != null
                    && sortBy.field() == null
                    && !matches.distanceNames().contains(sortBy.source())) {
                throw new CommandException(
                        "ERR Property "
                                + Arguments.quote(sortBy.source())
                                + " not loaded nor in schema");
            }
            List<Hit> first = count == 0 ? List.of() : rank(matches);
            List<Hit> page = first.subList(Math.min(offset, first.size()), first.size());
            int parts = 1 + (hasScores ? 1 : 0) + (hasContent ? 1 : 0);
            Budget budget = matches.reader().budget();
            Result.writeAll(
                    call.reply(),
                    matches.documents().size(),
                    page,
                    parts,
                    hit -> {
                        long reserved = budget.reservedBytes();
                        var source = new Source(call.database(), matches, hit.number());
                        new Result(
                                        Text.of(source.key()),
                                        hasScores ? hit.score() : Double.NaN,
                                        hasContent ? content(matches, source) : null)
                                .writeTo(call.reply());
                        budget.unreserve(budget.reservedBytes() - reserved);
                    });
        });
    }

    /** Returns the first matches: by {@code SORTBY}, or else by distance, or else by score. */
    private List<Hit> rank(Matches matches) {
        Column column =
                sortBy != null
                        ? sortBy
                        : matches.isByDistance()
                                ? column(matches.distanceNames().iterator().next())
                                : null;
        Scorer scorer =
                matches.hasWords() && (hasScores || column == null)
                        ? matches.scorer(query.formula())
                        : null;
        Comparator<Hit> byNumber = Comparator.comparingLong(Hit::number);
        Comparator<Hit> byKey =
                column == null
                        ? (first, second) -> Double.compare(second.score(), first.score())
                        : (first, second) -> Value.compare(first.key(), second.key(), isDescending);
        IndexReader index = matches.reader();
        var top =
                new Top<>(
                        (long) offset + count,
                        byKey.thenComparing(isDescending ? byNumber.reversed() : byNumber),
                        index.budget(),
                        hit -> hit.key() instanceof Value.Str text ? text.bytes() : 0);
        matches.documents()
                .forEachBlock(block -> {
                    index.effort().spend(block.length);
                    double[] scores =
                            scorer == null ? new double[block.length] : scorer.scores(block);
                    for (int i = 0; i < block.length; i++) {
                        top.offer(
                                new Hit(
                                        block[i],
                                        scores[i],
                                        column == null
                                                ? null
                                                : sortKey(matches, block[i], column)));
                    }
                });
        return top.drain();
    }

    private @Nullable Value sortKey(Matches matches, long number, Column column) {
        Budget budget = matches.reader().budget();
        long reserved = budget.reservedBytes();
        Value key = new Source(call.database(), matches, number).typed(column);
        budget.unreserve(budget.reservedBytes() - reserved);
        return column.sortKey(key);
    }

    private Map<String, Value> content(Matches matches, Source source) {
        var columns = new ArrayList<Column>();
        if (returned == null) {
            matches.distanceNames().forEach(name -> columns.add(column(name)));
            Optional.ofNullable(sortBy).ifPresent(columns::add);
        }
        var values = new LinkedHashMap<String, Value>();
        for (Column column : returned == null ? columns : returned) {
            Value value = source.stored(column);
            if (value != null && values.putIfAbsent(column.name(), value) == null) {
                matches.reader().budget().reserve(value.bytes());
            }
        }
        if (returned == null) {
            source.addAll(values);
        }
        return values;
    }

    private Column column(String name) {
        return Column.of(call.keyspace(), query.schema(), name, name);
    }
}
