package dev.logkv.cli.export;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the quoting and writing of CSV fields. */
@Tag("text")
class CsvRecordWriterTest {

    private final ByteArrayOutputStream file = new ByteArrayOutputStream();

    @Test
    void quotes_areWhereTheyAreNeeded() throws IOException {
        assertThat(line("#a", "#b", "", "c d", "e,f", "g\"h", "i\n", "j\r"))
                .isEqualTo("\"#a\",#b,,c d,\"e,f\",\"g\"\"h\",\"i\n\",\"j\r\"\n");
        assertThat(line("\ufeffa", "\ufeffb")).isEqualTo("\"\ufeffa\",\ufeffb\n");
    }

    @Test
    void fieldsLongerThanTheBuffer_areWritten() throws IOException {
        for (int length = (64 << 10) - 3; length < (64 << 10) + 3; length++) {
            String plain = "x".repeat(length);
            assertThat(line("a", plain, "b")).isEqualTo("a," + plain + ",b\n");
            String quotes = "\"".repeat(length);
            assertThat(line("a", quotes, "b")).isEqualTo("a,\"" + quotes + quotes + "\",b\n");
        }
    }

    private String line(String... fields) throws IOException {
        file.reset();
        // The header is written like any other line.
        var dialect = new CsvRecordWriter.Dialect(',', null, false, false);
        new CsvRecordWriter(file, new CsvShape.Table(List.of(fields), List.of()), dialect).close();
        return file.toString(StandardCharsets.UTF_8);
    }
}
