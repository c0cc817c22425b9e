package dev.logkv.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the human-readable formats of sizes, durations and rates. */
@Tag("text")
class HumanizeTest {

    @Test
    void bytes_haveTheUnitThatFits() {
        assertThat(Humanize.bytes(0)).isEqualTo("0 bytes");
        assertThat(Humanize.bytes(1023)).isEqualTo("1,023 bytes");
        assertThat(Humanize.bytes(1024)).isEqualTo("1.0 KiB");
        assertThat(Humanize.bytes(64 << 20)).isEqualTo("64.0 MiB");
        assertThat(Humanize.bytes(Long.MAX_VALUE)).isEqualTo("8,388,608.0 TiB");
    }

    @Test
    void times_haveTheUnitThatFits() {
        assertThat(Humanize.time(0)).isEqualTo("0.00 us");
        assertThat(Humanize.time(1_234)).isEqualTo("1.23 us");
        assertThat(Humanize.time(1_234_567)).isEqualTo("1.23 ms");
        assertThat(Humanize.time(12_345_678_900L)).isEqualTo("12.35 s");
    }

    @Test
    void clock_showsHoursOnlyWhenThereAreAny() {
        assertThat(Humanize.clock(0)).isEqualTo("0:00");
        assertThat(Humanize.clock(61)).isEqualTo("1:01");
        assertThat(Humanize.clock(3_661)).isEqualTo("1:01:01");
    }

    @Test
    void rate_ofNoTime_isNoError() {
        assertThat(Humanize.rate(0, 0)).isEqualTo("0/s");
        assertThat(Humanize.rate(3, 1_000_000)).isEqualTo("3,000/s");
    }
}
