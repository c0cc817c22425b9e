package dev.logkv.cli.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.cli.record.AmbiguousValue;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

/** Times in keys. */
@Tag("text")
class TimeKeyTest {
    private static final Instant NOW = Instant.parse("2027-01-30T00:00:00Z");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "|1700000000.1947|2023-11-14T22:13:20.194700000Z",
                "|0999999999|2001-09-09T01:46:39.000000000Z",
                "|0999999999123.5|2001-09-09T01:46:39.123500000Z",
                "|01700000000|2023-11-14T22:13:20.000000000Z",
                "|1700000000,5|2023-11-14T22:13:20.500000000Z",
                "|1700000000.123456789000|2023-11-14T22:13:20.123456789Z",
                "|1.7000000001947E9|2023-11-14T22:13:20.194700000Z",
                "|1700000000123.5|2023-11-14T22:13:20.123500000Z",
                "|9999999999999999999|2286-11-20T17:46:39.999999999Z",
                "seconds|2024010122|2034-02-20T01:02:02.000000000Z",
                "seconds|-0.25|1969-12-31T23:59:59.750000000Z",
                "milliseconds|86400000|1970-01-02T00:00:00.000000000Z",
                "yyyyMMdd|20240229|2024-02-29T00:00:00.000000000Z",
                "yyyyMMddHHmmssSSS|20240229010203004|2024-02-29T01:02:03.004000000Z",
                "dd.MM.yyyy HH:mmXXX|01.02.2024 10:30+01:00|2024-02-01T09:30:00.000000000Z",
                "M/d/yyyy h:mm a|1/2/2024 3:04 pm|2024-01-02T15:04:00.000000000Z"
            })
    void time_isReadExactly(String format, String text, String key) {
        assertThat(form(format).apply(text)).isEqualTo(key);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "|20240101|--time-format yyyyMMdd ",
                "|20240101123000|--time-format yyyyMMddHHmmss ",
                "|1.57075E+12|--time-format",
                "|1700000000.1234567891|finer than a nanosecond",
                "seconds|1700000000000|outside the years",
                "yyyyMMdd|20230229|not a time of the form"
            })
    void doubtfulTime_isRefused(String format, String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> form(format).apply(text))
                .withMessageContaining(message);
    }

    @Test
    void counts_getAWarning_whileAllFitADatePattern() {
        TimeKey form = form(null);

        assertThat(form.apply("1501202312")).startsWith("2017-");
        form.apply("1602199923");
        assertThat(form.warning()).contains("ddMMyyyyHH").doesNotContain("ddMMyyHHmm");
        form.apply("1700000000");
        assertThat(form.warning()).isNull();
    }

    @Test
    void currentUnixTime_isReadOnAnyDay() {
        for (long seconds = 1_000_000_000; seconds < 2_200_000_000L; seconds += 86_400 + 61) {
            Instant now = Instant.ofEpochSecond(seconds);
            for (long count : new long[] {seconds, seconds * 1_000}) {
                assertThat(Instant.parse(new TimeKey(null, now).apply(Long.toString(count))))
                        .isEqualTo(now);
            }
        }
    }

    @Test
    void countThatIsAlsoADateWithItsYearFirst_getsAWarningOnceItIsCurrent() {
        var form = new TimeKey(null, Instant.ofEpochSecond(2_024_010_122));

        assertThat(form.apply("2024010122")).startsWith("2034-");
        assertThat(form.warning()).contains("--time-format yyyyMMddHH");
    }

    @Test
    void countThatIsAlsoADate_isAcceptedOnlyAfterOneThatIsNot() {
        TimeKey form = form(null);

        assertThatThrownBy(() -> form.apply("2024010122"))
                .isInstanceOf(AmbiguousValue.class)
                .hasMessageContaining("--time-format yyyyMMddHH or --time-format seconds");
        form.apply("2024010099");
        assertThat(form.apply("2024010122")).startsWith("2034-");
    }

    @ParameterizedTest
    @ValueSource(strings = {"YYYYMMDD", "yyyy-mm-dd", "yyyy-MM-dd hh:mm", "HH:mm", "epoch"})
    void patternThatWouldLoseFields_isRefused(String pattern) {
        assertThatThrownBy(() -> form(pattern)).isInstanceOf(TypeConversionException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-01, 2026-03-01T00:00:00.000000000Z",
        "2026-03-01T14:30:00.25+01:00, 2026-03-01T13:30:00.250000000Z",
        "1570752011, 2019-10-11T00:00:11.000000000Z",
        "1570752011620, 2019-10-11T00:00:11.620000000Z",
        "1570752011620001, 2019-10-11T00:00:11.620001000Z",
        "1570752011620001002, 2019-10-11T00:00:11.620001002Z"
    })
    void time_isWrittenInUtc_withNineDecimals(String text, String time) {
        assertThat(form(null).apply(text)).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"01/02/2026", "now", "10m ago", "12", "2026-13-01", ""})
    void whatIsNoCertainTime_isRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> form(null).apply(text))
                .withMessageContaining("2026-03-01");
    }

    private static TimeKey form(@Nullable String format) {
        return new TimeKey(
                format == null ? null : new TimeOptions.FormatParser().convert(format), NOW);
    }
}
