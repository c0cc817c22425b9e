package dev.logkv.benchmarks.shape;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.logkv.benchmarks.shape.WorkMeter.Work;
import dev.logkv.build.Effort;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A step of a long run does at most twice the work of a step of a short run, for every shape. Work
 * is counted twice: as entries visited, and as bytes allocated, which covers JDK collections.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ShapeGrowthTest {

    private static final int SMALL_STEPS = 4_000;

    /** The large run's steps per step of the small run. Must exceed the growth limit clearly. */
    private static final int SIZE_RATIO = Effort.of(4, 10);

    private static final int GROWTH_MAX = 2;

    /** A large run that has grown this much at any point is not continued. */
    private static final int GROWTH_HOPELESS = 4;

    /** Loading classes and linking lambdas allocates, which would inflate the small run. */
    private static final int WARM_UP_STEPS = 1_500;

    private final WorkMeter meter;

    ShapeGrowthTest() throws ReflectiveOperationException {
        this.meter = CountingLoader.newMeter();
    }

    /** With escape analysis, allocation depends on when the JIT compiler gets to a method. */
    @BeforeAll
    static void requireNoEscapeAnalysis() {
        var vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        assertThat(vm.getVMOption("DoEscapeAnalysis").getValue())
                .as("this test needs -XX:-DoEscapeAnalysis")
                .isEqualTo("false");
    }

    @ParameterizedTest
    @MethodSource("shapes")
    @Tag("long")
    void workPerStep_longRun_isAtMostTwiceThatOfAShortRun(String shape, @TempDir Path directory) {
        int smallSteps = Math.max(SMALL_STEPS, Shapes.named(shape).stepsMin());
        int largeSteps = SIZE_RATIO * smallSteps;
        meter.run(shape, WARM_UP_STEPS, directory.resolve("warm-up"), _ -> false);

        Work small = meter.run(shape, smallSteps, directory.resolve("small"), _ -> false);
        Work large =
                meter.run(
                        shape,
                        largeSteps,
                        directory.resolve("large"),
                        work -> isLost(work, largeSteps, small));

        String counts = "%s: %s; then %s".formatted(shape, small, large);
        System.out.println(counts);
        assertThat(small.visits()).as(counts).isPositive();
        assertThat(exceeds(large, small, GROWTH_MAX, large.steps())).as(counts).isFalse();
        assertThat(large.steps()).as(counts).isEqualTo(largeSteps);
    }

    /** Returns whether an unfinished run has used up its whole budget, or is far above it. */
    private static boolean isLost(Work work, int steps, Work small) {
        return exceeds(work, small, GROWTH_MAX, steps)
                || exceeds(work, small, GROWTH_HOPELESS, Math.max(work.steps(), small.steps()));
    }

    /** Returns whether work exceeds a multiple of what some steps cost in the small run. */
    private static boolean exceeds(Work work, Work small, int factor, int steps) {
        double scale = (double) factor * steps / small.steps();
        return work.visits() > scale * small.visits() || work.bytes() > scale * small.bytes();
    }

    static List<String> shapes() {
        return Shapes.names().stream().filter(Effort::selects).toList();
    }
}
