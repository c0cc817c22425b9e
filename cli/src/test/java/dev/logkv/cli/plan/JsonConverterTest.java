package dev.logkv.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.record.BadRecordException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how JSON lines become records, and how malformed lines are reported. */
@Tag("text")
class JsonConverterTest {

    @Test
    void line_isTheValue_underTheJoinedMembers() throws Exception {
        assertThat(
                        read(
                                """
                                {"id":7, "at":"eu","x":{"id":1},"y":[1,2]}\r

                                {"at":"us","id":1.50}\
                                """,
                                "at",
                                "id"))
                .containsExactly(
                        "eu/7={\"id\":7, \"at\":\"eu\",\"x\":{\"id\":1},\"y\":[1,2]}",
                        "us/1.50={\"at\":\"us\",\"id\":1.50}");
    }

    @Test
    void malformedLines_areBad_andTheNextIsRead() throws Exception {
        List<String> seen =
                read(
                        """
                        {"id":1}
                        {"id":
                        [1]
                        {"id":2} {"id":3}
                        {"other":1}
                        {"id":null}
                        {"id":1,"id":2}
                        {"id":"\\ud800"}
                        {"id":4}
                        """,
                        "id");

        assertThat(seen).hasSize(9);
        assertThat(seen.get(0)).isEqualTo("1={\"id\":1}");
        assertThat(seen.get(1)).startsWith("!line 2: not JSON (column ");
        assertThat(seen.get(2)).isEqualTo("!line 3: not a JSON object");
        assertThat(seen.get(3)).isEqualTo("!line 4: more than one JSON object");
        assertThat(seen.get(4))
                .isEqualTo("!line 5: no member 'id' for the key; the members are: other");
        assertThat(seen.get(5)).startsWith("!line 6: no member 'id' for the key");
        assertThat(seen.get(6)).startsWith("!line 7: not JSON").containsIgnoringCase("duplicate");
        assertThat(seen.get(7)).startsWith("!line 8: an unpaired surrogate");
        assertThat(seen.get(8)).isEqualTo("4={\"id\":4}");
    }

    @Test
    void whatOthersAddToJson_isNamed_withoutTheOptionsOfALibrary() throws Exception {
        List<String> seen = read("{\"id\":1,\"a\":NaN}\n{\"id\":2, /* b */ \"a\":1}\n", "id");

        assertThat(seen.get(0)).contains("'NaN'").doesNotContain("enable", "ALLOW");
        assertThat(seen.get(1)).contains("comment").doesNotContain("enabled", "ALLOW");
    }

    @Test
    void bytesThatAreNotUtf8_areBad() throws Exception {
        byte[] bytes = "{\"id\":\"x\"}\n{\"id\":\"y\"}\n".getBytes(StandardCharsets.UTF_8);
        bytes[7] = (byte) 0xc0;

        assertThat(Readers.drain(Readers.jsonl(bytes, List.of("id"))::next))
                .containsExactly(
                        "!" + BadRecordException.notText("line 1", bytes).getMessage(),
                        "y={\"id\":\"y\"}");
    }

    @Test
    void exportedLines_needNoKey() throws Exception {
        List<String> seen =
                read(
                        """
                        {"key":"k","value":"v"}
                        {"key_hex":"6b","value":""}
                        {"key":"","value_hex":"76"}
                        {"value":"v"}
                        {"key":"k"}
                        {"key_hex":"6","value":"v"}
                        """);

        assertThat(seen)
                .startsWith(
                        "k=v",
                        "k=",
                        "=v",
                        "!line 4: neither 'key' nor 'key_hex'; other JSON needs --key",
                        "!line 5: neither 'value' nor 'value_hex'; other JSON needs --key");
        assertThat(seen).hasSize(6);
        assertThat(seen.getLast()).startsWith("!line 6: key_hex is not hexadecimal");
    }

    private static List<String> read(String json, String... keyMembers)
            throws IOException, BadRecordException {
        return Readers.drain(
                Readers.jsonl(json.getBytes(StandardCharsets.UTF_8), List.of(keyMembers))::next);
    }
}
