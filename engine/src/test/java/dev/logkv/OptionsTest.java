package dev.logkv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the defaults and validation of the options {@code freeSpaceFloor} and {@code resources}.
 */
class OptionsTest {

    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"32, 1", "900, 28", "3072, 96", "1000000, 96"})
    void freeSpaceFloor_unset_isAPartOfTheDevice(long deviceMib, long floorMib) {
        Options options = Options.defaults();

        assertThat(options.freeSpaceFloor(deviceMib * MIB) / MIB).isEqualTo(floorMib);
        assertThat(options.freeSpaceFloor()).as("as release 0.1.0 has it").isEqualTo(96 * MIB);
    }

    @Test
    void freeSpaceFloor_set_isKeptOnAnyDevice() {
        Options options = Options.builder().freeSpaceFloor(500 * MIB).build();

        assertThat(options.freeSpaceFloor(100 * MIB)).isEqualTo(500 * MIB);
        assertThat(options.toString()).contains("freeSpaceFloor=524288000,");
    }

    @Test
    void toString_unsetFloor_isNoNumber() {
        assertThat(Options.defaults().toString())
                .startsWith("Options[durability=BUFFERED, syncInterval=PT1S, segmentBytes=67108864")
                .contains("freeSpaceFloor=default");
    }

    @Test
    void resources_notChosen_areThoseOfAllStores() {
        Options defaults = Options.defaults();
        assertThat(defaults.resources()).isSameAs(Resources.shared());
    }

    @Test
    void resources_withTooLittleMemoryOrMadeElsewhere_areRefused() {
        assertThatThrownBy(() -> Resources.own(1_000))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1,000")
                .hasMessageContaining("1,048,576");
        Options options = Options.builder().resources(() -> MIB).build();
        assertThatThrownBy(() -> LogKV.inMemory(options))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Resources.own()");
    }
}
