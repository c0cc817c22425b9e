package dev.logkv.benchmarks.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.benchmarks.engine.EngineKind;
import dev.logkv.benchmarks.engine.Engines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every workload at a tiny size in this JVM, so that a long run does not fail at its end. */
@EnabledOnOs(OS.LINUX) // the workloads use du, sync and /proc
@Tag("slow")
class FamiliesTest {

    private static final int ENTRIES = 450;

    /** No result is judged here, so a store need not stay idle for long to count as settled. */
    private static final EngineKind LOGKV = Engines.logkv(Duration.ofMillis(20));

    @TempDir Path directory;

    @ParameterizedTest
    @MethodSource("families")
    @Tag("long")
    void family_logkv_reportsAllItsWorkloads(String name) throws IOException {
        Family family = Families.named(name);
        List<String> workloads =
                family.workloads().stream().filter(workload -> !workload.contains("kill")).toList();

        List<Measured> measured = run(family, plan(60, workloads));

        assertThat(measured)
                .extracting(Measured::workload)
                .containsExactlyInAnyOrderElementsOf(workloads);
        assertThat(measured).allMatch(m -> m.operations() > 0 || !m.figures().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"points", "batches"})
    void fill_workloadTimeLimitExceeded_stillCompletes(String name) throws IOException {
        Family family = Families.named(name);

        List<Measured> measured = run(family, plan(1e-9, family.workloads().subList(0, 1)));

        assertThat(measured.getFirst().operations()).isEqualTo(ENTRIES);
    }

    @Test
    void costs_afterACompactedFill_countOnlyTheWorkloadsOwnWork() throws IOException {
        List<Measured> measured =
                run(Families.named("points"), plan(60, List.of("readrandom", "overwrite")));

        assertThat(measured.getFirst().figures()).containsOnlyKeys(Costs.CPU);
        assertThat(measured.getLast().figures())
                .containsKey(Costs.CPU)
                .containsEntry("flushes", 0.0)
                .containsEntry("compaction MB", 0.0);
    }

    /** Stops before a step that is killed, because its store would stay open in this JVM. */
    private List<Measured> run(Family family, Plan plan) throws IOException {
        var measured = new ArrayList<Measured>();
        for (int step = 0; step < family.steps() && !family.isKilled(step); step++) {
            family.run(new Session(LOGKV, directory, plan, measured::add), step);
        }
        return measured;
    }

    private static Plan plan(double limitSeconds, List<String> workloads) {
        return new Plan(
                ENTRIES,
                ENTRIES,
                1,
                0.0001,
                limitSeconds,
                0.05,
                0.01,
                64 << 20,
                64 << 10,
                new ShapePlan(20, 150, 60),
                new StandalonePlan(0.01, 1, 4, "", true, true),
                workloads);
    }

    /** Leaves out the families that need root or a download. */
    static List<String> families() {
        return Families.all().stream()
                .filter(family -> family.launcher(plan(1, List.of()), Path.of(""), 0).isEmpty())
                .map(Family::name)
                .filter(name -> !name.equals("files") && !name.equals("packages"))
                .toList();
    }
}
