package dev.logkv.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables of typed buckets. */
@Tag("text")
class TypedTablesTest extends TypedBucketCommands {
    record User(@Nullable String name, @Nullable String homeCity) {}

    record Later(String name, String homeCity, long visits) {}

    record Item(String code, BigDecimal price, long stock, @Nullable List<String> tags) {}

    record Visit(String user, Instant at) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Cells(
            boolean paid,
            int count,
            double rate,
            Instant at,
            OffsetDateTime offset,
            LocalDateTime local,
            LocalDate day,
            LocalTime time,
            Duration span,
            byte[] blob,
            DayOfWeek weekday,
            List<Long> ids) {}

    @Test
    void export_hasAColumnForEachPartAndComponent_andTheExpiry() {
        try (LogKV db = LogKV.open(store)) {
            var items = db.bucket("b", KeyCodec.ofRecord(LOOKUP, Visit.class), named(Item.class));
            items.put(
                    new Visit("a", Instant.EPOCH), new Item("", new BigDecimal("24.90"), 7, null));
            items.put(
                    new Visit("b", Instant.EPOCH),
                    new Item("1.50", BigDecimal.ONE, 0, List.of("x")),
                    Expiry.at(Instant.parse("3000-01-01T00:00:00Z")));
        }
        String table =
                "_key_user,_key_at,code,price,stock,tags,_expiry~a,1970-01-01T00:00:00Z,'',24.90,7,,~b,1970-01-01T00:00:00Z,1.50,1,0,'[''x'']',3000-01-01T00:00:00Z~";

        assertThat(out("export --table")).isEqualTo(table);
        assertThat(out("export --json --format csv")).isEqualTo(table);
        assertThat(out("export --table --values --limit 1"))
                .isEqualTo("code,price,stock,tags~'',24.90,7,~");
        assertThat(out("export --table --spreadsheet")).contains(",'=''1.50''',1,0,");
        assertThat(run("export", "").err()).contains("--table");
        assertThat(run("export --table --format jsonl", "").err()).contains("use --json");

        out("delete --all");
        assertThat(ok("import -", table).err()).isEmpty();
        assertThat(out("export --table")).isEqualTo(table);

        ok("import - --ignore-columns expiry", table);
        assertThat(out("export --table")).doesNotContain("_expiry");
    }

    @Test
    void export_ofAnOlderRecord_marksItsAbsentComponent() {
        users(new User("Ada", null));
        create(KeyCodec.ofLong(), named(Later.class));
        String before = out("scan --hex");

        assertThat(out("export --table")).isEqualTo("_key,name,homeCity,visits~1,Ada,,\\N~");
        ok("import -", "_key,name,homeCity,visits~1,Ada,,\\N~1,Ada,,~");

        assertThat(out("scan --hex")).isEqualTo(before);
    }

    @Test
    void tableThatASpreadsheetSaved_changesOnlyTheEdit() {
        String longText = "=" + "x".repeat(9_000);
        try (LogKV db = LogKV.open(store)) {
            var items = db.bucket("b", KeyCodec.ofString(), named(Item.class));
            items.put("007", new Item("", new BigDecimal("24.90"), 7, null));
            items.put("long", new Item(longText, new BigDecimal("0.000000010"), 1, null));
        }
        String before = out("scan --json");
        String saved =
                "_key,code,price,stock,tags\n007,,24.9,8,\nlong,'" + longText + ",1E-08,1,\n";

        Cli.runWithInput(saved.getBytes(UTF_8), "import", store, "-", "-b", "b");

        assertThat(out("scan --json")).isEqualTo(before.replace("'stock':7", "'stock':8"));
    }

    @Test
    void keyThatLooksProtected_neverOverwritesTheKeyThatItWouldProtect() {
        create(KeyCodec.ofString(), Codec.ofString());
        out("put 007 a");
        out("put =\"007\" b");

        for (String command : List.of("import -", "import - --no-merge")) {
            assertThat(refused(command, "_key,_value~'=''007''',b~")).contains("another key");
        }

        assertThat(out("get 007")).isEqualTo("a~");
    }

    @Test
    void spreadsheetExport_ofAnUntypedBucket_importsWithItsKeys() {
        out("put 007 =1+1");
        String file = out("export --spreadsheet");
        out("delete --all");

        ok("import -", file);

        assertThat(out("scan")).isEqualTo("007\t=1+1~");
    }

