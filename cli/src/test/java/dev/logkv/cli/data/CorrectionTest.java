package dev.logkv.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.FormerNames;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import dev.logkv.cli.command.ExitCodes;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a write keeps of the entry that it overwrites. In JSON, ' stands for a double quote. */
@Tag("slow")
class CorrectionTest {

    private record User(String id, String name, Long cents) {}

    private record Later(String id, String name, Long cents, Optional<List<String>> tags) {}

    private sealed interface Payment {}

    private record Card(String owner, String number) implements Payment {}

    private record Cash(String owner, String till) implements Payment {}

    private record Order(Payment payment, List<Card> cards, Order parent) {}

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final Instant EXPIRY = Instant.parse("3000-01-01T00:00:00Z");
    private static final User ADDA = new User("k", "Adda", 5L);

    @TempDir private Path store;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    put k {'name':'Ada'}                 | ``
                    put k - --json                       | {'name':'Ada'}
                    cas k {'name':'Ada'} --expect {'id':'k','name':'Adda','cents':5} | ``
                    write -                              | {'op':'put','bucket':'b','key':'k','value':{'name':'Ada'}}
                    import -                             | {'key':'k','value':{'name':'Ada'}}
                    import - --bulk                      | {'key':'k','value':{'name':'Ada'}}
                    import - --key id                    | [{'id':'k','name':'Ada'}]
                    import -                             | key,value~k,'{''name'':''Ada''}'
                    import - --key id                    | id,name~k,Ada
                    import - --key id --format tsv       | id\tname\tcents~k\tAda\t\\N
                    import - --key id --short-rows       | id,name,cents~k,Ada
                    """)
    void everyWrite_keepsOmittedComponentsAndTheExpiry(String command, String input) {
        store(named(User.class), ADDA);

        ok(command, input.replace('~', '\n'));

        assertThat(out("scan --json"))
                .isEqualTo(
                        "{'key':'k','value':{'id':'k','name':'Ada','cents':5},'expiry':'%s'}",
                        EXPIRY);
    }

    @Test
    void shell_mergesAndKeepsTheExpiry_alsoOnItsFastPath() {
        store(Codec.ofRecord(LOOKUP, User.class), ADDA);
        String script = "put k '{\"cents\":null}' -b b\nput k '{\"name\":\"Ada\"}' -b b\n";

        assertThat(Cli.runWithInput(script.getBytes(UTF_8), "shell", store).err()).isEmpty();
        assertThat(out("scan --json")).contains(EXPIRY.toString());
        assertThat(load(Codec.ofRecord(LOOKUP, User.class))).isEqualTo(new User("k", "Ada", null));
    }

    @Test
    void put_mergesNestedRecords_butReplacesCollectionsAndOtherAlternatives() {
        var card = new Card("Ada", "1");
        store(
                named(Order.class),
                new Order(card, List.of(card), new Order(card, List.of(card), null)));

        out("put k {'payment':{'Cash':{'till':'t'}},'cards':[{'number':'3'}]}");
        out("put k {'parent':{'payment':{'Card':{'number':'2'}}}}");

        var parent = new Order(new Card("Ada", "2"), List.of(card), null);
        assertThat(load(named(Order.class)))
                .isEqualTo(new Order(new Cash(null, "t"), List.of(new Card(null, "3")), parent));
    }

    @Test
    void put_keepsARenamedComponent_andTakesItsFormerName() {
        record Renamed(
                String id, @FormerNames("name") String title, @FormerNames("cents") Long sum) {}
        store(named(User.class), ADDA);
        load(named(Renamed.class));

        out("put k {'cents':6}");

        assertThat(load(named(Renamed.class))).isEqualTo(new Renamed("k", "Adda", 6L));
    }

    @Test
    void put_afterARollback_keepsTheComponentsOfTheLaterRelease() {
        var tags = Optional.of(List.of("a"));
        store(named(Later.class), new Later("k", "Adda", 5L, tags));
        load(named(User.class));

        out("put k {'id':'k','name':'Ada','cents':6}");

        assertThat(run("put new {'tags':[]}", "").err()).contains("cents is missing");
        assertThat(load(named(Later.class))).isEqualTo(new Later("k", "Ada", 6L, tags));
    }

    @Test
    void put_overAnUndecodableRecord_needsAllComponents() {
        store(named(User.class), ADDA);
        out("put --hex 6b 00");

        assertThat(run("put k {'name':'Ada'}", "").err()).contains("give all components");
        out("put k {'id':'k','name':'Adda','cents':5}");

        assertThat(load(named(User.class))).isEqualTo(ADDA);
    }

    @Test
    void cas_expectingAPartOfTheRecord_storesNothing() {
        store(named(User.class), ADDA);

        Cli.Result result = run("cas k {'name':'Ada'} --expect {'name':'Adda'}", "");

        assertThat(result.exitCode()).isEqualTo(ExitCodes.ABSENT);
        assertThat(result.err()).doesNotContain("dropped");
        assertThat(load(named(User.class))).isEqualTo(ADDA);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'id':'k','name':'Ada'}~{'id':'k','cents':6}~",
                "id,name,cents~k,Ada,7~a,Al,1~k,\\N,6~",
                "id,name,cents~new,Ada,7~new,\\N,6~"
            })
    void bulkImport_partialLineForARepeatedKey_isRefused(String lines) {
        store(named(User.class), ADDA);
        String before = out("scan --json");

        Cli.Result result = run("import - --key id --bulk", lines.replace('~', '\n'));

        assertThat(result.exitCode()).isEqualTo(ExitCodes.BAD_INPUT);
        assertThat(result.err()).contains("omit --bulk", "nothing was imported");
        assertThat(out("scan --json")).isEqualTo(before);
    }

    @Test
    void bulkImport_completeLineForARepeatedKey_replacesTheEarlierOne() {
        store(named(User.class), ADDA);
        String lines = "id,name,cents\nk,Ada,\\N\na,\\N,1\nk,Al,\n";

        assertThat(ok("import - --key id --bulk --on-duplicate replace", lines).err())
                .contains("replaced earlier ones");

        assertThat(load(named(User.class))).isEqualTo(new User("k", "Al", null));
    }

    @Test
    void import_keyRepeatedWithinAndAcrossBatches_mergesInOrder() {
        store(named(User.class), ADDA);
        String input =
                "{'id':'k','name':'Ada'}\n{'id':'k'}\n"
                        + "{'id':'other'}\n".repeat(1000)
                        + "{'id':'k','cents':6}\n";

        ok("import - --key id --on-duplicate replace", input);
        assertThat(load(named(User.class))).isEqualTo(new User("k", "Ada", 6L));
    }

    @Test
    void import_underANumberedKeyOrWithoutMerging_keepsNothing() {
        store(named(User.class), ADDA);

        assertThat(ok("import - --key id --on-duplicate number", "{'id':'k'}").err())
                .doesNotContain("dropped");
        ok("import - --key id --no-merge", "{'id':'k'}");

        assertThat(out("export --json --values")).isEqualTo("{'id':'k'}\n{'id':'k'}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'op':'delete','key':'k'", "'op':'deleteRange','prefix':'k'"})
    void write_seesTheEarlierOperationsOfItsBatch(String deletion) {
        store(named(User.class), ADDA);
        String put = "{'op':'put','bucket':'b','key':'k','value':{%s}}\n";
        String input =
                put.replace("%s", "'id':'x'")
                        + "{'bucket':'b',"
                        + deletion
                        + "}\n"
                        + put.replace("%s", "'name':'Ada'")
                        + put.replace("%s", "'cents':6");

        ok("write - --keep-ttl", input);

        assertThat(out("scan --json")).isEqualTo("{'key':'k','value':{'name':'Ada','cents':6}}");
    }

    @Test
    void write_afterRangeDeletionsBesideTheKey_merges() {
        store(named(User.class), ADDA);
        String input =
                """
                {'op':'deleteRange','bucket':'b','to':'k'}
                {'op':'deleteRange','bucket':'b','from':'l'}
                {'op':'put','bucket':'b','key':'k','value':{}}
                """;

        ok("write -", input);

        assertThat(load(named(User.class))).isEqualTo(ADDA);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--json", "--format=jsonl", "--format=csv --no-expiry"})
    void export_importedOverChangedRecords_restoresNullAndAbsentComponents(String form) {
        store(named(User.class), ADDA);
        load(named(Later.class));
        out("put nulls {'id':null,'name':null,'cents':null,'tags':null}");
        String before = out("scan --hex");
        String file = out("export " + form);
        out("put k {'tags':['a']}");
        out("put nulls {'name':'Ada'}");

        assertThat(ok("import -", file).err()).doesNotContain("not imported");
        assertThat(out("scan --hex")).isEqualTo(before);
    }

    @Test
    void write_thatCannotKeepOmittedComponents_saysSo() {
        store(named(User.class), ADDA);

        assertThat(ok("put k {'name':'Ada'} --keep-ttl", "").err()).isEmpty();
        assertThat(ok("put typo {'name':'Ada'}", "").err()).contains("had no record");
        assertThat(ok("import - --key id", "{'id':'other'}").err()).contains("had no record");
        assertThat(ok("import -", "{'key':'k','merge':false,'value':{'name':'Ada'}}").err())
                .contains("replaced their records entirely");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    put k {'id':'k','name':'Ada','cents':5} | ``
                    import - --key id                       | id,name,cents~k,Ada,5
                    import - --key id --no-merge            | id,name~k,Ada
                    write - | {'op':'put','bucket':'b','key':'k','value':{'id':'k','name':'Ada','cents':5}}
                    """)
    void completeValue_replacesTheExpiry_unlessItIsKept(String command, String input) {
        for (boolean keeps : List.of(false, true)) {
            store(named(User.class), ADDA);

            ok(command + (keeps ? " --keep-ttl" : ""), input.replace('~', '\n'));

            assertThat(out("scan --json").contains(EXPIRY.toString())).isEqualTo(keeps);
        }
    }

    private static <T extends Record> Codec<T> named(Class<T> type) {
        return Codec.ofNamedRecord(LOOKUP, type);
    }

    private <T> void store(Codec<T> codec, T value) {
        try (LogKV db = LogKV.open(store)) {
            db.bucket("b", KeyCodec.ofString(), codec).put("k", value, Expiry.at(EXPIRY));
        }
    }

    private <T> T load(Codec<T> codec) {
        try (LogKV db = LogKV.open(store)) {
            return db.bucket("b", KeyCodec.ofString(), codec).get("k");
        }
    }

    private String out(String command) {
        return ok(command, "").out().strip().replace('"', '\'');
    }

    private Cli.Result ok(String command, String input) {
        Cli.Result result = run(command, input);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    private Cli.Result run(String command, String input) {
        var words = new ArrayList<Object>(List.of(command.replace('\'', '"').split(" ")));
        words.addAll(1, command.startsWith("write") ? List.of(store) : List.of(store, "-b", "b"));
        return Cli.runWithInput(input.replace('\'', '"').getBytes(UTF_8), words.toArray());
    }
}
