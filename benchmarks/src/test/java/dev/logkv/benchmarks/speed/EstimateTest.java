package dev.logkv.benchmarks.speed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.logkv.benchmarks.speed.Estimate.Verdict;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EstimateTest {

    @ParameterizedTest
    @CsvSource({"0.975, 4, 2.776", "0.999, 4, 7.173", "0.999, 10, 4.144", "0.975, 120, 1.980"})
    void quantile_matchesThePublishedTable(double probability, int freedom, double expected) {
        assertThat(Student.quantile(probability, freedom))
                .isCloseTo(expected, withinPercentage(0.1));
    }

    @ParameterizedTest
    @CsvSource({
        "1.01 0.98, OK",
        "1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03 1.03, OK",
        "0.8 1.25, NOISY",
        "1.15 1.15, SUSPECT",
        "1.4 0.9 1.3 1.1, SUSPECT",
        "1.16 1.13 1.17 1.14, LOSS",
        "2.0 2.1, LOSS",
        "0.86 0.88 0.85 0.87, GAIN"
    })
    void verdict_ofSomeRatios_dependsOnTheirSizeSpreadAndNumber(String ratios, Verdict expected) {
        double[] values =
                Arrays.stream(ratios.split(" ")).mapToDouble(Double::parseDouble).toArray();

        assertThat(Estimate.of(values, 0.04).verdict()).isEqualTo(expected);
    }
}
