package dev.logkv.server.search;

import dev.logkv.server.command.Call;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.search.aggregate.Pipeline;
import dev.logkv.server.search.aggregate.Row;
import dev.logkv.server.search.aggregate.Steps;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.value.Source;
import java.util.List;

/** One run of {@code FT.AGGREGATE}. */
final class AggregateCommand {
    /** Redis's default for the rows of a cursor's page. */
    private static final int PAGE_ROWS = 1000;

    private final Call call;
    private final Searches searches;
    private final QueryRun query;
    private final Steps steps;
    private boolean hasScores;
    private boolean wantsCount;
    private boolean hasCursor;
    private int pageRows;
    private int idleMillisMax;

    AggregateCommand(Call call, Searches searches) {
        this.call = call;
        this.searches = searches;
        query = new QueryRun(call, searches);
        steps = new Steps(call.keyspace(), query.index().schema());
        for (var arguments = new Arguments(IndexCommands.words(call, 3)); arguments.hasNext(); ) {
            String option = arguments.keyword("FT.AGGREGATE");
            switch (option) {
                case "ADDSCORES" -> hasScores = true;
                case "WITHCOUNT" -> wantsCount = true;
                case "WITHCURSOR" -> hasCursor = true;
                case String _ when hasCursor && option.equals("COUNT") ->
                        pageRows = arguments.count(option, Integer.MAX_VALUE);
                case String _ when hasCursor && option.equals("MAXIDLE") ->
                        idleMillisMax = arguments.count(option, Integer.MAX_VALUE);
                default -> {
                    if (!steps.read(option, arguments)) {
                        query.readOption(option, arguments);
                    }
                }
            }
        }
    }

    void run() {
        if (query.returnsArrays()) {
            throw Arguments.unsupported("an aggregation of JSON documents in a DIALECT above 2");
        }
        query.run((parsed, matches) -> {
            var pipeline =
                    new Pipeline(
                            matches,
                            steps.toList(),
                            query.parameters(),
                            hasScores ? matches.scorer(query.formula()) : null,
                            wantsCount);
            List<Row> rows = pipeline.run();
            if (!hasCursor) {
                pipeline.output().write(call.reply(), pipeline.total(), rows, new Source(matches));
                return;
            }
            // The parsed query and columns take some times the size of the request.
            long bytes =
                    rows.stream().mapToLong(Row::bytes).sum()
                            + 4 * RequestParser.heapBytes(call.request());
            var cursor =
                    new Cursors.Cursor(
                            query.index().definition().id(),
                            parsed,
                            query.language(),
                            pipeline.output(),
                            pipeline.total(),
                            rows,
                            bytes,
                            pageRows == 0 ? PAGE_ROWS : Math.min(pageRows, Steps.RESULTS_MAX),
                            idleMillisMax == 0
                                    ? Cursors.IDLE_MILLIS_MAX
                                    : Math.min(idleMillisMax, Cursors.IDLE_MILLIS_MAX));
            new CursorCommands(searches.cursors()).open(call, cursor, new Source(matches));
        });
    }
}
