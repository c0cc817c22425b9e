package dev.logkv.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an import says that it has understood, also in a dry run. */
@Tag("text")
class ImportSummaryTest extends TypedBucketCommands {
    record Key(String symbol, Instant time, long id) {}

    record Trade(Key key, BigDecimal price, String venue, Key previous) {}

    record Note(String text) {}

    private static final String IMPORT_TRADES = "import - --key symbol,timestamp_ms,trade_id";
    private static final String TRADES =
            "timestamp_ms,symbol,trade_id,price,venue~1767225601000,tea,7,9.70,~";

    @Test
    void summary_namesTheKeyPartsTheUnfilledComponentsAndTheNulls() {
        create(KeyCodec.ofRecord(LOOKUP, Key.class), named(Trade.class));

        assertThat(ok(IMPORT_TRADES, TRADES).err().replace("logkv: ", "").lines())
                .containsExactly(
                        "the key is the columns 'symbol' as symbol, 'timestamp_ms' as time, 'trade_id' as id",
                        "column 'timestamp_ms' has milliseconds since 1970 (1767225601000 is 2026-01-01T00:00:01Z)",
                        "these components get the record's key: 'key'",
                        "no column fills these components: 'previous'",
                        "standard input: empty cells became null in these text columns: 'venue'; --empty-text stores empty text instead",
                        "a key had no record, so one was created without the components that the input omits: 'previous'");

        var key = new Key("tea", Instant.ofEpochMilli(1767225601000L), 7);
        try (LogKV db = LogKV.open(store)) {
            assertThat(
                            db.bucket("b", KeyCodec.ofRecord(LOOKUP, Key.class), named(Trade.class))
                                    .get(key))
                    .isEqualTo(new Trade(key, new BigDecimal("9.70"), null, null));
        }
    }

    @Test
    void advisedColumnsToIgnore_canBePasted() {
        create(KeyCodec.ofLong(), named(Note.class));
        String others =
                IntStream.range(0, 60)
                        .mapToObj(i -> "surplus_column_" + i)
                        .collect(Collectors.joining(","));
        String file = "id,text,'net,gross'," + others + "~1,a" + ",x".repeat(61) + "~";

        String advice =
                refused("import - --key id", file)
                        .replaceFirst("(?s).*--ignore-columns '(.*?)'.*", "$1");
        ok("import - --key id --ignore-columns " + advice, file);

        assertThat(out("get 1 --json")).isEqualTo("{'text':'a'}~");
    }

    @Test
    void dryRun_besideAWriter_showsTheFirstRecordsAndChecksAll() {
        create(KeyCodec.ofLong(), named(Note.class));
        String file =
                IntStream.range(0, 1_500)
                        .mapToObj(i -> i + ",a~")
                        .collect(Collectors.joining("", "id,text~", ""));

        try (LogKV db = LogKV.open(store)) {
            Cli.Result result =
                    ok("import - --key id --dry-run --on-duplicate replace", file + "0,~");

            assertThat(result.out())
                    .hasLineCount(6)
                    .startsWith("{\"key\":0,\"value\":{\"text\":\"a\"}}\n")
                    .contains("1,501 records", "has written nothing");
            assertThat(result.err())
                    .contains(
                            "dry run: the key is the column 'id'",
                            "became null",
                            "1 records replaced");
            assertThat(refused("import - --key id --dry-run", file + "0,b~"))
                    .contains("different record has the key '0'");
            assertThat(refused("import - --key id --dry-run", file + "x,a~"))
                    .contains("line 1502", "nothing was imported");
            assertThat(refused("import - --key id --dry-run --on-duplicate refuse", file + "0,a~"))
                    .contains("already exists");
            assertThat(refused("import - --key id --dry-run --bulk --short-rows", file + "0~"))
                    .contains("omit --bulk");
            assertThat(db.bucket("b").first()).isNull();
        }
    }

    @Test
    void dryRun_createsNeitherAStoreNorABucket() {
        Path absent = store.resolve("absent");

        Cli.Result result =
                Cli.runWithInput(
                        "key,value\na,1\n".getBytes(UTF_8), "import", absent, "-", "--dry-run");

        assertThat(result.out()).startsWith("a\t1\n1 records");
        assertThat(absent).doesNotExist();

        Cli.run("put", store, "k", "v");
        ok("import - --dry-run", "key,value~a,1~");
        assertThat(refused("scan", "")).contains("there is no bucket 'b'");
    }
}
