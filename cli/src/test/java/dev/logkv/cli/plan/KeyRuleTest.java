package dev.logkv.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the sortable form that {@code import} gives to numbers in keys. */
@Tag("text")
class KeyRuleTest {

    @Test
    void number_getsZerosInFront_andKeepsItsDecimals() {
        assertThat(KeyRule.padded("7")).isEqualTo("00000000000000000007");
        assertThat(KeyRule.padded(" 12.50 ")).isEqualTo("00000000000000000012.50");
        assertThat(KeyRule.padded("18446744073709551615")).isEqualTo("18446744073709551615");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1,5", "1e3", "x", "", "184467440737095516150"})
    void whatIsNoNumberThatSorts_isRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> KeyRule.padded(text));
    }
}
