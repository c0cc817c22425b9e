package dev.logkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a server collects its old generation. */
class EarlyCollectionTest {

    @ParameterizedTest
    @CsvSource({
        "96, 0, false",
        "97, 0, true",
        "120, 30, false",
        "1400, 1000, false",
        "1501, 1000, true"
    })
    void isDue_growthSinceTheLastCollection_isWeighedAgainstTheLiveBytes(
            long usedMib, long liveMib, boolean isDue) {
        assertThat(EarlyCollection.isDue(usedMib << 20, liveMib << 20)).isEqualTo(isDue);
    }
}
