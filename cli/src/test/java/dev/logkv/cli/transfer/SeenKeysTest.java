package dev.logkv.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Entry;
import dev.logkv.cli.transfer.SeenKeys.Match;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the set of keys with which an import detects duplicates. */
class SeenKeysTest {

    @ParameterizedTest
    @CsvSource({"0, 1000000", "10000, 1000000", "0, 0", "10000, 0"})
    void add_sortedOrNot_inMemoryOrAFile_findsEachRepeat(int first, long memoryBytes) {
        try (var seen = new SeenKeys(false, memoryBytes)) {
            assertThat(addAll(seen, first, "a")).containsOnly(Match.NEW);
            assertThat(addAll(seen, first, "b")).containsOnly(Match.DIFFERENT);
            assertThat(addAll(seen, first, "a")).containsOnly(Match.EQUAL);
            assertThat(seen.add(new Entry(new byte[0], new byte[0], null))).isEqualTo(Match.NEW);
            assertThat(seen.add(new Entry(new byte[1], new byte[0], null))).isEqualTo(Match.NEW);
            assertThat(seen.add(new Entry(new byte[0], new byte[0], Instant.ofEpochSecond(1))))
                    .isEqualTo(Match.DIFFERENT);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"a":1,"b":[2,3]}     | { "b": [2, 3], "a": 1 } | EQUAL
                    {"a":"\\\\","b":"\\""} | {"b":"\\"","a":"\\\\"}  | EQUAL
                    {"a":1,"b":2}         | {"a":2,"b":1}           | DIFFERENT
                    {"a":[1,2,3,4]}       | {"a":[1,3,2,4]}         | DIFFERENT
                    {"a":"1,2,3,4"}       | {"a":"1,3,2,4"}         | DIFFERENT
                    {"a":"\\" b"}         | {"a":"\\"b"}            | DIFFERENT
                    {"a":{"b":1},"c":2}   | {"a":{"b":1,"c":2}}     | DIFFERENT
                    """)
    void add_ofObjects_ignoresOnlySpacingAndMemberOrder(String first, String second, Match match) {
        try (var seen = new SeenKeys(true)) {
            seen.add(new Entry(new byte[1], first.getBytes(UTF_8), null));

            assertThat(seen.add(new Entry(new byte[1], second.getBytes(UTF_8), null)))
                    .isEqualTo(match);
        }
    }

    private static Match[] addAll(SeenKeys seen, int first, String value) {
        return IntStream.range(first, first + 5000)
                .mapToObj(i ->
                        seen.add(
                                new Entry(
                                        ("a key of some length/" + i).getBytes(UTF_8),
                                        value.getBytes(UTF_8),
                                        null)))
                .toArray(Match[]::new);
    }
}
