package dev.logkv.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code export --spreadsheet} protects text that a spreadsheet would convert. */
@Tag("text")
class ExportSpreadsheetTest {

    private static final List<String> FORMULAS =
            List.of("=1+1", "+49301234", "-1+2", "-A1", "@SUM(A1)");
    private static final List<String> CONVERTED =
            List.of(
                    "007",
                    "-007",
                    "-0.0",
                    "0.000000000000226515881",
                    "123456789012",
                    "0.1234567890123456",
                    "1e5",
                    "-1.5e-3",
                    "-",
                    "2026-03-01",
                    "1/2",
                    "12:30",
                    "SEPT1",
                    "March 3",
                    "0.415",
                    "-1234.567",
                    "wahr",
                    "VRAI",
                    "Ложь",
                    "out 2020",
                    "Mon Jan 5 2020",
                    "R$ 5",
                    "5%",
                    "$5",
                    "(5)",
                    " 5",
                    ".5",
                    "true",
                    "#N/A",
                    " =1",
                    "'a");
    private static final List<String> UNCHANGED =
            List.of(
                    "",
                    "0",
                    "-5",
                    "-0.25",
                    "4411.99",
                    "12345678901",
                    "a=b",
                    "user42@example.com",
                    "May");

    @TempDir Path temp;

    @Test
    void convertedText_isAStringConstant_andOtherTextIsUnchanged() {
        for (List<String> texts : List.of(FORMULAS, CONVERTED)) {
            texts.forEach(text -> assertThat(field(text)).isEqualTo(quoted("=\"" + text + "\"")));
        }
        UNCHANGED.forEach(text -> assertThat(field(text)).isEqualTo(text));
        assertThat(field("a;=1")).isEqualTo("\"a;=1\"");
    }

    @Test
    void quotesLineBreaksAndLongText_stayInsideConstants() {
        assertThat(field("=\"&A1&\"")).isEqualTo(quoted("=\"=\"\"&A1&\"\"\""));
        assertThat(field("\r=1\n2")).isEqualTo(quoted("=\"\"&CHAR(13)&\"=1\"&CHAR(10)&\"2\""));
        assertThat(field("a\tb")).isEqualTo(quoted("=\"a\"&CHAR(9)&\"b\""));
        String first = "-" + "x".repeat(253);
        assertThat(field(first + "😀")).isEqualTo(quoted("=\"" + first + "\"&\"😀\""));
    }

    @Test
    void textTooLongForAFormula_getsAnApostrophe_andANotice() {
        String text = "=" + "x".repeat(9_000);

        assertThat(field(text)).isEqualTo("'" + text);
        put("k", List.of(text));
        assertThat(Cli.run("export", store(), "--spreadsheet").err()).contains("apostrophe");
    }

    @Test
    void keysAndColumnNames_areProtected_inTsvToo() {
        Cli.run("put", store(), "007", "{\"=a\":\"01\",\"n\":-2.5,\"z\":null}");

        assertThat(Cli.run("export", store(), "--spreadsheet").out())
                .startsWith("\ufeffkey,value\n" + quoted("=\"007\"") + ",");
        assertThat(Cli.run("export", store(), "--spreadsheet", "--values", "--format", "tsv").out())
                .isEqualTo(
                        "\ufeff%s\tn\tz\n%s\t-2.5\t\n"
                                .formatted(quoted("=\"=a\""), quoted("=\"01\"")));
        assertThat(Cli.run("export", store(), "--values", "--format", "tsv").err())
                .contains("(cells: 1); --spreadsheet");
        assertThat(Cli.run("export", store(), "--spreadsheet", "--format", "jsonl").exitCode())
                .isEqualTo(2);
    }

    @Test
    void withoutTheOption_bytesAreExact_andOnlyFormulasAreReported_once() {
        put("k", CONVERTED);
        put("k", UNCHANGED);
        assertThat(Cli.run("export", store()).err()).isEmpty();
        put("", FORMULAS);
        put("", List.of("\t=1"));

        Cli.Result result = Cli.run("export", store());

        FORMULAS.forEach(text -> assertThat(result.out()).contains(text + "," + text + "\n"));
        assertThat(result.err()).hasLineCount(1).contains("formulas (cells: 12); --spreadsheet");
        assertThat(Cli.run("export", store(), "--spreadsheet", "--decimal-point").err()).isEmpty();
        assertThat(Cli.run("export", store(), "--format", "jsonl").err()).isEmpty();
    }

    @Test
    void threeDecimalPlaces_areTextWithANotice_unlessTheDecimalMarkIsAPoint() {
        put("k", List.of("26.062", "-0.415", "-0.000", "007.125", "24.90"));

        Cli.Result anywhere = Cli.run("export", store(), "--spreadsheet");
        Cli.Result point = Cli.run("export", store(), "--spreadsheet", "--decimal-point");

        assertThat(anywhere.out()).contains(quoted("=\"26.062\""), quoted("=\"-0.415\""));
        assertThat(anywhere.err()).contains("sums omit (cells: 2)", "--decimal-point");
        assertThat(point.out())
                .contains(",26.062\n", ",-0.415\n", ",24.90\n")
                .contains(quoted("=\"-0.000\""), quoted("=\"007.125\""));
        assertThat(point.err()).isEmpty();
        assertThat(Cli.run("export", store(), "--decimal-point").exitCode()).isEqualTo(2);
    }

    private void put(String keyPrefix, List<String> texts) {
        try (LogKV db = LogKV.open(store())) {
            texts.forEach(text -> db.put((keyPrefix + text).getBytes(UTF_8), text.getBytes(UTF_8)));
        }
    }

    private static String field(String text) {
        var file = new ByteArrayOutputStream();
        var dialect = new CsvRecordWriter.Dialect(',', null, true, false);
        try (var writer = new CsvRecordWriter(file, new CsvShape.Text(), dialect)) {
            writer.write(new byte[] {'k'}, text.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String out = file.toString(UTF_8);
        return out.substring("\ufeffkey,value\nk,".length(), out.length() - 1);
    }

    private static String quoted(String field) {
        return '"' + field.replace("\"", "\"\"") + '"';
    }

    private Path store() {
        return temp.resolve("store");
    }
}
