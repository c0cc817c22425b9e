package dev.logkv.cli.export;

import static dev.logkv.build.Needs.Capability.POSIX_NAMES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the formats, notices and errors of the {@code export} command. */
@Tag("text")
@Tag("slow")
@Tag("portable")
class ExportTest {

    private static final String EVENTS = "{\"id\": 1, \"user\":null}\n{\"id\":2,\"more\":[1,{}]}\n";

    @TempDir Path temp;

    @Test
    void values_areTheLinesThatWereImported() throws IOException {
        Path store = temp.resolve("store");
        Path file = Files.writeString(temp.resolve("events.jsonl"), EVENTS);
        Cli.run("import", store, file, "--key", "id");

        assertThat(Cli.run("export", store, "--values")).isEqualTo(new Cli.Result(0, EVENTS, ""));
        Path again = temp.resolve("again.ndjson");
        assertThat(Cli.run("export", store, "--values", "-o", again).exitCode()).isZero();
        assertThat(again).hasContent(EVENTS);
    }

    /** Two bytes each, with a zero where UTF-16 has one. */
    @Test
    void valuesWithZeros_areReadAgain() {
        Path store = temp.resolve("store");
        for (byte i = 'a'; i < 'z'; i++) {
            Cli.runWithInput(new byte[] {0, i}, "put", store, "k" + (char) i, "-");
        }
        String before = Cli.run("scan", store).out();
        Path file = temp.resolve("export.csv");
        Cli.run("export", store, "-o", file);
        Cli.run("delete", store, "--all");

        Cli.Result result = Cli.run("import", store, file);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Cli.run("scan", store).out()).isEqualTo(before);
    }

    @Test
    void keyToImportWith_hasQuotes_whereAShellNeedsThem() throws IOException {
        Path store = temp.resolve("store");
        Path file = Files.writeString(temp.resolve("orders.csv"), "Order ID,Day\n7,1\n");
        Cli.run("import", store, file, "--key", "Day,Order ID");

        assertThat(Cli.run("export", store).err()).endsWith(" use --key 'Day,Order ID'\n");
    }

    @Test
    void values_thatAreNoLinesOfJson_areRefused() {
        for (String value : new String[] {"text", "7", "{\"a\":\n1}", "{} ", "{}{}", "{\"a\"}"}) {
            Path store = temp.resolve(Integer.toHexString(value.hashCode()));
            Cli.run("put", store, "k", value);

            Cli.Result result = Cli.run("export", store, "--values");

            assertThat(result.exitCode()).as(value).isEqualTo(4);
            assertThat(result.err()).contains("the value of 'k' is not a JSON object on one line");
        }
    }

    /** A file that standard output goes to may have more in it, and must not be replaced. */
    @ParameterizedTest
    @ValueSource(strings = {"-", "/dev/stdout"})
    void standardOutput_hasNames(String name) {
        assumeTrue(name.equals("-") || POSIX_NAMES.isPresent());
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "v");

        assertThat(Cli.run("export", store, "-o", name).out()).isEqualTo("key,value\nk,v\n");
        assertThat(Path.of("-")).doesNotExist();
    }

    @Test
    void fileThatCannotBeWritten_isNamedAsItWasGiven() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "v");
        Path file = temp.resolve("none/x.csv");

        Cli.Result result = Cli.run("export", store, "-o", file);

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err())
                .isEqualTo(
                        "logkv: %s: there is no directory %s; create it first\n"
                                .formatted(file, file.getParent()));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fileThatTakesNoMore_isNamed() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "v");

        for (String format : new String[] {"csv", "jsonl"}) {
            Cli.Result result = Cli.run("export", store, "--format", format, "-o", "/dev/full");
            assertThat(result.exitCode()).isEqualTo(4);
            assertThat(result.err()).startsWith("logkv: cannot write /dev/full: No space left");
        }
    }

    @Test
    void nameThatPromisesAnotherFormat_isNoted() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "v");

        for (String name : new String[] {"x.json", "x.csv.gz", "x.XLSX"}) {
            Path file = temp.resolve(name);
            assertThat(Cli.run("export", store, "-o", file).err())
                    .isEqualTo(
                            "logkv: %s will be plain CSV; --format jsonl writes JSON lines\n"
                                    .formatted(file));
            assertThat(file).hasContent("key,value\nk,v");
        }
        for (String name : new String[] {"x.csv", "x.jsonl", "x"}) {
            assertThat(Cli.run("export", store, "-o", temp.resolve(name)).err()).isEmpty();
        }
    }

    /** Such keys cannot be made again from the columns, and a person still wants the table. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--time-key=day",
                "--number-key=n",
                "--key-separator=|",
                "--key-separator=/"
            })
    void valuesAsCsv_areTheTable_whateverTheKeysAre(String rule) throws IOException {
        Path store = temp.resolve("store");
        Path old = Files.writeString(temp.resolve("old.csv"), "city,day,n\nBonn,2026-03-01,7\n");
        Path last = Files.writeString(temp.resolve("new.csv"), "day,city,to\n2026-03-02,Ulm,\n");
        Cli.run("import", store, old, "--key", "city,day", rule);
        Cli.run("import", store, last, "--key", "city,day");

        Cli.Result whole = Cli.run("export", store);
        assertThat(whole.out()).startsWith("key,value\n");
        assertThat(whole.err()).contains("for the table alone, use --values --format csv");

        String table = "city,day,n,to\nBonn,2026-03-01,7,\nUlm,2026-03-02,,\"\"\n";
        assertThat(Cli.run("export", store, "--values", "--format", "csv", "--absent", ""))
                .isEqualTo(new Cli.Result(0, table, ""));
        Path file = temp.resolve("x.csv");
        assertThat(Cli.run("export", store, "--values", "--absent", "", "-o", file).err())
                .isEmpty();
        assertThat(file).hasContent(table);
    }

    @Test
    void valuesThatAreNoLines_areNoCsv() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "{\"id\":[7]}");

        Cli.Result result = Cli.run("export", store, "--values", "--format", "csv");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.err())
                .contains("the value of 'k' is not a table row: its member 'id' is an object");
        assertThat(Cli.run("export", store).err()).isEmpty();
        Cli.run("delete", store, "k");
        assertThat(Cli.run("export", store)).isEqualTo(new Cli.Result(0, "key,value\n", ""));
    }

    @Test
    void valuesAsCsv_withNumbersBooleansAndNulls_keepTheirText() {
        Path store = temp.resolve("store");
        Cli.run(
                "put",
                store,
                "a",
                "{\"id\": \"\\u00e4,\", \"n\": 1.50, \"ok\": true, \"z\": null}");
        Cli.run("put", store, "b", "{\"id\":\"b\",\"n\":\"text\"}");
        Cli.run("put", store, "c", "{\"id\":-0,\n\"n\":12345678901234567890.10E+400,\"ok\":\"\"}");

        assertThat(Cli.run("export", store, "--values", "--format", "csv").out())
                .isEqualTo(
                        """
                        id,n,ok,z
                        "ä,",1.50,true,\\N
                        b,text,\\N,\\N
                        -0,12345678901234567890.10E+400,,\\N
                        """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "7", "{}{}", "{\"a\":1,\"a\":2}", "{\"a\":\"\\ud800\"}", "{\"a\":1"})
    void valuesAsCsv_thatAreNoFlatObjects_areRefusedBeforeAnyOutput(String value) {
        Path store = temp.resolve("store");
        Cli.run("put", store, "a", "{\"a\":1}");
        Cli.run("put", store, "k", value);

        Cli.Result result = Cli.run("export", store, "--values", "--format", "csv");

        assertThat(result.exitCode()).isEqualTo(4);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("the value of 'k' is not a table row: it ");
    }

    @Test
    void hex_appliesToBoundsAndOutput() {
        Path store = temp.resolve("store");
        for (String key : new String[] {"61", "fe01", "ff01", "ff02"}) {
            Cli.run("put", store, "--hex", key, "62");
        }

        assertThat(Cli.run("export", store, "--hex", "--prefix", "ff", "--to", "ff02").out())
                .isEqualTo("key_hex,value_hex\nff01,62\n");
        assertThat(Cli.run("export", store, "--hex", "--to", "fe", "--format", "jsonl").out())
                .isEqualTo("{\"key_hex\":\"61\",\"value_hex\":\"62\"}\n");
    }

    @Test
    void tsv_isImportedAgain() {
        Path store = temp.resolve("store");
        Path file = temp.resolve("x.tsv");
        Cli.run("put", store, "a,b", "if x:\n\treturn");
        Cli.run("put", store, "q", "\"5\" disk");
        assertThat(Cli.run("export", store, "-o", file).err()).contains("--format tsv");

        assertThat(Cli.run("export", store, "--format", "tsv", "-o", file).err()).isEmpty();

        assertThat(file).content().startsWith("\"key\"\t\"value\"\na,b\t\"if x:\n\treturn\"\n");
        Cli.Result imported = Cli.run("import", temp.resolve("again"), file);
        assertThat(imported.exitCode()).as(imported.err()).isZero();
        assertThat(Cli.run("scan", temp.resolve("again"))).isEqualTo(Cli.run("scan", store));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format=csv", "--values"})
    void expiryTimes_thatAFormatCannotCarry_areRefused_andOtherBucketsAreReported(String form) {
        Path store = temp.resolve("store");
        Cli.run("put", store, "a", "{\"n\":1}");
        Cli.run("put", store, "b", "{\"n\":2}");
        Cli.Result plain = Cli.run("export", store, form);
        assertThat(plain.err()).isEmpty();
        Cli.run("put", store, "b", "{\"n\":2}", "--ttl", "1h");
        Cli.run("put", store, "c", "{\"n\":3}", "--bucket", "orders");

        Path file = temp.resolve("out");
        assertThat(Cli.run("export", store, form, "-o", file).err())
                .contains("'b' has an expiry time", "--no-expiry");
        assertThat(file).doesNotExist();
        Cli.Result result = Cli.run("export", store, form, "--no-expiry");
        assertThat(result.out()).isEqualTo(plain.out());
        assertThat(result.err())
                .contains("only the default bucket was exported, not 'orders'; --bucket");
        assertThat(Cli.run("export", store, form, "--to", "b").exitCode()).isZero();
        assertThat(Cli.run("export", store, form, "-b", "orders").err()).isEmpty();
    }

    @Test
    void jsonLines_carryTheExpiry_inAPrivateFile() throws IOException {
        Path file = temp.resolve("tokens.jsonl");
        Cli.run("put", temp.resolve("old"), "token", "ada", "--ttl", "1h");

        Cli.run("export", temp.resolve("old"), "-o", file);
        assertThat(Cli.run("import", temp.resolve("new"), file).err()).isEmpty();

        assertThat(Cli.run("export", temp.resolve("new"), "--format=jsonl").out())
                .contains("expires")
                .isEqualTo(Files.readString(file));
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void valuesOfOneColumn_haveALineEach() {
        Path store = temp.resolve("store");
        Cli.run("put", store, "k", "{\"id\":\"\"}");

        assertThat(Cli.run("export", store, "--values", "--format", "csv").out())
                .isEqualTo("id\n\"\"\n");
    }
}
