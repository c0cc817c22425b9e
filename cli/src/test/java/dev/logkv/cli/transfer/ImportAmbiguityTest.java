package dev.logkv.cli.transfer;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ambiguous input is read correctly, refused with the option that decides, or read with a warning.
 */
class ImportAmbiguityTest {

    private final Imports imports;

    ImportAmbiguityTest(@TempDir Path temp) {
        imports = new Imports(temp);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1,5;2,5;3,5\n4,5;5,5;6,5\n",
                "a;1,5\nc;2,5\ne;3,1;\n",
                "a, b, c\tx\nd, e, f\ty\n",
                "1,Ada,a;b;c;d\n2,\"Bob\",e;f;g;h\n"
            })
    void separatorsThatFitEquallyWell_areRefused(String text) {
        Cli.Result result = imports.run(text, "--no-header", "--key", "1");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("choose with --separator");
        assertThat(imports.store()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"17,2.5\n18,3.5\n", "1,Ada\n2,Bo\n", "7,Ada\n1,Bo\n", "5,0,0\n6,1,2\n"})
    void valuesInPlaceOfAHeader_nameTheOption(String text) {
        assertThat(imports.run(text, "--key", "1").err()).contains("no header, use --no-header");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"Heroes\"", "\"Weird\" Al", "\"Open"})
    void quoteThatMayBeText_namesTheOption(String field) {
        assertThat(imports.run("id\tname\n1\t" + field + "\n", "--key", "id").err())
                .contains("line 2", "--no-quotes")
                .doesNotContain("--skip-bad");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"keyHex\":\"00ff\",\"value_hex\":\"76\"}",
                "{\"key_hex\":\"00ff\",\"valueHex\":\"76\"}",
                "keyHex,valueHex\n00ff,76",
                "key_hex,value\n00ff,v"
            })
    void hexNames_areReadInBothSpellings(String text) {
        assertThat(imports.run(text).err()).isEmpty();
        assertThat(imports.scan("--hex")).containsExactly("00ff 76");
    }

    @Test
    void hourStamp_endsTheImport_untilTheFormatIsGiven() {
        String text = "at,n\n2025063023,1\n";

        Cli.Result result = imports.run(text, "--time-key", "at", "--skip-bad", "--dry-run");

        // From 2033 on, this is a warning. TimeKeyTest checks the refusal, with a fixed date.
        assertThat(result.err()).contains("--time-format yyyyMMddHH", "--time-format seconds");

        imports.run(text, "--time-key", "at", "--time-format", "yyyyMMddHH");
        assertThat(imports.scan("--keys")).containsExactly("2025-06-30T23:00:00.000000000Z");
    }

    @Test
    void orderedDuplicates_keepTheOrderOfTheFile_andNumberPointsToThem() {
        List<String> rows =
                IntStream.rangeClosed(1, 12).mapToObj(i -> "k {'id':'k','n':'" + i + "'}").toList();
        String text =
                IntStream.rangeClosed(1, 12)
                        .mapToObj(i -> "k," + i)
                        .collect(joining("\n", "id,n\n", "\n"));

        imports.run(text, "--key", "id", "--on-duplicate", "ordered");
        Cli.Result numbered =
                imports.run(text, "--key", "id", "--on-duplicate", "number", "-b", "old");

        assertThat(imports.scan("--keys")).startsWith("k", "k/0000000002");
        assertThat(imports.scan().stream().map(row -> row.replaceFirst("/\\d+", "")))
                .isEqualTo(rows);
        assertThat(imports.scan("--keys", "-b", "old"))
                .startsWith("k", "k/10", "k/11", "k/12", "k/2");
        assertThat(numbered.err()).contains("--on-duplicate ordered");
    }
}