    @Test
    void keyColumn_needNotBeAComponent_andNamesMatchLoosely() {
        users(new User("Ada", "London"));

        ok("import - --key id", "ID;Name;HOME_CITY~1;Ada;Paris~2.0;Grace;New York~");
        ok("import - --key id", "{'id':3,'name':'Al','home_city':null}~");

        assertThat(out("export --table"))
                .isEqualTo("_key,name,homeCity~1,Ada,Paris~2,Grace,New York~3,Al,~");
    }

    @Test
    void valueThatIsNoRecord_isTheOtherColumn() {
        create(KeyCodec.ofRecord(LOOKUP, Visit.class), Codec.ofLong());

        assertThat(refused("import - --key at,user", "user,at,pages~")).contains("--key user,at");
        assertThat(refused("import - --key _key_at,_key_user", "_key_user,_key_at,_value~"))
                .contains("--key _key_user,_key_at");
        ok("import - --key user,at", "user,at,pages~ada,2026-12-01 10:15:30+01,20.0~");

        assertThat(out("export --table"))
                .isEqualTo("_key_user,_key_at,_value~ada,2026-12-01T09:15:30Z,20~");
    }

    @Test
    void emptyCell_keepsNullAndEmptyText_andClearsOtherText() {
        users(new User(null, ""), new User("Ada", "London"), new User(null, null));

        ok("import - --key id", "id,name,homeCity~1,,~2,,''~3,'',~4,,''~");
        assertThat(out("export --table")).isEqualTo("_key,name,homeCity~1,,''~2,,''~3,'',~4,,''~");

        ok("import - --key id", "'id','name','homeCity'~'1','',''~");
        assertThat(out("get 1 --json")).isEqualTo("{'name':null,'homeCity':''}~");

        users(new User("Ada", "London"));
        ok("import - --key id", "'id','name'~'1',''~");
        assertThat(out("get 1 --json")).isEqualTo("{'name':'','homeCity':'London'}~");
    }

    @Test
    void shortRow_omitsItsLastColumns_whichABulkLoadCannotMerge() {
        users(new User("Ada", "London"));

        ok("import - --short-rows", "_key,name,homeCity~1,Al~");

        assertThat(out("get 1 --json")).isEqualTo("{'name':'Al','homeCity':'London'}~");
        assertThat(
                        refused(
                                "import - --key id --short-rows --bulk",
                                "id,name,homeCity~9,Ada,London~9,Al~"))
                .contains("omit --bulk");
    }

    @Test
    void ownTable_isRecognized_withKeyOptionOrWithoutItsByteOrderMark() {
        create(KeyCodec.ofBytes(), Codec.ofString());

        ok("import -", "_key,name~12,34~'=''0700''','=''007'''~");
        Cli.runWithInput(
                "_key,_value\n00ff,x\n".getBytes(UTF_8),
                "import",
                store,
                "-",
                "-b",
                "b",
                "--key",
                "_key");

        assertThat(out("export --table")).isEqualTo("_key,_value~00ff,x~0700,007~12,34~");
        assertThat(refused("import - --key id --ignore-columns pin", "id,pin~a,1~"))
                .contains("codecs of its records");
    }

    @Test
    void nullsOfMySql_areNull_orGetAWarningWithTheFlag() {
        create(KeyCodec.ofLong(), Codec.ofRecord(LOOKUP, Item.class));
        String header = "id\tcode\tprice\tstock\ttags~";

        assertThat(ok("import - --key id", header + "1\tNULL\tNULL\t1\tNULL~").err())
                .contains("--null NULL");
        assertThat(ok("import - --key id --null NULL -q", header + "2\tNULL\t1\t1\tNULL~").err())
                .isEmpty();

        assertThat(ok("import - --key id", header + "3\t\\N\t1\t1\t\\N~4\ta\\nb\t1\t1\t~").err())
                .contains("backslashes");

        assertThat(out("export --table"))
                .isEqualTo(
                        "_key,code,price,stock,tags~1,'NULL',,1,~2,,1,1,~3,,1,1,\\N~4,a\\nb,1,1,~");
    }

