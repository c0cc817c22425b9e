package dev.logkv.benchmarks.speed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FigureTest {

    @ParameterizedTest
    @CsvSource({
        "300, 240, 200, 152, 1", // escape analysis favors the base
        "348, 240, 200, 152, 1.25", // and does not hide a loss
        "252, 240, 152, 200, 1.25", // nor if it favors the checkout
        "300, 240, 200, 200, 1.25",
        "300, 240, 240, 200, 1.25", // another difference is not deducted
        "300, 240, 260, 200, 1.25" // a warm loss is no chance
    })
    void estimate_allocationOfColdGets_excludesOnlyEscapeAnalysis(
            long cold, long coldBase, long warm, long warmBase, double ratio) {
        var sample = new Sample(Workload.GET, 1, phase(cold, coldBase), phase(warm, warmBase));
        var figure = new Figure(Workload.GET, false, Figure.Cost.ALLOCATED);

        assertThat(figure.estimate(List.of(sample)).ratio()).isCloseTo(ratio, within(1e-9));
    }

    private static Sample.Phase phase(long checkout, long base) {
        return new Sample.Phase(1, new Usage(0, 0, checkout, 0), new Usage(0, 0, base, 0));
    }
}
