package dev.logkv.cli.migrate.read;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cli.migrate.report.Refusal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the comparison of JSON documents by value. */
class DocumentsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"a\":1,\"b\":{\"c\":2,\"d\":3}} | {\"b\":{\"d\":3,\"c\":2}, \"a\":1} | true",
                "[1e2,0.10000000000000001,\"\\/\"] | [100.0,0.1,\"/\"]                  | true",
                "{\"a\":1,\"b\":2}                 | {\"a\":2,\"b\":1}                  | false",
                "{\"a\":null}                      | {}                                 | false",
                "[1,2]                             | [2,1]                              | false",
                "[[1],2]                           | [[1,2]]                            | false",
                "[]                                | {}                                 | false",
                "2                                 | 2.0                                | false",
                "2                                 | \"2\"                              | false",
                "9007199254740993                  | 9007199254740992                   | false",
                "1e400                             | 2e400                              | false"
            })
    void areEqual_ignoresOnlySpellingAndTheOrderOfMembers(
            String first, String second, boolean areEqual) {
        assertThat(areEqual(first, second)).isEqualTo(areEqual);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[1", "1 1", "{\"a\"}"})
    void areEqual_invalidText_isRefused(String text) {
        assertThatThrownBy(() -> areEqual(text, "1")).isInstanceOf(Refusal.class);
    }

    private static boolean areEqual(String first, String second) {
        return Documents.areEqual(first.getBytes(UTF_8), second.getBytes(UTF_8));
    }
}
