package dev.logkv.server.search;

import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.server.command.Call;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.RequestParser;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Arguments;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.Schema;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.match.Scorer;
import dev.logkv.server.search.query.Query;
import dev.logkv.server.search.query.QueryParser;
import dev.logkv.server.storage.Overlay;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** What {@code FT.SEARCH} and {@code FT.AGGREGATE} share: the index, the query and its options. */
final class QueryRun {
    /** The limit for the offset and for the count of {@code LIMIT}. */
    static final int RESULTS_MAX = 1_000_000;

    private final Call call;
    private final Index index;
    private final Map<String, String> parameters = new HashMap<>();
    private int dialect = 1;
    private long timeoutMillis;
    private boolean isVerbatim;
    private String language;
    private Scorer.Formula formula = Scorer.Formula.BM25;

    QueryRun(Call call) {
        this.call = call;
        index = IndexCommands.readable(call);
        language = index.schema().language();
    }

    Schema schema() {
        return index.schema();
    }

    Map<String, String> parameters() {
        return parameters;
    }

    Scorer.Formula formula() {
        return formula;
    }

    /** Reads an option that both commands have, or fails if it is none of them. */
    void readOption(String option, Arguments arguments) {
        switch (option) {
            case "VERBATIM" -> isVerbatim = true;
            case "LANGUAGE" -> language = Stemmer.language(arguments.next(option));
            case "TIMEOUT" -> timeoutMillis = arguments.count(option, Integer.MAX_VALUE);
            case "DIALECT" -> {
                dialect = arguments.count(option, Integer.MAX_VALUE);
                if (dialect != 1 && dialect != 2) {
                    throw Arguments.unsupported("DIALECT " + dialect);
                }
            }
            case "SCORER" ->
                    formula =
                            switch (arguments.keyword(option)) {
                                case "BM25", "BM25STD" -> Scorer.Formula.BM25;
                                case "TFIDF", "TFIDF.DOCNORM" -> Scorer.Formula.TFIDF;
                                case String other ->
                                        throw Arguments.unsupported(
                                                "the scorer " + Arguments.quote(other));
                            };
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

    /** Evaluates the query, and passes the matches to an action that writes the reply. */
    void run(Consumer<Matches> action) {
        var effort = new Effort(call.reply(), timeoutMillis);
        long length = call.argument(2).length;
        effort.spend(length / 2 + Effort.ofBytes(16 * RequestParser.heapBytes(call.request())));
        Query query = QueryParser.parse(Text.of(call.argument(2)), parameters, dialect);
        IndexCommands.awaitBuild(index, timeoutMillis);
        Overlay overlay = call.keyspace().overlay();
        overlay.begin(); // see Matches
        try {
            action.accept(
                    new Matches(
                            call.database(),
                            index,
                            query,
                            isVerbatim ? null : new Stemmer(language),
                            effort));
        } catch (CacheMiss miss) {
            // Each read depends on earlier ones, so a thread of its own serves best.
            call.reply().noteLongWork();
            throw miss;
        } finally {
            overlay.rollBack();
        }
    }
}
