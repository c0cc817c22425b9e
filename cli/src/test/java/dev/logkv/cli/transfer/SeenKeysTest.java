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
        try (var seen = new SeenKeys(memoryBytes)) {
            assertThat(addAll(seen, first, "a")).containsOnly(Match.NEW);
            assertThat(addAll(seen, first, "b")).containsOnly(Match.DIFFERENT);
            assertThat(addAll(seen, first, "a")).containsOnly(Match.EQUAL);
            assertThat(seen.add(new Entry(new byte[0], new byte[0], null))).isEqualTo(Match.NEW);
            assertThat(seen.add(new Entry(new byte[1], new byte[0], null))).isEqualTo(Match.NEW);
            assertThat(seen.add(new Entry(new byte[0], new byte[0], Instant.ofEpochSecond(1))))
                    .isEqualTo(Match.DIFFERENT);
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
