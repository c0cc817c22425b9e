package dev.logkv.cli.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.TypeConversionException;

/** Tests the parsing of points in time in command-line options. */
class TimeConverterTest {

    private final TimeConverter converter =
            new TimeConverter(
                    InstantSource.fixed(Instant.parse("2026-03-02T12:00:00Z")), ZoneOffset.UTC);

    @ParameterizedTest
    @CsvSource({
        "2026-03-01T14:30:00Z,              2026-03-01T14:30:00Z",
        "2026-03-01t14:30:00z,              2026-03-01T14:30:00Z",
        "2026-03-01T14:30:00.123Z,          2026-03-01T14:30:00.123Z",
        "2026-03-01 14:30,                  2026-03-01T14:30:00Z",
        "2026-03-01 14:30:05,               2026-03-01T14:30:05Z",
        "2026-03-01 14:30Z,                 2026-03-01T14:30:00Z",
        "2026-03-01T14:30+01:00,            2026-03-01T13:30:00Z",
        "2026-03-01 14:30:00 +0100,         2026-03-01T13:30:00Z",
        "2026-03-01 14:30 -05,              2026-03-01T19:30:00Z",
        "2026-03-01T14:30+01:00[Europe/Zurich], 2026-03-01T13:30:00Z",
        "2026-03-01 14:30+01:00[Europe/Amsterdam], 2026-03-01T13:30:00Z",
        "2026-03-01T14:30:00 +01:00,        2026-03-01T13:30:00Z",
        "2026-03-01,                        2026-03-01T00:00:00Z",
        "10m ago,                           2026-03-02T11:50:00Z",
        "2 ago,                             ",
        "14:30,                             because the day is missing",
        "01.03.2026,                        because the order of day and month is ambiguous",
        "3/1/2026 14:30,                    because the order of day and month is ambiguous",
        "2026-02-30,                        ",
        "2026-03-01 25:00,                  ",
        "2026-03-01 14:30:00 UTC,           2026-03-01T14:30:00Z",
        "2026-03-01 4:30 gmt,               2026-03-01T04:30:00Z",
        "now,                               2026-03-02T12:00:00Z",
        "Today,                             2026-03-02T00:00:00Z",
        "yesterday,                         2026-03-01T00:00:00Z",
        "1 day ago,                         2026-03-01T12:00:00Z",
        "1h30m ago,                         2026-03-02T10:30:00Z",
        "5 min ago,                         2026-03-02T11:55:00Z",
        "2 weeks 1 day ago,                 2026-02-15T12:00:00Z",
        "5 moments ago,                     ",
        "2026-03-01 14:30 CET,              ",
    })
    void convert_isTheMomentOrTheReason(String text, String expected) {
        if (expected != null && expected.startsWith("2026")) {
            assertThat(converter.convert(text)).isEqualTo(Instant.parse(expected));
        } else {
            assertThatThrownBy(() -> converter.convert(text))
                    .isInstanceOf(TypeConversionException.class)
                    .hasMessageContaining(expected == null ? "is not a " : expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-01 14:30, 2026-03-01T14:30",
        "2026-03-01, 2026-03-01T00:00",
        "yesterday, 2026-03-01T00:00"
    })
    void convert_withoutAZone_needsAMachineInUtc(String text, String local) {
        var clock = InstantSource.fixed(Instant.parse("2026-03-02T12:00:00Z"));
        var inBerlin = new TimeConverter(clock, ZoneId.of("Europe/Berlin"));

        assertThatThrownBy(() -> inBerlin.convert(text))
                .hasMessageContainingAll("no time zone", local + "+01:00", local + "Z");
        var inLondon = new TimeConverter(clock, ZoneId.of("Europe/London"));
        assertThat(inLondon.convert(text)).isEqualTo(local + ":00Z");
        assertThatThrownBy(() -> inLondon.convert("2026-07-01 14:30"))
                .hasMessageContaining("no time zone");
        assertThat(inBerlin.convert(local + "+01:00")).isEqualTo(local + ":00+01:00");
        assertThat(inBerlin.convert("1h ago")).isEqualTo("2026-03-02T11:00:00Z");
        assertThat(new TimeConverter(clock, ZoneId.of("Etc/UTC")).convert(text))
                .isEqualTo(local + ":00Z");
    }
}
