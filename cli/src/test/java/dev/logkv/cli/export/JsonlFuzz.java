package dev.logkv.cli.export;

import static dev.logkv.build.Utf8.bytes;
import static dev.logkv.testkit.fuzz.FuzzOracle.require;

import dev.logkv.Entry;
import dev.logkv.cli.plan.Readers;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** Fuzzes the JSON-lines reader: accepted records must survive a round trip. */
public final class JsonlFuzz {

    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "jsonl",
                    JsonlFuzz.class,
                    JsonlFuzz::fuzzerTestOneInput,
                    List.of(
                            bytes(
                                    "{\"key\":\"btc\",\"value\":\"4411\\u20ac\\n\"}\n\n{\"key_hex\":"),
                            bytes("{\"key_hex\":\"00ff\",\"value_hex\":\"\"}\r\n{\"key\":1e9}"),
                            bytes(
                                    "{\"symbol\":\"x\",\"id\":7,\"deep\":[{\"a\":[]}],\"n\":null}\n")));

    private JsonlFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        for (List<String> key : List.of(List.<String>of(), List.of("symbol", "id"))) {
            FuzzOracle.reads(input.length, () -> check(input, key));
        }
    }

    private static void check(byte[] input, List<String> key) throws IOException {
        List<Entry> read = read(input, key);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (var writer = new JsonLineWriter(out)) {
            for (Entry entry : read) {
                writer.pair(entry.key(), entry.value(), null, false);
            }
        }
        require(read(out.toByteArray(), List.of()).equals(read), "other records");
    }

    private static List<Entry> read(byte[] input, List<String> key) throws IOException {
        try {
            return Readers.valid(Readers.jsonl(input, key)::next);
        } catch (BadRecordException e) {
            throw new AssertionError("JSON for a plain bucket always has a plan", e);
        }
    }
}
