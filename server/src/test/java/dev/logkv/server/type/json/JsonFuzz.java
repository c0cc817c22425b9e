package dev.logkv.server.type.json;

import static dev.logkv.testkit.fuzz.FuzzOracle.require;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.logkv.LogKV;
import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.resp.CommandException;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The fuzz target for paths and JSON values. Each input is parsed as both, and must give a result
 * or an error reply. Gson checks the results.
 */
public final class JsonFuzz {
    private static final LogKV STORE = LogKV.inMemory();

    private static final String DOCUMENT =
            "{\"a\":[1,2.5,{\"a\":\"x\\n\",\"b\":null},[]],\"b\":{\"c\":true,\"a\":{}},\"é\":-1e3}";

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "json",
                    JsonFuzz.class,
                    JsonFuzz::fuzzerTestOneInput,
                    Stream.of(
                                    DOCUMENT,
                                    " { \"a\" : 1, \"\\u0061\": [\"\\ud83d\\ude00\\/\\u0001\"], \"a\": {\"b\":0,\"b\":1} } ",
                                    "$..a[0,-1]['a',\"\\u0062\"]",
                                    "a[-3:9:2].*",
                                    ".b.é..[*]",
                                    "$..[?(@.a == 'x\\n' && (@.b != null || $.a[?@>1] <= -1e3))]")
                            .map(seed -> Text.bytes(Text.utf8(seed)))
                            .toList());

    private JsonFuzz() {}

    /** Jazzer calls this first, so that instrumenting the engine does not count as a hang. */
    public static void fuzzerInitialize() {
        TARGET.seeds().forEach(JsonFuzz::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(byte[] input) {
        attempt(work -> checkValue(input, work));
        attempt(work -> checkPath(input, work));
    }

    private static void attempt(Consumer<Work> check) {
        try {
            check.accept(new Work(new Keyspace(new Overlay(STORE, 64 << 20), 0)));
        } catch (CommandException e) {
            require(e.reply().matches("(?s)(ERR|OOM) .*"), "an error has no code");
        }
    }

    private static void checkValue(byte[] input, Work work) {
        byte[] compact = new JsonInput(input, work).bytes();
        require(
                tree(compact).toString().equals(tree(input).toString()),
                "the compact text has another value or order");
        require(Arrays.equals(new JsonInput(compact, work).bytes(), compact), "it is not compact");
    }

    private static void checkPath(byte[] input, Work work) {
        var text = new JsonText(DOCUMENT.getBytes(StandardCharsets.UTF_8), work);
        Path path = PathParser.parse(input, work);
        var edits = new Edits(text);
        for (Place match : path.outermost(text)) {
            require(
                    DOCUMENT.contains(tree(text.bytes(match)).toString()),
                    "a match is not a value");
            if (!match.isRoot()) {
                edits.remove(match);
            }
        }
        byte[] rest = new byte[(int) edits.length()];
        edits.applyTo(rest, 0);
        require(
                Arrays.equals(tree(rest).toString().getBytes(StandardCharsets.UTF_8), rest),
                "a deletion broke the text");
    }

    private static JsonElement tree(byte[] json) {
        return JsonParser.parseString(new String(json, StandardCharsets.UTF_8));
    }
}
