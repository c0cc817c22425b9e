package dev.logkv.cli.transfer;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.build.ChildJvm;
import dev.logkv.cli.Cli;
import dev.logkv.cli.Main;
import dev.logkv.cli.record.RecordLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Input that is too long, too wide or too deep. */
@Tag("slow")
class InputLimitsTest {

    private final Imports imports;

    InputLimitsTest(@TempDir Path temp) {
        imports = new Imports(temp);
    }

    private static final String PUT =
            "{\"op\":\"put\",\"key\":\"0\",\"value\":\"v\"}\n{\"commit\":1}\n";

    /** The input throws the error at the place where the heap would run out. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "import - --key id --skip-bad|id,v~0,ok~1,|x|0",
                "import - --key id --skip-bad|id,v~0,ok~1,\"|x~|0",
                "import - --key id --skip-bad|[~{\"id\":0},~{\"id\":1,\"v\":\"|x|0",
                "import - --skip-bad|VERSION=3~type=btree~database=|x|''",
                "write -|PUT{\"op\":\"|x|0",
                "shell|put 0 v~get 0~put 1|x|0"
            })
    void lineThatExhaustsTheHeap_isAShortageOfMemory_withItsNumber(
            String command, String start, String rest, String stored) {
        InputStream exhausted =
                new InputStream() {
                    @Override
                    public int read() {
                        throw new OutOfMemoryError("Java heap space");
                    }
                };
        var arguments = new ArrayList<Object>(List.of(command.split(" ")));
        arguments.add(1, imports.store());
        byte[] beginning = bytes(start.replace("PUT", PUT) + rest.repeat(2 << 20));

        Cli.Result result =
                Cli.runWithInput(
                        new SequenceInputStream(new ByteArrayInputStream(beginning), exhausted),
                        arguments.toArray());

        assertThat(result.exitCode()).as(result.err()).isEqualTo(4);
        assertThat(result.err()).contains("line 3", "not enough memory").doesNotContain("skip");
        assertThat(String.join(",", imports.scan("--keys"))).isEqualTo(stored);
    }

    /** In a JVM of its own, to show that a heap that is really full leaves room for the report. */
    @Test
    void endlessLine_inASmallHeap_isAShortageOfMemory_withItsNumber() throws Exception {
        List<String> line =
                ChildJvm.command(
                        System.getProperty("java.class.path"),
                        Main.class,
                        List.of("-Xmx48m"),
                        "import",
                        imports.store().toString(),
                        "-",
                        "--key=id",
                        "--skip-bad");
        Path said = imports.directory().resolve("said");
        Process process =
                new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile())
                        .start();
        try {
            assertThatThrownBy(() ->
                            endless("id,v~0,ok~1,", "x").transferTo(process.getOutputStream()))
                    .isInstanceOf(IOException.class);
            assertThat(process.waitFor()).as(Files.readString(said)).isEqualTo(4);
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readString(said))
                .contains("line 3", "not enough memory")
                .doesNotContain("skip");
        assertThat(imports.scan("--keys")).containsExactly("0");
    }

    /** What stands between objects is not kept in memory, so only the limit ends it. */
    @Test
    void endlessLineOfCommas_endsAtTheLimit() {
        Cli.Result result =
                Cli.runWithInput(
                        endless("[~{\"id\":0},~", ","),
                        "import",
                        imports.store(),
                        "-",
                        "--key",
                        "id",
                        "--skip-bad");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 3: longer than the limit of 256 MiB");
        assertThat(imports.scan("--keys")).containsExactly("0");
    }

    @Test
    void moreLinesToSkipThanThereAre_isAnEmptyFile() {
        Cli.Result result = imports.run("id\n1\n", "--key", "id", "--skip-lines", "9");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("empty");
    }

    @Test
    void wideTable_isImported_andItsMessagesAreShort() {
        String names = IntStream.range(0, 20_000).mapToObj(i -> "c" + i + ";").collect(joining());
        String row = "x;".repeat(20_000) + "7\n";

        assertThat(imports.run(names + "id\n" + row, "--key", "nope").err())
                .contains("c0, c1", "and 19,971 more")
                .hasSizeLessThan(1_000);
        assertThat(imports.run(names + "c19999\n" + row, "--key", "c0").err())
                .contains("same name, 'c19999'")
                .hasSizeLessThan(1_000);

        imports.run(names + "id\n" + row, "--key", "id");
        assertThat(imports.scan()).singleElement().asString().endsWith("'c19999':'x','id':'7'}");
    }

    @Test
    void limitsOfJson_areNamedInPlainWords() {
        assertThat(problemOf("[".repeat(600) + "]".repeat(600)))
                .contains("deeper than the limit of 500 levels;");
        assertThat(problemOf("1".repeat(2_000)))
                .contains("number longer than the limit of 1,000 digits;");
        assertThat(problemOf("{\"" + "n".repeat(60_000) + "\":1}"))
                .contains("name longer than the limit");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[1}",
                "+1",
                "01",
                ".5",
                "'a'",
                "Infinity",
                "\"\\q\"",
                "1}]",
                "\u001e1",
                "[1,]"
            })
    void badJson_isDescribedWithoutNamesOfTheLibrary(String value) {
        assertThat(problemOf(value))
                .contains("not JSON")
                .doesNotContain("`", "Feature", "Source", "ALLOW");
    }

    private String problemOf(String value) {
        return imports.run("{\"id\":1,\"v\":" + value + "}\n", "--key", "id", "--format", "jsonl")
                .err();
    }

    /**
     * Returns a start and a text repeated far beyond the limit; a tilde stands for a line break.
     */
    private static InputStream endless(String start, String repeated) {
        byte[] block = bytes(repeated.repeat(32 << 10));
        var blocks = new ArrayList<InputStream>();
        blocks.add(new ByteArrayInputStream(bytes(start)));
        while ((long) blocks.size() * block.length < 2L * RecordLimits.TEXT_RECORD_BYTES_MAX) {
            blocks.add(new ByteArrayInputStream(block));
        }
        return new SequenceInputStream(Collections.enumeration(blocks));
    }

    private static byte[] bytes(String text) {
        return text.replace('~', '\n').getBytes(StandardCharsets.UTF_8);
    }
}
