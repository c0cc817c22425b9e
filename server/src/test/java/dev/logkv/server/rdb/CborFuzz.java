package dev.logkv.server.rdb;

import dev.logkv.server.resp.Text;
import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.util.stream.Stream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The fuzz target for the CBOR of JSON documents. An input is refused, or gives one JSON value. */
public final class CborFuzz {
    public static final FuzzTarget TARGET =
            new FuzzTarget(
                    "cbor",
                    CborFuzz.class,
                    CborFuzz::fuzzerTestOneInput,
                    Stream.of(
                                    "a2 6161 83f4f5f6 6162 a1 60 65225c0ac3a9",
                                    "86 17 190100 3b7fffffffffffffff f94200 fa3dcccccd fb3fb999999999999a",
                                    "83 d840 4200ff d84d 42feff d847 48feffffffffffffff",
                                    "83 d854 44662e0100 da00010000 42cd3d d855 44cdcccc3d")
                            .map(DocumentPayloads::hex)
                            .toList());

    private static final JsonFactory JSON = new JsonFactory();

    private CborFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        var cbor = new RdbInput(MemorySegment.ofArray(input), _ -> {});
        RdbFuzz.attempt(input, () -> requireOneValue(CborDecoder.toJson(cbor)));
    }

    /** Reads each byte as a character, because the decoder leaves UTF-8 unchecked. */
    private static void requireOneValue(byte[] text) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), Text.of(text))) {
            FuzzOracle.require(parser.nextToken() != null, "the text is empty");
            FuzzOracle.require(parser.skipChildren().nextToken() == null, "a second value follows");
        }
    }
}
