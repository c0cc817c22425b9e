package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.ChildJvm;
import dev.logkv.build.ColdStore;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Injects faults into a cluster in a {@link Sandbox}. */
class SandboxFaultTest {
    private static final int SHARDS = 3;

    @Test
    @InSuite("faults")
    void history_underFaultsOfEveryKind_isLinearizable() throws IOException {
        List<Fault> kinds =
                Stream.of(Fault.values()).filter(kind -> Effort.selects(kind.name())).toList();
        assertThat(kinds).as("the kinds that match %s", Effort.only()).isNotEmpty();

        assertSurvives(SHARDS, kinds);
    }

    /** Seven splits have every interruption of their kind, such as a kill at each of 21 steps. */
    @ParameterizedTest
    @EnumSource(names = "SPLIT.*", mode = EnumSource.Mode.MATCH_ALL)
    @InSuite("splits")
    void splits_withEveryInterruption_areLinearizable(Fault kind) throws IOException {
        assertSurvives(1, Collections.nCopies(SplitFaults.SHARDS_MAX - 1, kind));
    }

    private static void assertSurvives(int shards, List<Fault> faults) throws IOException {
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
