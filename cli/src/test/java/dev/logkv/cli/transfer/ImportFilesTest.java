package dev.logkv.cli.transfer;

import static dev.logkv.build.Needs.Capability.POSIX_NAMES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Needs;
import dev.logkv.cli.Cli;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real-world variants of a file import like the plain file, or fail with a message that names the
 * cause.
 */
@Tag("text")
class ImportFilesTest {

    private static final String PLAIN = "id,name,price\n1,J\u00f6rg,2.50\n2,Zo\u00e9,3\n";
    private static final String STORED =
            """
            1\t{"id":"1","name":"J\u00f6rg","price":"2.50"}
            2\t{"id":"2","name":"Zo\u00e9","price":"3"}
            """;

    @TempDir Path temp;
    private Path store;

    @BeforeEach
    void nameStore() {
        store = temp.resolve("store");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                PLAIN,
                "\ufeff" + PLAIN,
                "id;name;price\n1;J\u00f6rg;2.50\n2;Zo\u00e9;3\n",
                "id\tname\tprice\n1\tJ\u00f6rg\t2.50\n2\tZo\u00e9\t3\n",
                "id|name|price\n1|J\u00f6rg|2.50\n2|Zo\u00e9|3\n",
                "sep=;\r\nid;name;price\r\n1;J\u00f6rg;2.50\r\n2;Zo\u00e9;3\r\n",
                "id,name,price\r1,J\u00f6rg,2.50\r2,Zo\u00e9,3\r",
                "Price list,,\n,,\n\nid,name,price\n1,J\u00f6rg,2.50\n2,Zo\u00e9,3\n",
                "\nid,name,price\n\n1,J\u00f6rg,2.50\n   \n,,\n2,Zo\u00e9,3\n,,\n\n",
                "id,name,price,\n1,J\u00f6rg,2.50,\n2,Zo\u00e9,3,\n",
                "id,name,price\n1,J\u00f6rg,2.50,,\n2,Zo\u00e9,3\n",
                "id , name,price \n1,J\u00f6rg,2.50\n2,Zo\u00e9,3\n",
                "id, name, price\n1, J\u00f6rg, 2.50\n2, \"Zo\u00e9\", 3\n",
                "\"id\"; \"name\"; \"price\"\n\"1\"; \"J\u00f6rg\"; \"2.50\"\n2; Zo\u00e9; 3\n",
            })
    void table_isReadAsMeant(String text) throws IOException {
        Cli.Result result = importBytes(text.getBytes(StandardCharsets.UTF_8));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).isEmpty();
        assertThat(scan()).isEqualTo(STORED);
    }

    @Test
    void tableOfManyColumns_isFoundBelowATitle() throws IOException {
        String names = IntStream.range(0, 1_500).mapToObj(i -> "c" + i + ",").collect(joining());
        String values = "1,".repeat(1_500);

        Cli.Result result =
                importBytes(
                        ("Title\n" + names + "id\n" + values + "7\n")
                                .getBytes(StandardCharsets.UTF_8));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(scan()).startsWith("7\t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "windows-1252"})
    void encoding_isSeen_andSaid(String encoding) throws IOException {
        Cli.Result result = importBytes(PLAIN.getBytes(Charset.forName(encoding)));

        assertThat(result.out()).contains("read " + temp.resolve("file.csv") + " as " + encoding);
        assertThat(scan()).isEqualTo(STORED);
    }

    @Test
    void columnsOfTheSameName_areRefused_withAWayOut() throws IOException {
        Path file = Files.writeString(temp.resolve("t.csv"), "Prices\nid,a,b,a\n1,x,,y\n");

        assertThat(Cli.run("import", store, file, "--key", "id").err())
                .contains("line 2: two columns have the same name, 'a'")
                .endsWith("--no-header --skip-lines 2\n");
        Cli.run("import", store, file, "--key", "1", "--no-header", "--skip-lines", "2");
        assertThat(scan()).startsWith("1\t{\"1\":\"1\",\"2\":\"x\"");
    }

    /** It could move the cursor of a terminal, or seem to be another message. */
    @Test
    void textOfAFile_staysTextInMessages() throws IOException {
        Path file = temp.resolve("t.csv");
        Files.writeString(file, "id\n\"\u001b[2Ja\nlogkv: b\"\n\"\u001b[2Ja\nlogkv: b\"\n");

        Cli.Result result =
                Cli.run("import", store, file, "--key", "id", "--on-duplicate", "refuse");

        assertThat(result.err()).contains("the key '\\x1b[2Ja\\nlogkv: b' already exists");
        assertThat(result.err().lines()).hasSize(1);
    }

    /** The failure without a key is where people learn the names. */
    @ParameterizedTest
    @ValueSource(strings = {"", "Prices;;\r\n", "Prices\r\nMarch;;\r\n\r\n;;\r\n"})
    void columns_areNamed_belowTitles(String titles) throws IOException {
        Path file =
                Files.writeString(temp.resolve("t.csv"), titles + "id;name;price\r\n1;a;2,5\r\n");

        assertThat(Cli.run("import", store, file).err())
                .contains("use --key")
                .endsWith("the columns are: id, name, price\n");
        assertThat(Cli.run("import", store, file, "--key", "ID2").err())
                .endsWith("the columns are: id, name, price\n");
    }

    @Test
    void columns_areNamed_notCutAtDecimalCommas() throws IOException {
        Path file = Files.writeString(temp.resolve("t.csv"), "id;price\n1;2,5\n2;3,75\n");

        assertThat(Cli.run("import", store, file).err()).endsWith("columns are: id, price\n");
    }

    @Test
    void gzip_withAMarkOfUtf16_andTabs_isRead() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(("\ufeff" + PLAIN.replace(',', '\t')).getBytes(StandardCharsets.UTF_16LE));
        }

        Cli.Result result = importBytes(zipped.toByteArray());

        assertThat(result.out()).endsWith(" as gzip, UTF-16LE, separated by tabs\n");
        assertThat(scan()).isEqualTo(STORED);
    }

    @Test
    void gzipThatIsCutOff_isImportedAsFarAsItGoes() throws IOException {
        byte[] zipped = gzip(numbers());

        Cli.Result result = importBytes(Arrays.copyOf(zipped, zipped.length / 2));

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("file.csv: ", "records stored before it");
        assertThat(scan().lines()).hasSizeGreaterThan(4_000);
    }

    /** A program may write more to the pipe only when it has read that these are stored. */
    @Test
    void firstBatch_isStored_beforeMoreIsRead_alsoOfShortLines() {
        var text = new StringBuilder("id,n\n");
        for (int i = 0; i < 1_000; i++) {
            text.append(i).append(",\n");
        }
        var lines = new ByteArrayInputStream(text.toString().getBytes(StandardCharsets.UTF_8));
        var pipe =
                new FilterInputStream(lines) {
                    @Override
                    public int read(byte[] target, int offset, int size) throws IOException {
                        if (lines.available() == 0) {
                            throw new IOException("nothing more yet");
                        }
                        return super.read(target, offset, size);
                    }
                };

        Cli.Result result = Cli.runWithInput(pipe, "import", store, "-", "--key", "id", "--ack");

        assertThat(result.out()).isEqualTo("ack 1000\n");
    }

    /** Only the beginning is seen before, and that may end inside of a character. */
    @Test
    void utf8FromAPipe_isSeen_whereverItsBeginningEnds() throws IOException {
        String start = "id,name\n1,";
        String text = start + "x".repeat((4 << 10) - 1 - start.length()) + "\u00e9\n";

        Cli.Result result =
                Cli.runWithInput(
                        text.getBytes(StandardCharsets.UTF_8), "import", store, "-", "--key", "id");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(scan()).contains("x\u00e9\"}");
    }

    /** A table that stays long when it is compressed. */
    private static String numbers() {
        var text = new StringBuilder("id,name\n");
        new Random(1).ints(9_000).forEach(i -> text.append(i).append(",x\n"));
        return text.toString();
    }

    private static byte[] gzip(String text) throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return zipped.toByteArray();
    }

    @Test
    void encodingThatCouldBeSeveral_isAsked_alsoWithSkipBad() throws IOException {
        byte[] text = "id,name\n1,Ann\n2,Mu\u00f1oz\n".getBytes(Charset.forName("windows-1252"));

        Cli.Result result = importBytes(text, "--skip-bad");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err())
                .contains("--encoding")
                .contains("windows-1252 reads '2,Mu\u00f1oz'")
                .doesNotContain("--skip-bad");
        assertThat(store).doesNotExist();

        assertThat(importBytes(text, "--encoding", "windows-1252").exitCode()).isZero();
        assertThat(scan()).contains("\"name\":\"Mu\u00f1oz\"");
    }

    @Test
    void damagedCharacter_isAMalformedLine_ofAFileInUtf8() throws IOException {
        byte[] text =
                ("id,name\n1,Zo\u00eb\n2,X\n3,\u0141\u00f3d\u017a\n")
                        .getBytes(StandardCharsets.UTF_8);
        text[new String(text, StandardCharsets.ISO_8859_1).indexOf('X')] = (byte) 0xeb;

        Cli.Result result = importBytes(text, "--skip-bad");

        assertThat(result.err())
                .contains("1 malformed records skipped, the first: line 3: not UTF-8");
        assertThat(scan().lines()).hasSize(2);
    }

    @Test
    void blanksAroundAKey_areNoPartOfIt_butStayInTheValue() throws IOException {
        importBytes("id,name\n x ,Ada\n".getBytes(StandardCharsets.UTF_8));

        assertThat(scan()).isEqualTo("x\t{\"id\":\" x \",\"name\":\"Ada\"}\n");
    }

    @Test
    void fileWithoutHeader_hasNumberedColumns() throws IOException {
        byte[] text = "7;x;1,5\n8;y;2,5\n".getBytes(StandardCharsets.UTF_8);

        Cli.Result result = importBytes(text, "--no-header", "--key", "2");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(scan())
                .isEqualTo(
                        """
                        x\t{"1":"7","2":"x","3":"1,5"}
                        y\t{"1":"8","2":"y","3":"2,5"}
                        """);
    }

    @Test
    void separatorThatCouldBeSeveral_isAsked() throws IOException {
        byte[] text = "7;1,5\n8;2,5\n".getBytes(StandardCharsets.UTF_8);

        Cli.Result result = importBytes(text, "--no-header", "--key", "1");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err())
                .contains("separated by commas or semicolons")
                .contains("--separator");

        assertThat(importBytes(text, "--no-header", "--key", "1", "--separator", ";").exitCode())
                .isZero();
        assertThat(scan()).startsWith("7\t{\"1\":\"7\",\"2\":\"1,5\"}\n");
    }

    @Test
    void linesBeforeTheTable_thatCouldBeItsOwn_areSkippedOnRequest() throws IOException {
        byte[] text = ("Prices, May, 2026\n" + PLAIN).getBytes(StandardCharsets.UTF_8);

        Cli.Result result = importBytes(text);

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("if line 2 is the header, use --skip-lines 1\n");

        assertThat(importBytes(text, "--skip-lines", "1").exitCode()).isZero();

        assertThat(scan()).isEqualTo(STORED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"id\":1,\"at\":[1.50,{}]}\n\n{\"id\":2,\"at\":\"a \\\" } b\"}\n",
                "{\"id\":1,\"at\":[1.50,{}]}\r{\"id\":2,\"at\":\"a \\\" } b\"}\r",
                "[{\"id\":1,\"at\":[1.50,{}]},{\"id\":2,\"at\":\"a \\\" } b\"}]",
                """
                [
                  {
                    "id": 1,
                    "at": [1.50, {}]
                  },
                  {
                    "id": 2,
                    "at": "a \\" } b"
                  }
                ]
                """,
                "{\n\"id\": 1,\n\"at\": [1.50, {}]\n}\n{\n\"id\": 2,\n\"at\": \"a \\\" } b\"\n}\n",
                "[\r{\r\"id\": 1,\r\"at\": [1.50, {}]\r},\r{\"id\":2,\"at\":\"a \\\" } b\"}\r]"
            })
    void json_isRead_inAnyArrangement(String text) throws IOException {
        Cli.Result result = importBytes(text.getBytes(StandardCharsets.UTF_8));

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(scan())
                .isEqualTo(
                        "1\t{\"id\":1,\"at\":[1.50,{}]}\n2\t{\"id\":2,\"at\":\"a \\\\\" } b\"}\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"id\":1,\n\"sizes\":[10\n20]}", "{\"id\":1,\n\"price\": 1 250\n}"})
    void numbersWithSpaceBetweenThem_doNotBecomeOne(String text) throws IOException {
        Cli.Result result = importBytes(text.getBytes(StandardCharsets.UTF_8));

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 1: not JSON");
    }

    /** As {@code cat a.gz b.gz} makes them. The first ends where a buffer does, too. */
    @Test
    void gzipOfSeveralParts_isReadToItsEnd() throws IOException {
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        Random random = new Random(1);
        for (int part = 0; part < 200; part++) {
            try (OutputStream gzip = new GZIPOutputStream(parts)) {
                byte[] noise = new byte[random.nextInt(400)];
                random.nextBytes(noise);
                String digits = HexFormat.of().formatHex(noise);
                gzip.write(
                        ("{\"id\":" + (1_000 + part) + ",\"noise\":\"" + digits + "\"}\n")
                                .getBytes(StandardCharsets.UTF_8));
            }
        }

        assertThat(importBytes(parts.toByteArray()).exitCode()).isZero();
        assertThat(scan()).hasLineCount(200);
    }

    @Test
    void arrayThatIsCutOff_isAnError() throws IOException {
        Cli.Result result =
                importBytes("[{\"id\":1},\n{\"id\":2}".getBytes(StandardCharsets.UTF_8));

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err())
                .contains("line 2: not JSON: the end is missing; records stored before it: 2");
    }

    @Test
    void itemThatIsNoObject_isSkippedAlone() throws IOException {
        byte[] text = "[{\"id\":1},1,\"], \",{\"id\":2},null]".getBytes(StandardCharsets.UTF_8);

        Cli.Result result = importBytes(text, "--skip-bad");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains(": 3 malformed records skipped");
        assertThat(scan()).hasLineCount(2);
    }

    /** A program that was killed leaves such lines, and goes on behind them. */
    @Test
    void linesOfJsonThatAreCutOff_areSkipped_alsoTheSecond() throws IOException {
        Path file = temp.resolve("log.jsonl");
        Files.writeString(file, "{\"id\":1}\n\"id\":2}\n{\"id\":\n{\"id\":4}\n");

        Cli.Result result = Cli.run("import", store, file, "--key", "id", "--skip-bad");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err()).contains(": 2 malformed records skipped");
        assertThat(scan()).hasLineCount(2);
    }

    @Test
    void workbook_isRefused_withWhatToDo() throws IOException {
        Cli.Result result = importBytes(new byte[] {'P', 'K', 3, 4, 20, 0});

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("save the sheet as CSV");
    }

    @Test
    @Needs(POSIX_NAMES)
    void severalFiles_andPatterns_areReadEachWithItsHeader() throws IOException {
        Files.writeString(temp.resolve("a-1.csv"), "id,name\n1,Ada\n");
        Files.writeString(temp.resolve("a-2.csv"), "name;id\nBo;2\n");
        Path last = Files.writeString(temp.resolve("b.jsonl"), "{\"id\":3}\n");

        Cli.Result result = Cli.run("import", store, temp.resolve("a-*.csv"), last, "--key", "id");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).startsWith("3 records, ");
        assertThat(scan())
                .isEqualTo(
                        """
                        1\t{"id":"1","name":"Ada"}
                        2\t{"name":"Bo","id":"2"}
                        3\t{"id":3}
                        """);
    }

    @Test
    void slipInALaterFile_storesNothing() throws IOException {
        Path good = Files.writeString(temp.resolve("good.csv"), PLAIN);
        Path other = Files.writeString(temp.resolve("other.csv"), "a,b\n1,2\n");

        Cli.Result result = Cli.run("import", store, good, other, "--key", "id");

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("other.csv: there is no column 'id'").contains("a, b");
        assertThat(store).doesNotExist();
    }

    @Test
    void numbersAndTimesInKeys_sortAsWhatTheyAre() throws IOException {
        String text = "n,at\n10,2026-03-01 14:30\n9,2026-03-01T14:30:00+01:00\n9,1772375400\n";

        Cli.Result result =
                Cli.runWithInput(
                        text.getBytes(StandardCharsets.UTF_8),
                        "import",
                        store,
                        "-",
                        "--number-key",
                        "n",
                        "--time-key",
                        "at");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(scan().lines().map(line -> line.substring(0, line.indexOf('\t'))))
                .containsExactly(
                        "00000000000000000009/2026-03-01T13:30:00.000000000Z",
                        "00000000000000000009/2026-03-01T14:30:00.000000000Z",
                        "00000000000000000010/2026-03-01T14:30:00.000000000Z");
    }

    @Test
    void export_ofKeysThatAnImportWouldNotMake_isReadAgain() throws IOException {
        Cli.run("put", store, "a/b/c", "{\"from\":\"a\",\"to\":\"b/c\"}");
        Cli.run("put", store, "x/", "{\"from\":\"x\",\"to\":\"\"}");
        String before = scan();
        Path file = temp.resolve("export.csv");
        Cli.run("export", store, "--output", file);
        Cli.run("delete", store, "--all");

        assertThat(Cli.run("import", store, file).exitCode()).isZero();

        assertThat(scan()).isEqualTo(before).hasLineCount(2);
    }

    @Test
    void fieldBeyondSixteenMegabytes_isRead() throws IOException {
        String value = "x".repeat((16 << 20) + 1);

        Cli.Result result =
                Cli.runWithInput(
                        ("key,value\nk," + value + "\n").getBytes(StandardCharsets.UTF_8),
                        "import",
                        store,
                        "-");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(Cli.run("get", store, "k", "--raw").outBytes()).hasSize(value.length());
    }

    private Cli.Result importBytes(byte[] bytes, String... more) throws IOException {
        Path file = Files.write(temp.resolve("file.csv"), bytes);
        boolean hasKey = List.of(more).contains("--key");
        var arguments = new ArrayList<Object>(List.of("import", store, file));
        arguments.addAll(hasKey ? List.of() : List.of("--key", "id"));
        arguments.addAll(List.of(more));
        return Cli.run(arguments.toArray());
    }

    private String scan() {
        return Cli.run("scan", store).out();
    }
}
