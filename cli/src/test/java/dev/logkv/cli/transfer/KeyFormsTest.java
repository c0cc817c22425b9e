package dev.logkv.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the sortable forms that {@code import} gives to numbers and times in keys. */
@Tag("text")
class KeyFormsTest {

    @Test
    void number_getsZerosInFront_andKeepsItsDecimals() {
        assertThat(KeyForms.number("7")).isEqualTo("00000000000000000007");
        assertThat(KeyForms.number(" 12.50 ")).isEqualTo("00000000000000000012.50");
        assertThat(KeyForms.number("18446744073709551615")).isEqualTo("18446744073709551615");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1,5", "1e3", "x", "", "184467440737095516150"})
    void whatIsNoNumberThatSorts_isRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> KeyForms.number(text));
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
        assertThat(new TimeKey(null, TimeKeyTest.NOW).apply(text)).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"01/02/2026", "now", "10m ago", "12", "2026-13-01", ""})
    void whatIsNoCertainTime_isRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TimeKey(null, TimeKeyTest.NOW).apply(text))
                .withMessageContaining("2026-03-01");
    }
}
