package dev.logkv.server.search;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.command.Call;
import dev.logkv.server.keyspace.Type;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.Formula;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.query.Query;
import dev.logkv.server.search.query.QueryParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@code FT.SEARCH} and {@code FT.AGGREGATE} share: the index, the query and its options. */
final class QueryRun {
    private final Call call;
    private final Index index;
    private final Map<String, String> parameters = new HashMap<>();
    private final List<Query> filters = new ArrayList<>();
    private int dialect;
    private long timeoutMillis;
    private boolean isVerbatim;
    private String language;
    private Formula formula;
    private List<String> fields = List.of();
    private int slop = Query.Scoped.ANY_SLOP;
    private boolean isOrdered;

    QueryRun(Call call, Searches searches) {
        this.call = call;
        index = IndexCommands.readable(call, 1);
        dialect = searches.defaultDialect();
        formula = searches.defaultFormula();
        timeoutMillis = searches.defaultTimeoutMillis();
        language = index.schema().language();
    }

    Index index() {
        return index;
    }

    /** Returns the language of the query's stems, or null if it has none. */
    @Nullable String language() {
        return isVerbatim ? null : language;
    }

    /** Adds a condition that the matches must meet besides the query. */
    void addFilter(Query filter) {
        filters.add(filter);
    }

    Map<String, String> parameters() {
        return parameters;
    }

    Formula formula() {
        return formula;
    }

    /** Returns whether the dialect returns all matches of a JSON path, as an array. */
    boolean returnsArrays() {
        return dialect >= 3 && index.schema().type() == Type.JSON;
    }

    /** Reads an option that both commands have, or fails if it is none of them. */
    void readOption(String option, Arguments arguments) {
        switch (option) {
            case "VERBATIM" -> isVerbatim = true;
            case "LANGUAGE" -> language = Stemmer.language(arguments.next(option));
            case "TIMEOUT" -> timeoutMillis = arguments.count(option, Integer.MAX_VALUE);
            case "DIALECT" -> {
                dialect = arguments.count(option, Integer.MAX_VALUE);
                if (dialect < 1 || dialect > 4) {
                    throw Arguments.unsupported("DIALECT " + dialect);
                }
            }
            case "INFIELDS" -> fields = arguments.list(option);
            case "INKEYS" -> filters.add(new Query.Keys(arguments.values(option)));
            case "SLOP" -> slop = arguments.count(option, Integer.MAX_VALUE);
            case "INORDER" -> isOrdered = true;
            case "SCORER" -> formula = Formula.named(arguments.keyword(option));
            case "PARAMS" -> {
                List<String> pairs = arguments.values(option);
                if (pairs.size() % 2 != 0) {
                    throw new CommandException("ERR PARAMS needs a value for each name");
                }
                for (int i = 0; i < pairs.size(); i += 2) {
                    parameters.put(pairs.get(i), pairs.get(i + 1));
                }
            }
            default -> throw Arguments.unsupported("the option " + Arguments.quote(option));
        }
    }

    /** Evaluates the query, and passes it and its matches to an action that writes the reply. */
    void run(BiConsumer<Query, Matches> action) {
        read((query, reader) -> action.accept(query, new Matches(reader, query, stemmer(), null)));
    }

    /** Replies with the plan of the query. */
    void explain() {
        read((query, reader) -> call.reply().bulk(Matches.explain(reader, query, stemmer())));
    }

    private @Nullable Stemmer stemmer() {
        return isVerbatim ? null : new Stemmer(language);
    }

    private void read(BiConsumer<Query, IndexReader> action) {
        var effort = new Effort(call.reply(), timeoutMillis);
        // A search that may have to wait for the build must find that out before it leaves the
        // event loop.
        if (index.definition().isBuilt()) {
            effort.spend(
                    call.argument(2).length / 2
                            + Effort.ofBytes(16 * RequestParser.heapBytes(call.request())));
        }
        Query query = filtered(QueryParser.parse(Text.of(call.argument(2)), parameters, dialect));
        IndexCommands.awaitBuild(index, query::uses, timeoutMillis);
        try (var reader = new IndexReader(call.database(), index, effort)) {
            action.accept(query, reader);
        } catch (CacheMiss miss) {
            // Each read depends on earlier ones, so a thread of its own serves best.
            var _ = call.reply().noteLongWork();
            throw miss;
        }
    }

    /** Applies the options that restrict a query. */
    private Query filtered(Query query) {
        if (query instanceof Query.Nearest(Query filter, Query.Target target, int count)) {
            return new Query.Nearest(filtered(filter), target, count);
        }
        var scoped = new Query.Scoped(query, fields, slop, isOrdered);
        return filters.isEmpty()
                ? scoped
                : new Query.And(Stream.concat(Stream.of(scoped), filters.stream()).toList());
    }
}
