package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.Indexes;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.SchemaParser;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.query.QueryParser;
import dev.logkv.server.storage.Overlay;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The fuzz target for queries and filters. Each input must give a result or an error reply. */
public final class SearchFuzz {
    private static final Map<String, String> PARAMETERS = Map.of("p", "1", "v", "\0\0\0\0");
    private static final Database DATABASE =
            new Keyspace(new Overlay(LogKV.inMemory(), Long.MAX_VALUE), 0).database(0);
    private static final Index INDEX =
            index(
                    "SCHEMA w TEXT t TAG INDEXMISSING INDEXEMPTY n NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "search",
                    SearchFuzz.class,
                    SearchFuzz::fuzzerTestOneInput,
                    Stream.of(
                                    "(-@t:{a\\-b | c* | \"\" | $p} (@n:[(1 inf] | @n<=-$p))=>[KNN $p @v $v EF_RUNTIME 1 AS d]",
                                    "@w|w:(running 'a cat' ~dog*) ismissing(@t) * it's",
                                    "@v:[VECTOR_RANGE 0.5 $v]=>{$YIELD_DISTANCE_AS: d; $EPSILON: 1}",
                                    "(@t == 'tea' && @n < 0.5) || !(@n != $p)")
                            .map(Text::bytes)
                            .toList());

    private SearchFuzz() {}

    /** Jazzer calls this first, so that instrumenting the engine does not count as a hang. */
    public static void fuzzerInitialize() {
        TARGET.seeds().forEach(SearchFuzz::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        String text = Text.of(input);
        var row = new Row();
        row.put("n", new Value.Num(1));
        row.put("t", new Value.Str("a"));
        attempt(() -> Expression.parse(text, PARAMETERS, _ -> {}).test(row));
        attempt(() -> evaluate(text, 1));
        attempt(() -> evaluate(text, 2));
    }

    private static Matches evaluate(String text, int dialect) {
        return new Matches(
                DATABASE,
                INDEX,
                QueryParser.parse(text, PARAMETERS, dialect),
                new Stemmer("english"),
                new Effort(new ReplyBuffer(1 << 10), 0));
    }

    private static Index index(String definition) {
        List<String> words = List.of(definition.split(" "));
        return new Index(
                new Indexes.Definition("i", 1, true, words),
                SchemaParser.parse(DATABASE.keyspace(), words));
    }

    private static void attempt(Supplier<Object> check) {
        try {
            var _ = check.get();
        } catch (CommandException e) {
            assertThat(e.reply()).startsWith("ERR ");
        }
    }
}
