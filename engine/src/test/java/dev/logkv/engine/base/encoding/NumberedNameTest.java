package dev.logkv.engine.base.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the formatting and parsing of numbered file names. */
class NumberedNameTest {

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 42, 999_999_999_999L})
    void name_hasTwelveDigits_andItsNumber(long number) {
        String name = NumberedName.of(number, ".log");

        assertThat(name).hasSize(16).endsWith(".log").matches("[0-9]{12}\\.log");
        assertThat(NumberedName.number(name, ".log")).hasValue(number);
    }

    @Test
    void greaterNumber_isWrittenWhole() {
        assertThat(NumberedName.of(1_000_000_000_000L, ".log")).isEqualTo("1000000000000.log");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".log",
                "00000000001.log",
                "0000000000001.log",
                "000000000001.table",
                "000000000001.log.tmp",
                "-00000000001.log",
                "+00000000001.log",
                "00000000000x.log",
                "00000000000\u0661.log"
            })
    void otherName_hasNoNumber(String name) {
        assertThat(NumberedName.number(name, ".log")).isEqualTo(OptionalLong.empty());
    }
}
