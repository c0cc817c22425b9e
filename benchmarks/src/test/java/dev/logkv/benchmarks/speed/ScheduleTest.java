package dev.logkv.benchmarks.speed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whole runs on simulated pairs, in which the CPU times have log-normal noise. */
class ScheduleTest {

    /** A fixed number, since each workload draws noise from the seed. */
    private static final List<Workload> ALL = List.of(Workload.values()).subList(0, 6);

    private static final QuietCheck NO_QUIET = new QuietCheck(List.of());
    private static final double PAIR_SECONDS = 12;
    private static final int RUNS = 100;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void report_quietStoreWritesAFolioASecond_isALoss_butNoiseIsNot() {
        var quiet =
                new QuietCheck(
                        List.of(
                                new QuietCheck.Row("server", QuietCheck.Cost.DISK, 68, 2_048),
                                new QuietCheck.Row("node", QuietCheck.Cost.CPU, 12, 3)));

        var report = new SpeedReport("abc", List.of(), List.of(), quiet);

        assertThat(report.hasLoss()).isTrue();
        assertThat(report.text()).contains("LOSS beside abc: server, disk, KiB/s.");
    }

    @Test
    void run_equalBuilds_rarelyFindsALoss() {
        assertThat(runs(1, 0.05).filter(SpeedReport::hasLoss).count()).isLessThanOrEqualTo(2);
    }

    @Test
    void run_getsCost15PercentMore_nearlyAlwaysFindsTheLoss() {
        assertThat(runs(1.15, 0.05).filter(SpeedReport::hasLoss).count())
                .isGreaterThanOrEqualTo(95);
    }

    @Test
    void run_withoutNoise_spendsFurtherPairsOnlyOnTheSuspect() {
        SpeedReport report = run(1.15, 0);

        assertThat(ALL.stream().map(workload -> Schedule.pairs(workload, report.samples())))
                .containsExactly(2L, 4L, 2L, 2L, 2L, 2L);
        assertThat(report.text())
                .containsPattern("get, warm, CPU us +\\| +1.15 \\| +1.00 \\| +1.15 .* 4 \\| LOSS")
                .contains("LOSS beside abc: get, warm, CPU us.")
                .doesNotContain("NOISY");
    }

    @Test
    void next_smallButCertainLossAfterTheTimeLimit_getsThePairsThatShowIt() {
        var more =
                new Sample.Phase(100, new Usage(1, 0, 1_080_000, 0), new Usage(1, 0, 1_000_000, 0));
        var sample = new Sample(Workload.GET, 1, more, more);

        assertThat(new Schedule(List.of(Workload.GET), 0).next(List.of(sample, sample, sample)))
                .contains(Workload.GET);
    }

    @Test
    void run_withGreatNoise_endsInTimeAndSaysSo() {
        SpeedReport report = run(1, 0.4);

        assertThat(report.samples().size() * PAIR_SECONDS).isBetween(300.0, 450.0);
        assertThat(report.text()).contains("TOO NOISY to rule out a loss of 15 %: ", "No loss");
    }

    @Test
    void report_undecidedFigures_areNamed_butAreNoLoss() {
        var first = new Sample(Workload.GET, 1, phase(1.25, 0), phase(1.6, 0));
        var second = new Sample(Workload.GET, 1, phase(0.8, 0), phase(0.9, 0));

        var report =
                new SpeedReport("abc", List.of(Workload.GET), List.of(first, second), NO_QUIET);

        assertThat(report.hasLoss()).isFalse();
        assertThat(report.text()).contains("15 %: get, cold, CPU us; get, warm, CPU us.");
    }

    @Test
    void estimate_fewBytesOrLateCompilation_isNoLoss() {
        var phase = new Sample.Phase(100, new Usage(3, 2, 5_000, 300), new Usage(1, 0, 0, 0));
        var sample = new Sample(Workload.GET, 1, phase, phase);

        String text =
                new SpeedReport("abc", List.of(Workload.GET), List.of(sample, sample), NO_QUIET)
                        .text();

        assertThat(text).contains("LOSS beside abc: get, cold, CPU us.");
    }

    private Stream<SpeedReport> runs(double warmGetRatio, double deviation) {
        return Stream.generate(() -> run(warmGetRatio, deviation)).limit(RUNS);
    }

    private SpeedReport run(double warmGetRatio, double deviation) {
        var schedule = new Schedule(ALL, 300);
        var samples = new ArrayList<Sample>();
        for (Optional<Workload> next = schedule.next(samples);
                next.isPresent();
                next = schedule.next(samples)) {
            double ratio = next.get() == Workload.GET ? warmGetRatio : 1;
            samples.add(
                    new Sample(
                            next.get(),
                            PAIR_SECONDS,
                            phase(1, deviation),
                            phase(ratio, deviation)));
        }
        return new SpeedReport("abc", ALL, samples, NO_QUIET);
    }

    private Sample.Phase phase(double ratio, double deviation) {
        double seconds = ratio * Math.exp(deviation * random.nextGaussian());
        return new Sample.Phase(
                1_000_000,
                new Usage(seconds, 0, 1 << 27, 1 << 28),
                new Usage(1, 0, 1 << 27, 1 << 28));
    }
}
