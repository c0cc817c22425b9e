package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.ColdStore;
import dev.logkv.build.Effort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs a {@link FaultRun} in a child JVM with a {@link Sandbox}. */
final class SandboxRun {

    private SandboxRun() {}

    /** Asserts that a new cluster survives the faults, and that each was injected once. */
    static void assertSurvives(int shards, List<Fault> faults) throws IOException {
        var arguments = new ArrayList<>(List.of(Integer.toString(shards)));
        faults.forEach(fault -> arguments.add(fault.name()));
        var survived = new ArrayList<Fault>();
        System.out.println("seed " + Effort.seed(1));
        try (ChildJvm run =
                ChildJvm.start(
                        Sandbox.UNSHARE,
                        System.getProperty("java.class.path"),
                        FaultRun.class,
                        List.of(
                                "-Xmx1g",
                                "-XX:-UsePerfData",
                                "-XX:+EnableDynamicAgentLoading",
                                "-Dlogkv.misses=" + ColdStore.SHARE),
                        arguments.toArray(String[]::new))) {
            for (String line; (line = run.line()) != null; ) {
                System.out.println(line);
                if (line.startsWith(FaultRun.SURVIVED)) {
                    survived.add(Fault.valueOf(line.split(" ")[1]));
                }
            }
            assertThat(run.exitCode()).as("the exit code with seed %s", Effort.seed(1)).isZero();
        }
        assertThat(Budget.seconds() == 0 ? survived : survived.subList(0, faults.size()))
                .as("the injected faults")
                .containsExactlyInAnyOrderElementsOf(faults);
    }
}
