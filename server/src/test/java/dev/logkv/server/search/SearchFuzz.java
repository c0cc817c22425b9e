package dev.logkv.server.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.keyspace.Database;
import dev.logkv.server.keyspace.IndexDefinition;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.ReplyBuffer;
import dev.logkv.server.resp.Text;
import dev.logkv.server.search.aggregate.ExpressionParser;
import dev.logkv.server.search.aggregate.Row;
import dev.logkv.server.search.index.Index;
import dev.logkv.server.search.index.SchemaParser;
import dev.logkv.server.search.index.Stemmer;
import dev.logkv.server.search.match.Effort;
import dev.logkv.server.search.match.IndexReader;
import dev.logkv.server.search.match.Matches;
import dev.logkv.server.search.query.QueryParser;
import dev.logkv.server.search.value.Source;
import dev.logkv.server.search.value.Value;
import dev.logkv.server.storage.Overlay;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fuzz target for queries and expressions. Each input must give a result or an error reply. */
public final class SearchFuzz {
    private static final Map<String, String> PARAMETERS = Map.of("p", "1", "v", "\0\0\0\0");
    private static final Map<String, Value> ROW =
            Map.of("n", new Value.Num(1), "t", new Value.Str("a, b"));
    private static final Database DATABASE =
            new Keyspace(new Overlay(LogKV.inMemory(), Long.MAX_VALUE), 0).database(0);
    private static final Index INDEX =
            index(
                    "SCHEMA w TEXT t TAG INDEXMISSING INDEXEMPTY n NUMERIC g GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "search",
                    SearchFuzz.class,
                    SearchFuzz::fuzzerTestOneInput,
                    Stream.of(
                                    "(-@t:{a\\-b | c* | \"\" | $p} (@n:[(1 inf] | @n<=-$p))=>[KNN $p @v $v EF_RUNTIME 1 AS d]",
                                    "@w|w:(running 'a cat' ~dog*) ismissing(@t) * it's",
                                    "@v:[VECTOR_RANGE 0.5 $v]=>{$YIELD_DISTANCE_AS: d; $EPSILON: 1}",
                                    "%%tea%% *a* @t:{*$p*}=>{$weight: 2} @g:[1 2 $p km]",
                                    "format('%s', substr(upper(@t), -1, 2^-@n)) > to_str(split(@t, ',', ' '))",
                                    "case(exists(@x), geodistance('1,2', 3, 4), parsetime(timefmt(day(1e9) % 7), '%FT%T'))",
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
        attempt(() ->
                ExpressionParser.parse(text, PARAMETERS, name -> (_, _) -> ROW.get(name))
                        .of(new Row(0, new Value[0]), new Source(evaluate("*", 2))));
        attempt(() -> evaluate(text, 1));
        attempt(() -> evaluate(text, 2));
    }

    private static Matches evaluate(String text, int dialect) {
        try (var reader =
                new IndexReader(DATABASE, INDEX, new Effort(new ReplyBuffer(1 << 10), 0))) {
            return new Matches(
                    reader,
                    QueryParser.parse(text, PARAMETERS, dialect),
                    new Stemmer("english"),
                    null);
        }
    }

    private static Index index(String definition) {
        List<String> words = List.of(definition.split(" "));
        return new Index(
                IndexDefinition.of("i", 1, words).withBuiltFields(IndexDefinition.ALL),
                SchemaParser.parse(DATABASE.keyspace(), words));
    }

    private static void attempt(Supplier<@Nullable Object> check) {
        try {
            var _ = check.get();
        } catch (CommandException e) {
            assertThat(e.reply()).startsWith("ERR ");
        }
    }
}
