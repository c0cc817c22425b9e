package dev.logkv.server.rdb;

import dev.logkv.testkit.fuzz.FuzzOracle;
import dev.logkv.testkit.fuzz.FuzzTarget;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The fuzz target for RDB files and payloads. An input is refused with an {@link RdbException}, or
 * every value in it can be decoded. Checksums come last or are skipped, so mutations reach the
 * parser.
 */
public final class RdbFuzz {
    static final List<String> GOLDEN =
            List.of("redis-6.2", "redis-7.0", "redis-7.2", "redis-8.8", "valkey-9.1");

    public static final FuzzTarget TARGET =
            new FuzzTarget("rdb", RdbFuzz.class, RdbFuzz::fuzzerTestOneInput, seeds());

    private static final int HEADER_BYTES = 9;

    private RdbFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        MemorySegment content = MemorySegment.ofArray(input);
        List<RdbValue> values = new ArrayList<>();
        attempt(input, () -> read(content, key -> values.add(key.value())));
        attempt(input, () -> values.add(Payloads.value(content, _ -> {})));
        attempt(input, () -> Payloads.libraries(content, _ -> {}, _ -> {}));
        values.forEach(value -> decode(input, value));
    }

    static byte[] golden(String name) {
        try (InputStream file = RdbFuzz.class.getResourceAsStream("/golden/rdb/" + name + ".rdb")) {
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void read(MemorySegment content, Consumer<RdbFile.Key> keys) {
        var file = new RdbFile(content, _ -> {});
        for (RdbFile.Part part = file.next(); part != null; part = file.next()) {
            if (part instanceof RdbFile.Key key) {
                keys.accept(key);
            }
        }
        file.checkEnd();
    }

    /** Returns some payloads, and a file for each record of the golden files. */
    private static List<byte[]> seeds() {
        List<byte[]> seeds = new ArrayList<>(List.of(Payloads.ofLibraries(List.of(new byte[3]))));
        seeds.add(DocumentPayloads.of(2, new byte[] {'1'}, "0201 050169 050124"));
        seeds.add(DocumentPayloads.of(3, new byte[] {'[', ']'}, ""));
        seeds.add(DocumentPayloads.of(4, CborFuzz.TARGET.seeds().getFirst(), ""));
        for (String name : GOLDEN) {
            byte[] whole = golden(name);
            var file = new RdbFile(MemorySegment.ofArray(whole), _ -> {});
            for (int from = HEADER_BYTES; file.next() != null; from = (int) file.position()) {
                int length = (int) file.position() - from;
                seeds.add(
                        ByteBuffer.allocate(HEADER_BYTES + length + 1 + Long.BYTES)
                                .put(whole, 0, HEADER_BYTES)
                                .put(whole, from, length)
                                .put((byte) Codes.END)
                                .array());
            }
        }
        return seeds;
    }

    static void attempt(byte[] input, Runnable parser) {
        FuzzOracle.reads(
                input.length,
                () -> {
                    try {
                        parser.run();
                    } catch (RdbException e) {
                        throw new IOException(e);
                    }
                });
    }

    private static void decode(byte[] input, RdbValue value) {
        switch (value) {
            case RdbElements elements ->
                    elements.forEach(element ->
                            FuzzOracle.require(!Double.isNaN(element.score()), "a score is NaN"));
            case RdbStream stream -> {
                requireCount(stream.entries(), stream.counters().length());
                stream.groups()
                        .forEach(group -> requireCount(group.pending(), group.pendingCount()));
            }
            case RdbDocument document -> attempt(input, document::text);
            case RdbValue.Foreign _ -> {}
        }
    }

    private static void requireCount(Supplier<?> cursor, long count) {
        FuzzOracle.require(
                Stream.generate(cursor).takeWhile(Objects::nonNull).count() == count,
                "a count is wrong");
    }
}
