package dev.logkv.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only what an import would store byte for byte counts as a row. */
class ColumnsTest {
    @Test
    void decode_ofAnEncodedRow_returnsIt() {
        for (String text : List.of("", "x", "\"", "\n", "\u007f", "\u00e9/", "\ud83d\ude00")) {
            var row = new Columns(List.of("a", "b" + text), List.of(text, "1"));
            byte[] stored = Columns.encode(row.names(), row.values());

            assertThat(Columns.decode(stored)).isEqualTo(row);
            assertThat(text.chars().anyMatch(c -> c == '"' || c < ' '))
                    .as("escapes only what JSON requires")
                    .isEqualTo(new String(stored, UTF_8).contains("\\"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'a':1}",
                "{'a':  1}",
                "{'a':1,'b':  'x'}",
                "{'a': 1 ,'b':'x'}",
                "{'a':null}",
                "{'a': 'x'}",
                "{'a':'x'} ",
                "{'a':'\\u0078'}",
                "{'a':'\\\\N'}",
                "{'a':'\\ud800'}",
                "{'a':1,'':  ''}"
            })
    void decode_ofOtherJson_returnsNull(String json) {
        assertThat(Columns.decode(json.replace('\'', '"').getBytes(UTF_8))).isNull();
    }
}
