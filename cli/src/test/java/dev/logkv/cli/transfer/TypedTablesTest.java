package dev.logkv.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tables of typed buckets. */
@Tag("text")
class TypedTablesTest extends TypedBucketCommands {
    record Item(String code, BigDecimal price, long stock, @Nullable List<String> tags) {}

    record Visit(String user, Instant at) {}

    @Test
    void delete_withALoneBoundThatReachesOtherPrefixes_isRefused() {
        create(KeyCodec.ofRecord(LOOKUP, Visit.class), Codec.ofLong());
        out("put [\"a\",\"1970-01-01T00:00:00Z\"] 1");
        out("put [\"b\",\"1970-01-01T00:00:00Z\"] 2");

        assertThat(refused("delete --to [\"b\",\"2000-01-01T00:00:00Z\"]", ""))
                .contains("add --prefix");
        assertThat(refused("delete --to [\"b\",\"1970-01-01T00:00:00Z\"]", ""))
                .contains("add --prefix");
        out("delete --prefix b --to [\"b\",\"2000-01-01T00:00:00Z\"]");

        assertThat(out("scan --json")).contains("'a'").doesNotContain("'b'");
    }

    @Test
    void delete_upToAWholeKeyOfNumbers_reachesOtherPrefixes() {
        create(KeyCodec.ofTuple(KeyCodec.ofLong(), KeyCodec.ofLong()), Codec.ofLong());
        out("put [1,1] 11");
        out("put [3,1] 31");

        out("delete --to [2,0]");

        assertThat(out("scan --json")).contains("31").doesNotContain("11");
    }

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
        assertThat(run("export --no-expiry", "").err()).contains("--table");
        assertThat(run("export --table --format jsonl", "").err()).contains("use --json");

        out("delete --all");
        assertThat(ok("import -", table).err()).isEmpty();
        assertThat(out("export --table")).isEqualTo(table);

        ok("import - --ignore-columns expiry", table);
        assertThat(out("export --table")).doesNotContain("_expiry");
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
    void searchForTheDecimalMark_endsAfterTenThousandRows() {
        create(KeyCodec.ofLong(), named(Item.class));
        String rows = "1;1.125~".repeat(10_002);

        assertThat(refused("import - --key id", "id;price~" + rows + "0;0.5~"))
                .contains("line 2", "--decimal");
    }
}
