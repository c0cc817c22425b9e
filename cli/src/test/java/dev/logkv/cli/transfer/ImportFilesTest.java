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
@Tag("slow")
@Tag("portable")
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
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void byteOrderMark_givesTheEncoding_whateverTheOption(String encoding) throws IOException {
        Path file =
                Files.writeString(
                        temp.resolve("t.csv"), "\ufeff" + PLAIN, Charset.forName(encoding));

        Cli.Result result =
                Cli.run("import", store, file, "--key", "id", "--encoding", "windows-1252");

        assertThat(result.out()).contains("read " + file + " as " + encoding);
        assertThat(scan()).isEqualTo(STORED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "windows-1252", "x-MacRoman"})
    void otherEncoding_needsItsOption(String encoding) throws IOException {
        Path file = Files.writeString(temp.resolve("t.csv"), PLAIN, Charset.forName(encoding));

        assertThat(Cli.run("import", store, file, "--key", "id", "--skip-bad").err())
                .containsPattern("line \\d: not valid text.*--encoding.*workbook as CSV");
        assertThat(store).doesNotExist();

        assertThat(Cli.run("import", store, file, "--key", "id", "--encoding", encoding).exitCode())
                .isZero();
        assertThat(scan()).isEqualTo(STORED);
    }

    @Test
    void utf16_withoutAMark_needsItsByteOrder() throws IOException {
        Path file = Files.writeString(temp.resolve("t.csv"), PLAIN, StandardCharsets.UTF_16LE);

        assertThat(
                        Cli.run(
                                        "import",
                                        store,
                                        file,
                                        "--no-header",
                                        "--key",
                                        "1",
                                        "--encoding",
                                        "UTF-16")
                                .err())
                .contains("UTF-16LE or UTF-16BE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--skip-bad", "--encoding=US-ASCII"})
    void byteOfAnotherEncoding_farIntoAFile_stopsTheImportAtItsLine(String option)
            throws IOException {
        String text = "id,name\n" + "1,plain\n".repeat(5_000) + "2,Mu\u00f1oz\n";
        Path file = Files.writeString(temp.resolve("t.csv"), text, StandardCharsets.ISO_8859_1);

        Cli.Result result = Cli.run("import", store, file, "--key", "id", option);

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 5002: not valid text");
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

    @Test
    void gzipThatOtherDataFollows_fails() throws IOException {
        byte[] zipped = gzip(numbers());
        byte[] followed = Arrays.copyOf(zipped, zipped.length + 100);
        followed[followed.length - 1] = 'x';

        Cli.Result result = importBytes(followed);

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("other data follows it", "before it: 9,000");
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
