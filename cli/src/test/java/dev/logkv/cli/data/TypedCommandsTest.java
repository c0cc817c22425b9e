package dev.logkv.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every command treats a typed bucket by its types. */
@Tag("slow")
@Tag("portable")
class TypedCommandsTest {

    private record Order(String item, int count, DayOfWeek day, Set<Double> sizes) {}

    private record Narrow(int count) {}

    private record Wide(long count) {}

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final String TEA =
            "{\"item\":\"tea\",\"count\":1,\"day\":\"MONDAY\",\"sizes\":[]}";

    @TempDir private Path store;

    @BeforeEach
    void write() {
        try (LogKV db = LogKV.open(store)) {
            var orders =
                    db.bucket(
                            "orders", KeyCodec.ofLong(), Codec.ofNamedRecord(LOOKUP, Order.class));
            for (long id = 1; id <= 100; id++) {
                orders.put(id, new Order("tea", 1, DayOfWeek.MONDAY, Set.of()));
            }
            db.bucket("positional", KeyCodec.ofLong(), Codec.ofRecord(LOOKUP, Order.class));
            db.bucket("counts", KeyCodec.ofString(), Codec.ofLong());
            db.bucket("ints", KeyCodec.ofInt(), KeyCodec.ofInt());
            db.bucket("texts", KeyCodec.ofString(), Codec.ofString());
            db.bucket("blobs", KeyCodec.ofBytes(), Codec.ofBytes());
            db.bucket(
                    "custom",
                    KeyCodec.ofString(),
                    Codec.<String>of(
                            text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8)));
            db.bucket(
                    "pairs",
                    KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofInt().reversed()),
                    Codec.ofString());
        }
    }

    @Test
    void keysAndBounds_meanTheSameInEveryCommand() {
        assertThat(ok("orders", "scan", "--from", 98)).hasLineCount(3);
        assertThat(ok("orders", "export", "--from", 98)).hasLineCount(4);
        ok("orders", "compact", "--from", 98);
        assertThat(refused("orders", "compact", "--from", "x")).contains("long", "--hex");

        ok("orders", "delete", "--from", 98);
        ok("orders", "delete", 1, 2);
        ok("orders", "delete", "--json", "--to", 96);

        assertThat(ok("orders", "scan", "--json", "--keys")).isEqualTo("96\n97\n");
        assertThat(run("orders", "get", 96).outBytes()).startsWith(0xff, 1);
    }

    @Test
    void printedKeys_areAcceptedBack() {
        // The bytes of the last three are "1234", "abcd" and "a\bc".
        for (int key : List.of(5, 0xb1323334, 0xe1626364, 0xe15c6263)) {
            ok("ints", "put", "--", key, key);
        }
        ok("pairs", "put", "[\"a\\\\x\",1]", "v");

        for (String bucket : List.of("ints", "pairs")) {
            List<String> plain = ok(bucket, "scan", "--keys").lines().toList();
            List<String> json = ok(bucket, "scan", "--keys", "--json").lines().toList();
            for (int i = 0; i < plain.size(); i++) {
                assertThat(ok(bucket, "get", "--json", "--", json.get(i)))
                        .isEqualTo(bucket.equals("ints") ? json.get(i) + "\n" : "\"v\"\n");
                assertThat(ok(bucket, "get", plain.get(i)))
                        .isEqualTo(ok(bucket, "get", "--", json.get(i)));
            }
        }
    }

    @Test
    void bounds_ofCompositeKeys_areComponents() {
        ok("pairs", "put", "[\"ada\",1]", "v");
        ok("pairs", "put", "[\"adam\",1]", "v");

        assertThat(refused("pairs", "delete", "--from", "")).contains("--all");
        assertThat(refused("pairs", "delete", "--from", "[]")).contains("--all");
        assertThat(refused("pairs", "scan", "--from", "[\"ada\",1]", "--to", "[\"ada\",5]"))
                .contains("reversed");
        ok("pairs", "delete", "--prefix", "ada");

        assertThat(ok("pairs", "scan", "--json", "--keys")).isEqualTo("[\"adam\",1]\n");
    }

    @Test
    void bounds_withAnOffset_compareByInstant() {
        try (LogKV db = LogKV.open(store)) {
            db.bucket(
                            "times",
                            KeyCodec.ofTuple(
                                    KeyCodec.ofOffsetDateTime(), KeyCodec.ofInt().nullable()),
                            Codec.ofString())
                    .put(List.of(OffsetDateTime.parse("2026-01-01T12:00Z"), 1), "v");
        }
        String same = "2026-01-01T14:00+02:00";
        ok("times", "put", "[\"2026-01-01T12:00Z\",null]", "v");

        assertThat(ok("times", "scan", "--json", "--from", same)).hasLineCount(2).contains("null]");
        assertThat(ok("times", "scan", "--prefix", same)).hasLineCount(2);
        assertThat(ok("times", "scan", "--to", same)).isEmpty();
        assertThat(refused("times", "delete", "--from", "[\"" + same + "\",1]"))
                .contains("end the bound");
    }

    @Test
    void put_valueThatDoesNotFit_namesTheComponent() {
        for (String[] mistake :
                new String[][] {
                    {"{\"count\":\"1\"}", "count: expected int without quotes"},
                    {"{\"item\":1}", "item: expected string in quotes"},
                    {"{\"item\":[]}", "item: expected string"},
                    {"{\"count\":2147483648}", "count: '2147483648'"},
                    {"{\"count\":1.5}", "count: '1.5'"},
                    {"{\"count\":null}", "count: must not be null"},
                    {"{\"count\":1,\"count\":1}", "count"},
                    {"{\"size\":1}", "no component 'size'"},
                    {"{\"day\":\"MAY\"}", "day: 'MAY' is not one of"},
                    {"{\"sizes\":[1e999]}", "sizes: '1E+999'"},
                    {"{\"sizes\":[1,1.0]}", "sizes: an element is repeated"},
                    {"{} {}", "not one JSON value"},
                    {"{\"sizes\":[1", "the end is missing"},
                    {"tea", "expected a JSON object"}
                }) {
            assertThat(refused("orders", "put", 1, mistake[0])).contains(mistake[1], "--hex");
        }
        assertThat(ok("orders", "get", 1, "--json")).isEqualTo(TEA + "\n");
    }

    @Test
    void put_omittedComponentsOfANewRecord_areNotStored() {
        ok("orders", "put", 200, "{\"count\":2}");
        ok("positional", "put", 1, "{\"count\":2,\"item\":null}");

        assertThat(ok("orders", "get", 200, "--json")).isEqualTo("{\"count\":2}\n");
        assertThat(ok("positional", "get", 1, "--json")).isEqualTo("{\"item\":null,\"count\":2}\n");
        assertThat(refused("positional", "put", 2, "{\"count\":2}")).contains("item is missing");
    }

    @Test
    void put_fromStandardInput_takesWhatGetPrints() {
        ok("texts", "put", "a", "\"q\"");
        for (String form : List.of("--raw", "--json")) {
            assertThat(
                            pipe(
                                            run("orders", "get", 1, form).outBytes(),
                                            "orders",
                                            "put",
                                            200,
                                            "-")
                                    .err())
                    .isEmpty();
            assertThat(ok("orders", "get", 200, "--json")).isEqualTo(TEA + "\n");
        }
        pipe(run("texts", "get", "a", "--json").outBytes(), "texts", "put", "b", "-", "--json");

        assertThat(ok("texts", "get", "b")).isEqualTo("\"q\"\n");
        assertThat(pipe(new byte[] {-1}, "texts", "put", "c", "-").err()).contains("UTF-8");
        assertThat(pipe("1234.567".getBytes(UTF_8), "counts", "put", "c", "-").err())
                .contains("counter");
    }

    @Test
    void bytesAndCustomCodecs_areNotGuessed() {
        ok("blobs", "put", "user", "cafe");
        ok("blobs", "put", "--json", "cafe", "00");
        ok("custom", "put", "--hex", "6b", "76");

        assertThat(ok("blobs", "scan", "--hex")).isEqualTo("75736572\t63616665\ncafe\t00\n");
        assertThat(refused("blobs", "delete", "--from", "cafe")).contains("--json", "--hex");
        assertThat(refused("custom", "put", "k", "w")).contains("--hex");
        assertThat(ok("custom", "get", "k")).isEqualTo("v\n");
    }

    @Test
    void cas_comparesByValue() {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("widened", KeyCodec.ofLong(), Codec.ofNamedRecord(LOOKUP, Narrow.class))
                    .put(1L, new Narrow(5));
        }
        try (LogKV db = LogKV.open(store)) {
            db.bucket("widened", KeyCodec.ofLong(), Codec.ofNamedRecord(LOOKUP, Wide.class));
        }

        assertThat(run("widened", "cas", 1, "{}", "--expect", "{\"count\":4}").exitCode())
                .isEqualTo(ExitCodes.ABSENT);
        ok("widened", "cas", 1, "{\"count\":6}", "--expect", "{ \"count\": 5 }");

        assertThat(ok("widened", "get", 1, "--json")).isEqualTo("{\"count\":6}\n");
    }

    @Test
    void incr_addsByTheType() {
        for (String bucket : List.of("counts", "ints", "texts")) {
            ok(bucket, "incr", 1, 40);
            assertThat(ok(bucket, "incr", 1, 2)).isEqualTo("42\n");
            assertThat(ok(bucket, "get", 1, "--json")).matches("\"?42\"?\n");
        }
        assertThat(ok("counts", "incr", 1, "--binary")).isEqualTo("43\n");
        assertThat(refused("ints", "incr", 1, Integer.MAX_VALUE)).contains("int");
        assertThat(refused("orders", "incr", 500)).contains("not counters");
    }

    @Test
    void shellScript_usesTheTypes() {
        String script =
                "put 7 8 -b ints\nput 9 8 -b ints\ndelete 9 -b ints\nput x 8 -b ints\nscan -b ints --json\n"
                        + "get 7 -b ints\ndrop ints\nput a b --bucket ints\nput 7 8 -b ints\nscan -b ints\n";

        Cli.Result result = Cli.runWithInput(script.getBytes(UTF_8), "shell", store);

        assertThat(result.latin1())
                .isEqualTo("{\"key\":7,\"value\":8}\n\u0080\0\0\b\n7\t8\na\tb\n");
        assertThat(result.err()).contains("'x' does not fit");
    }

    @Test
    void write_usesTheTypes() {
        String lines =
                """
                {"op":"deleteRange","bucket":"orders","from":"2","to":100}
                {"op":"delete","bucket":"orders","keyHex":"8000000000000064"}
                {"op":"put","bucket":"orders","key":1,"value":{"item":"é"}}
                {"commit":1}
                {"op":"put","bucket":"orders","key":"2","value":"tea"}
                """;

        Cli.Result result = Cli.runWithInput(lines.getBytes(UTF_8), "write", store, "-");

        assertThat(result.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(result.err()).contains("line 5", "valueHex");
        assertThat(ok("orders", "scan", "--json"))
                .isEqualTo("{\"key\":1,\"value\":" + TEA.replace("tea", "é") + "}\n");
    }

    @Test
    void changes_ofNumbersWhoseBytesAreDigits_areWrittenBackAsTheSame() {
        ok("ints", "put", "--hex", hex("1234"), hex("5678"));
        String before = ok("ints", "scan", "--json");
        String lines =
                Cli.run("changes", store, "--from", "1")
                        .out()
                        .lines()
                        .filter(line -> line.contains("\"put\",\"bucket\":\"ints\""))
                        .findFirst()
                        .orElseThrow();
        ok("ints", "delete", "--hex", hex("1234"));

        Cli.runWithInput(lines.getBytes(UTF_8), "write", store, "-");

        assertThat(ok("ints", "scan", "--json")).isEqualTo(before);
    }

    @Test
    void import_ofRawBytesOfAnotherType_warns() {
        byte[] csv = "key_hex,value_hex\n61,62\n".getBytes(UTF_8);

        Cli.Result result =
                Cli.runWithInput(csv, "import", store, "-", "--format", "csv", "-b", "ints");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("do not fit the codecs");
    }

    @Test
    void import_ofSpreadsheetCells_takesCapitalsAndEmptyCells() {
        record Row(String id, boolean vip, DayOfWeek day) {}
        try (LogKV db = LogKV.open(store)) {
            db.bucket("rows", KeyCodec.ofString(), Codec.ofNamedRecord(LOOKUP, Row.class));
        }

        Cli.runWithInput(
                "id,vip,day\na,TRUE,\n".getBytes(UTF_8),
                "import",
                store,
                "-",
                "--format",
                "csv",
                "--key",
                "id",
                "-b",
                "rows");

        assertThat(ok("rows", "get", "a", "--json"))
                .isEqualTo("{\"id\":\"a\",\"vip\":true,\"day\":null}\n");
    }

    @Test
    void rawExports_importBackByteForByte(@TempDir Path copy) {
        ok("counts", "put", "a", 7);
        ok("ints", "put", "--hex", hex("1234"), hex("abcd"));
        ok("blobs", "put", "--hex", hex("cafe"), hex("00"));
        ok("custom", "put", "--hex", hex("k"), hex("{\"id\":1}"));
        for (String bucket : List.of("orders", "counts", "ints", "blobs", "custom")) {
            String before = ok(bucket, "scan", "--hex");
            for (String format : List.of("csv", "jsonl")) {
                byte[] file = run(bucket, "export", "--format", format).outBytes();
                ok(bucket, "delete", "--all");

                assertThat(pipe(file, bucket, "import", "-").err()).isEmpty();
                assertThat(ok(bucket, "scan", "--hex")).as(bucket + format).isEqualTo(before);
            }
        }
        byte[] feed = Cli.run("changes", store).outBytes();
        for (String command : List.of("apply", "write")) {
            assertThat(Cli.runWithInput(feed, command, copy, "-").exitCode()).isZero();
            assertThat(Cli.run("scan", copy, "-b", "ints").out()).isEqualTo(ok("ints", "scan"));
        }
    }

    @Test
    void jsonExport_importsBackWithExpiry_butNotWithoutCodecs() {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("counts", KeyCodec.ofString(), Codec.ofLong())
                    .put("a", 1L, Expiry.at(Instant.parse("3000-01-01T00:00:00Z")));
        }
        ok("blobs", "put", "--hex", "00", "ff");
        byte[] counts = run("counts", "export", "--json").outBytes();
        byte[] blobs = run("blobs", "export", "--json").outBytes();
        ok("counts", "delete", "--all");

        assertThat(pipe(counts, "counts", "import", "-").err()).isEmpty();
        assertThat(run("counts", "export", "--json").outBytes()).isEqualTo(counts);
        assertThat(pipe(counts, "plain", "import", "-").err()).contains("no recorded codecs");
        assertThat(pipe(counts, "plain", "import", "-", "--json").exitCode())
                .isEqualTo(ExitCodes.UNUSABLE);
        assertThat(pipe(run("orders", "export", "--json").outBytes(), "plain", "import", "-").err())
                .contains("opened with its codecs");
        assertThat(pipe(blobs, "blobs", "import", "-").err()).contains("--json", "--raw");
        pipe(blobs, "blobs", "import", "-", "--json");
        pipe(blobs, "blobs", "import", "-", "--raw");
        assertThat(ok("blobs", "scan", "--hex")).isEqualTo("00\tff\n3030\t6666\n");
    }

    @Test
    void import_ofTables_usesTheTypes() {
        pipe("count,item\n7,tea\n".getBytes(UTF_8), "positional", "import", "-", "--key", "count");
        pipe("a,b\nx/y,2\n".getBytes(UTF_8), "pairs", "import", "-", "--key", "a,b");
        byte[] pairs = "key,value\n1,1234\n2,1.50\n".getBytes(UTF_8);

        assertThat(pipe(pairs, "ints", "import", "-").err()).contains("line 3", "--raw");
        assertThat(pipe(pairs, "ints", "import", "-", "--on-duplicate", "number").exitCode())
                .isEqualTo(ExitCodes.USAGE);
        assertThat(ok("ints", "scan", "--json")).isEqualTo("{\"key\":1,\"value\":1234}\n");
        assertThat(ok("positional", "get", 7, "--json"))
                .isEqualTo("{\"item\":\"tea\",\"count\":7}\n");
        assertThat(ok("pairs", "scan", "--json", "--keys")).isEqualTo("[\"x/y\",2]\n");
    }

    @Test
    void namedRecord_withoutRecordedTags_isReadButNotWritten() {
        record Row(String keys, String values) {}
        byte[] key = KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofString()).prefix("old", "");
        byte[] row = Codec.ofRecord(LOOKUP, Row.class).encode(new Row("long", "named(count:int)"));
        byte[] value = Codec.ofNamedRecord(LOOKUP, Narrow.class).encode(new Narrow(5));
        ok("old", "put", "--hex", "8000000000000001", HexFormat.of().formatHex(value));
        ok(".types", "put", "--hex", HexFormat.of().formatHex(key), HexFormat.of().formatHex(row));

        assertThat(ok("old", "get", 1, "--json")).isEqualTo("{\"count\":5}\n");
        assertThat(refused("old", "put", 1, "{\"count\":6}"))
                .contains("open the bucket once", "--hex");
    }

    @Test
    void nullElements_areRefusedWhereTheProgramCannotReadThem() {
        record Holder(int[] numbers, EnumSet<DayOfWeek> days) {}
        try (LogKV db = LogKV.open(store)) {
            db.bucket("holders", KeyCodec.ofLong(), Codec.ofRecord(LOOKUP, Holder.class));
        }

        assertThat(refused("holders", "put", 1, "{\"numbers\":[null]}"))
                .contains("numbers: must not");
        assertThat(refused("holders", "put", 1, "{\"numbers\":[],\"days\":[null]}"))
                .contains("days: must not");
    }

    @Test
    void write_takesTheBinaryBoundsOfAFeedAsBytes() {
        ok("pairs", "put", "[\"ada\",1]", "v");
        String line =
                "{\"op\":\"deleteRange\",\"bucket\":\"pairs\",\"from\":\"ada\\u0000\",\"to\":\"ada\\u0001\"}";

        Cli.runWithInput(line.getBytes(UTF_8), "write", store, "-");

        assertThat(ok("pairs", "scan")).isEmpty();
    }

    @Test
    void unfinishedMigration_leavesOnlyRawAccess() {
        ok("counts", "put", "a", 1);
        Migration<String> failing =
                Migration.<Long, String>step(1, Codec.ofLong(), Codec.ofString(), String::valueOf)
                        .withProgress((done, total) -> {
                            if (2 * done > total) {
                                throw new IllegalStateException("pause");
                            }
                        });
        try (LogKV db = LogKV.open(store)) {
            var counts = db.bucket("counts", KeyCodec.ofString(), Codec.ofLong());
            for (int i = 0; i < 3000; i++) {
                counts.put("b" + i, 1L);
            }
            assertThatThrownBy(() ->
                    db.bucket(
                            "counts",
                            KeyCodec.ofString(),
                            Codec.ofString(),
                            List.of(Index.of("text", KeyCodec.ofString(), (String text) -> text)),
                            List.of(failing)));
        }

        assertThat(refused("counts", "put", "a", 2)).contains("unfinished", "--hex");
        assertThat(refused("counts", "scan", "--json")).contains("unfinished");
        assertThat(refused("counts", "scan", "--index", "text")).contains("a migration");
        assertThat(ok("counts", "scan")).startsWith("a\t");
        assertThat(ok("counts", "export", "--limit", 1)).hasLineCount(2);
        ok("counts", "delete", "--hex", "61");
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(UTF_8));
    }

    private String ok(String bucket, String command, Object... arguments) {
        Cli.Result result = run(bucket, command, arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    private String refused(String bucket, String command, Object... arguments) {
        Cli.Result result = run(bucket, command, arguments);
        assertThat(result.exitCode()).as(result.err()).isIn(ExitCodes.USAGE, ExitCodes.UNUSABLE);
        return result.err();
    }

    private Cli.Result run(String bucket, String command, Object... arguments) {
        return pipe(new byte[0], bucket, command, arguments);
    }

    private Cli.Result pipe(byte[] input, String bucket, String command, Object... arguments) {
        var all = new ArrayList<Object>(List.of(command, store, "-b", bucket));
        all.addAll(List.of(arguments));
        return Cli.runWithInput(input, all.toArray());
    }
}
