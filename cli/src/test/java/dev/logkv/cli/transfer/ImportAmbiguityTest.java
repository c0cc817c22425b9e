package dev.logkv.cli.transfer;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.nio.charset.StandardCharsets;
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

    private static final String OPEN_QUOTE =
            "id\tname\tn\n1\t\"Big\t7\n2\tMid\t8\n3\tPipe 2\"\t9\n";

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

    @Test
    void separatorThatFitsMoreRows_wins_withAWarningIfAnotherIsInAll() {
        String lists = "1,Ada,London,a|b\n2,Bob,Paris,c\n3,Cy,Rome,d|e\n";

        assertThat(imports.run(lists, "--no-header", "--key", "1").err()).isEmpty();
        assertThat(imports.scan("--keys")).containsExactly("1", "2", "3");
        assertThat(imports.run("4,a;2\n5,b;3;x\n6,c;4\n", "--no-header", "--key", "1").err())
                .contains("by commas, but every row also has semicolons", "--separator");
        assertThat(imports.run("7;x;1,5\n8;y;2,5\n", "--no-header", "--key", "1").err())
                .contains("by semicolons, but every row also has commas");
    }

    @Test
    void raggedLine_doesNotChangeTheSeparator() {
        imports.run("a;1\nb\nc;3\nd;4\n", "--no-header", "--key", "1", "--skip-bad");

        assertThat(imports.scan("--keys")).containsExactly("a", "c", "d");
    }

    @Test
    void separatorInsideQuotes_isNoCandidate() {
        imports.run("1,x,\"a;b\"\n2,y,\"c;d\"\n", "--no-header", "--key", "1");

        assertThat(imports.scan()).contains("2 {'1':'2','2':'y','3':'c;d'}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"17,2.5\n18,3.5\n", "1,Ada\n2,Bo\n", "7,Ada\n1,Bo\n", "5,0,0\n6,1,2\n"})
    void valuesInPlaceOfAHeader_nameTheOption(String text) {
        assertThat(imports.run(text, "--key", "1").err()).contains("no header, use --no-header");
    }

    @Test
    void exportOfNumberedColumns_isReadWithoutAWarning() {
        assertThat(imports.run("1,2\na,b\n", "--key", "1").err()).isEmpty();
    }

    @Test
    void columns_areListed_belowATitleOfSeveralCells() {
        assertThat(
                        imports.run("From,Census,\n\nAs of,May,\n\nid,town,men,women,\n1,A,2,3,\n")
                                .err())
                .endsWith("the columns are: id, town, men, women\n");
    }

    @Test
    void quoteThatJoinsRows_isRefused_andEitherOptionDecides() {
        Cli.Result result = imports.run(OPEN_QUOTE, "--key", "id", "--skip-bad");

        assertThat(result.exitCode()).isEqualTo(5);
        assertThat(result.err()).contains("line 2: a quote joins", "--no-quotes", "--quotes");

        assertThat(imports.run(OPEN_QUOTE, "--key", "id", "--quotes").err()).isEmpty();
        assertThat(imports.scan("--keys")).containsExactly("1");

        imports.run(OPEN_QUOTE, "--key", "id", "--no-quotes");
        assertThat(imports.scan()).hasSize(3).startsWith("1 {'id':'1','name':'\\\\'Big','n':'7'}");
    }

    @Test
    void quoteThatJoinsRows_isRefused_belowAHeaderWithATrailingTab() {
        assertThat(imports.run(OPEN_QUOTE.replace("\tn\n", "\tn\t\n"), "--key", "id").err())
                .contains("line 2: a quote joins");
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
                "id\tname\n1\t\"a\r\nb\"\n2\t\"5\"\" pipe\"\n",
                "\"id\"\t\"name\"\n1\t\"a\"\n2\t\"b\"\n"
            })
    void quotingOfASpreadsheet_isReadWithoutAWarning(String text) {
        assertThat(imports.run(text, "--key", "id").err()).isEmpty();
        assertThat(imports.scan("--keys")).containsExactly("1", "2");
    }

    @Test
    void unnamedLastColumn_isKeptWhereItHasAValue() {
        Cli.Result result = imports.run("id,sum,,\n1,8,,\n2,9,,CR\n", "--key", "id");

        assertThat(result.err()).contains("line 3", "stored as '4'");
        assertThat(imports.scan())
                .containsExactly("1 {'id':'1','sum':'8'}", "2 {'id':'2','sum':'9','4':'CR'}");
    }

    @Test
    void unnamedLastColumn_canBeTheKey() {
        assertThat(imports.run("a,b,,\n1,2,x,\n", "--key", "3").err()).isEmpty();
        assertThat(imports.scan()).containsExactly("x {'a':'1','b':'2','3':'x'}");
    }

    @Test
    void straySeparator_isNotTakenForAnUnnamedColumn() {
        assertThat(imports.run("id,text,sum,\n1,Shop, Inc,8,\n", "--key", "id").err())
                .contains("line 2: 4 columns, but the first line names 3");
    }

    @Test
    void unnamedColumns_areFoundByNumber() {
        imports.run(",a\nx,1\n", "--key", "1");
        imports.run(",,2\ny,z,3\n", "--key", "1");

        assertThat(imports.scan())
                .containsExactly("x {'':'x','a':'1'}", "y {'1':'y','_2':'z','2':'3'}");
    }

    @Test
    void droppedMembers_areReported_alsoWhenQuiet() {
        Cli.Result result =
                imports.run(
                        """
                        {"key":"a","value":"1","expires":"2030-01-01T00:00:00Z"}
                        {"key":"b","value":"2"}
                        {"key":"c","keyHex":"64","value":"3","tags":[]}
                        """,
                        "--quiet");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("2 records", "not imported: expires, keyHex, tags;");
        assertThat(imports.scan()).containsExactly("a 1", "b 2", "c 3");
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
    void write_readsTheHexNamesOfExport() {
        String line = "{\"op\":\"put\",\"key_hex\":\"00ff\",\"value_hex\":\"76\"}";

        Cli.runWithInput(line.getBytes(StandardCharsets.UTF_8), "write", imports.store(), "-");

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
    void countsThatAllLookLikeDates_getAWarning() {
        Cli.Result result = imports.run("t\n2401011230\n2401011231\n", "--time-key", "t", "-q");

        assertThat(result.exitCode()).isZero();
        assertThat(result.err()).contains("column 't'", "--time-format seconds", "yyMMddHHmm");
    }

    @Test
    void detectedUnit_isInTheSummary() {
        assertThat(imports.run("at,n\n1570752011620,1\n", "--time-key", "at").out())
                .contains("column 'at' as milliseconds since 1970");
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