    @Test
    void cells_inTheFormsOfDatabasesAndSpreadsheets() {
        create(KeyCodec.ofLong(), named(Cells.class));
"""
paid|t|true
paid|0|false
paid|TRUE|true
count|20.0|20
rate|-Inf|'-Infinity'
at|2026-12-01 10:15:30.5+00|'2026-12-01T10:15:30.500Z'
at|2026-12-01 9:15+0530|'2026-12-01T03:45:00Z'
at|2026-12-01 10:15:30 UTC|'2026-12-01T10:15:30Z'
at|2026-07-01 10:15:30|'2026-07-01T08:15:30Z'
at|01.12.2026 10:15|'2026-12-01T09:15:00Z'
offset|2026-12-01 10:15:30-03|'2026-12-01T10:15:30-03:00'
local|2026-12-01 10:15:30|'2026-12-01T10:15:30'
day|2026-12-01 00:00:00|'2026-12-01'
time|9:05:00|'09:05'
span|2 days 01:30:00|'PT49H30M'
span|-00:00:01.5|'PT-1.5S'
blob|\\x00ff|'00ff'
weekday|monday|'MONDAY'
ids|'[1, 2]'|[1,2]
"""
                .lines()
                .map(line -> line.split("\\|", -1))
                .forEach(
                        line -> {
                            String format =
                                    line[1].startsWith("01.")
                                            ? " --time-format dd.MM.yyyy^HH:mm"
                                            : "";
                            ok(
                                    "import - --key id --no-merge --zone Europe/Berlin" + format,
                                    "id,%s~1,%s~".formatted(line[0], line[1]));
                            assertThat(out("get 1 --json"))
                                    .isEqualTo("{'%s':%s}~", line[0], line[2]);
                        });

        ok("import - --key id --no-merge --time-format seconds", "{'id':1,'paid':1,'at':60}~");
        assertThat(out("get 1 --json")).isEqualTo("{'paid':true,'at':'1970-01-01T00:01:00Z'}~");
    }

    @Test
    void refusals_showAnAcceptedForm_andNeverAdviseRawBytes() {
        create(KeyCodec.ofLong(), named(Cells.class));
"""
paid|maybe|like true
paid||like true
count|20.5|like 7
count|1.23457E+11|like 7
rate|'1,5'|like 1234.5
at|12/1/2026|like 2026-03-01T14:30:00+01:00, or give its --time-format
at|2026-12-01 10:15|--zone UTC
local|2026-12-01 10:15+01|like 2026-03-01T14:30:00
day|2026-12-01 10:15|like 2026-03-01
weekday|Mo|MONDAY
ids|'{1,2}'|to_json(ids)
count,note|1,x|--ignore-columns 'note'
PAID,paid|t,f|--ignore-columns 'PAID'
"""
                .lines()
                .map(line -> line.split("\\|", -1))
                .forEach(
                        line ->
                                assertThat(
                                                refused(
                                                        "import - --key id",
                                                        "id,%s~1,%s~".formatted(line[0], line[1])))
                                        .contains(line[2])
                                        .doesNotContain("--raw"));

        assertThat(refused("import - --key id", "id,count~12345abc,1~"))
                .contains("like 7")
                .doesNotContain("--raw");
        assertThat(refused("import - --key id --zone Europe/Berlin", "id,at~1,2026-10-25 02:30~"))
                .contains("like 2026-10-25T02:30+02:00")
                .doesNotContain("--time-format");
        assertThat(refused("import - --key id --time-format dd.MM.yyyy", "id,day~1,12/1/2026~"))
                .contains("dd.MM.yyyy")
                .doesNotContain("give its --time-format");
        assertThat(refused("import - --key id --skip-bad", "id,at~1,2026-10-25 02:30~"))
                .contains("--zone");
        assertThat(refused("import - --key id --raw", "id,count~1,1~")).contains("cannot read");
        assertThat(refused("import -", "_key,count~,1~")).contains("'_key' is empty");
        assertThat(refused("import -", "_key_id,count~1,1~")).contains("needs the columns _key");
        assertThat(refused("import - --key id --ignore-columns cuont", "id,count~1,1~"))
                .contains("no column 'cuont'");
        assertThat(refused("import - --key 1 --no-header", "1,1~"))
                .contains("header line")
                .doesNotContain("--ignore");
        assertThat(out("scan")).isEmpty();

        ok("import - --key id --ignore-columns 1,Note", ",id,note,count~0,1,x,5~");
        assertThat(out("get 1 --json")).isEqualTo("{'count':5}~");
    }

    @Test
    void untypedBucket_refusesTheTableAndTheOptionsOfATypedOne() {
        assertThat(refused("import -", "_key,name~1,Ada~")).contains("opened with its codecs");
        assertThat(refused("import - --key id --zone UTC", "id,name~1,Ada~")).contains("codecs");
        assertThat(refused("export --table", "")).contains("omit --table");
    }

    private void users(User... users) {
        try (LogKV db = LogKV.open(store)) {
            var bucket = db.bucket("b", KeyCodec.ofLong(), named(User.class));
            for (int i = 0; i < users.length; i++) {
                bucket.put(i + 1L, users[i]);
            }
        }
    }
}
