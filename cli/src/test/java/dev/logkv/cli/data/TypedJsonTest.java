package dev.logkv.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.TypedBucket;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.lang.invoke.MethodHandles;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --json}, and what other commands do to a typed bucket. */
class TypedJsonTest {

    private record Key(String user, LocalDate day) {}

    private record Order(
            BigDecimal price,
            Optional<String> note,
            double ratio,
            byte[] mark,
            Map<Key, Integer> links) {}

    private static final Index<Order, BigDecimal> BY_PRICE =
            Index.of("price", KeyCodec.ofBigDecimal(), Order::price);

    private static final String ADA_KEY = "{\"user\":\"ada\",\"day\":\"2026-01-02\"}";
    private static final String ADA_VALUE =
            "{\"price\":0.00000010,\"note\":\"é\\\"\",\"ratio\":\"NaN\",\"mark\":\"00ff\",\"links\":[["
                    + ADA_KEY
                    + ",1]]}";
    private static final String BOB =
            "{\"key\":{\"user\":\"bob\",\"day\":\"2026-01-03\"},\"value\":{\"price\":2,\"note\":null,"
                    + "\"ratio\":0.5,\"mark\":\"\",\"links\":{}},\"expiry\":\"3000-01-01T00:00:00Z\"}\n";

    @TempDir private Path store;

    private static TypedBucket<Key, Order> orders(LogKV db) {
        return db.bucket(
                "orders",
                KeyCodec.ofRecord(
                        MethodHandles.lookup(),
                        Key.class,
                        Map.of("day", KeyCodec.ofLocalDate().reversed())),
                Codec.ofNamedRecord(MethodHandles.lookup(), Order.class),
                List.of(BY_PRICE));
    }

    @BeforeEach
    void write() {
        try (LogKV db = LogKV.open(store)) {
            Key ada = new Key("ada", LocalDate.of(2026, 1, 2));
            orders(db)
                    .put(
                            ada,
                            new Order(
                                    new BigDecimal("0.00000010"),
                                    Optional.of("é\""),
                                    Double.NaN,
                                    new byte[] {0, -1},
                                    Map.of(ada, 1)));
            orders(db)
                    .put(
                            new Key("bob", LocalDate.of(2026, 1, 3)),
                            new Order(BigDecimal.TWO, Optional.empty(), 0.5, new byte[0], Map.of()),
                            Expiry.at(Instant.parse("3000-01-01T00:00:00Z")));
            db.bucket("counts", KeyCodec.ofString(), Codec.ofLong()).add("[a]", 7);
            db.bucket("bytes");
        }
    }

    @Test
    void scanAndExport_printDecodedRecords() {
        String all = "{\"key\":" + ADA_KEY + ",\"value\":" + ADA_VALUE + "}\n" + BOB;

        assertThat(Cli.run("scan", store, "-b", "orders", "--json").out()).isEqualTo(all);
        assertThat(Cli.run("export", store, "-b", "orders", "--json").out()).isEqualTo(all);
        assertThat(Cli.run("scan", store, "-b", "orders", "--json", "--from", "b").out())
                .isEqualTo(BOB);
        assertThat(
                        Cli.run(
                                        "scan",
                                        store,
                                        "-b",
                                        "orders",
                                        "--json",
                                        "--keys",
                                        "--prefix",
                                        "[\"ada\"]")
                                .out())
                .isEqualTo(ADA_KEY + "\n");
        assertThat(
                        Cli.run("export", store, "-b", "orders", "--json", "--values", "--limit", 1)
                                .out())
                .isEqualTo(ADA_VALUE + "\n");
    }

    @Test
    void get_takesAKeyAsTextArrayOrObject() {
        assertThat(Cli.run("get", store, ADA_KEY, "-b", "orders", "--json").out())
                .isEqualTo(ADA_VALUE + "\n");
        assertThat(
                        Cli.run("get", store, "[\"ada\",\"2026-01-02\"]", "-b", "orders", "--json")
                                .out())
                .isEqualTo(ADA_VALUE + "\n");
        assertThat(Cli.run("get", store, "[a]", "-b", "counts", "--json").out()).isEqualTo("7\n");
        assertThat(Cli.run("get", store, "b", "-b", "counts", "--json").exitCode())
                .isEqualTo(ExitCodes.ABSENT);
    }

    @Test
    void mistakes_areExplained() {
        assertThat(Cli.run("get", store, "ada", "-b", "orders", "--json").err())
                .contains("day:reversed(date) is missing");
        assertThat(Cli.run("get", store, "[\"ada\",5]", "-b", "orders", "--json").err())
                .contains("'5' is not a value");
        assertThat(Cli.run("get", store, "[\"ada\"", "-b", "orders", "--json").err())
                .contains("not JSON");
        assertThat(
                        Cli.run(
                                        "get",
                                        store,
                                        "{\"day\":\"2026-01-02\",\"user\":\"ada\"}",
                                        "-b",
                                        "orders",
                                        "--json")
                                .err())
                .contains("in order");
        assertThat(Cli.run("scan", store, "-b", "bytes", "--json").err()).contains("with codecs");
        assertThat(Cli.run("scan", store, "-b", "orders", "--json", "--hex").err())
                .contains("--hex");

        Cli.run("put", store, "78", "79", "-b", "counts", "--hex");
        assertThat(Cli.run("scan", store, "-b", "counts", "--json").err()).contains("key 78");
    }

    @Test
    void withoutTheOption_outputStaysBytes() {
        assertThat(Cli.run("scan", store, "-b", "counts").out())
                .isEqualTo("[a]\t" + "\\x00".repeat(7) + "\\x07\n");
    }

    @Test
    void delete_isNoticedByTheNextProgram() {
        assertThat(Cli.run("delete", store, "-b", "orders", "--prefix", "ada").exitCode()).isZero();

        try (LogKV db = LogKV.open(store)) {
            assertThat(orders(db).query(BY_PRICE).keys().map(Key::user)).containsExactly("bob");
            assertThat(orders(db).verifyIndexes()).isEmpty();
        }
    }

    @Test
    void exportOfAll_carriesCodecsAndIndexes(@TempDir Path copy) {
        byte[] lines = Cli.run("export", store, "--all").outBytes();

        assertThat(Cli.runWithInput(lines, "apply", copy, "-").exitCode()).isZero();

        assertThat(Cli.run("get", copy, "[a]", "-b", "counts", "--json").out()).isEqualTo("7\n");
        try (LogKV db = LogKV.openReadOnly(copy)) {
            assertThat(orders(db).query(BY_PRICE).count()).isEqualTo(2);
        }
    }
}
