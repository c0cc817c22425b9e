package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.ChildJvm;
import dev.logkv.build.ColdStore;
import dev.logkv.tests.cluster.harness.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Many faults of all kinds, in a {@link Sandbox}. The suite {@code faults} enables it. */
@EnabledIfSystemProperty(named = "logkv.cluster.faults", matches = "\\d+")
class SandboxFaultTest {
    private static final int COUNT = Integer.getInteger("logkv.cluster.faults", 0);
    private static final long SEED = Long.getLong("logkv.cluster.seed", 1);
    private static final int SHARDS = Integer.getInteger("logkv.cluster.shards", 3);
    private static final String KINDS = System.getProperty("logkv.cluster.kinds", ".*");

    @Test
    void history_underFaultsOfEveryKind_isLinearizable() throws IOException {
        run(SHARDS, schedule());
    }

    @Test
    void splits_underKillsPartitionsAndWipes_areLinearizable() throws IOException {
        run(1, Collections.nCopies(SplitFaults.SHARDS_MAX - 1, Fault.SPLIT));
    }

    @Test
    void splits_withAKillAtSteps1To21_areLinearizable() throws IOException {
        run(1, Collections.nCopies(SplitFaults.SHARDS_MAX - 1, Fault.SPLIT_EARLY_CRASH));
    }

    @Test
    void splits_withAKillAtSteps22To42_areLinearizable() throws IOException {
        run(1, Collections.nCopies(SplitFaults.SHARDS_MAX - 1, Fault.SPLIT_LATE_CRASH));
    }

    private static void run(int shards, List<Fault> faults) throws IOException {
        var arguments = new ArrayList<>(List.of(Long.toString(SEED), Integer.toString(shards)));
        faults.forEach(fault -> arguments.add(fault.name()));
        System.out.println("seed " + SEED);

        try (ChildJvm run =
                ChildJvm.start(
                        Sandbox.UNSHARE,
                        System.getProperty("java.class.path"),
                        FaultRun.class,
                        List.of(
                                "-Xmx1g",
                                "-XX:-UsePerfData",
                                "-XX:+EnableDynamicAgentLoading",
                                "-Dlogkv.misses=" + ColdStore.SHARE,
                                Await.timeoutOption()),
                        arguments.toArray(String[]::new))) {
            for (String line; (line = run.line()) != null; ) {
                System.out.println(line);
            }
            assertThat(run.exitCode()).as("the exit code with seed %s", SEED).isZero();
        }
    }

    /** Returns random permutations of the kinds, so that each is about equally frequent. */
    private static List<Fault> schedule() {
        var kinds = new ArrayList<>(List.of(Fault.values()));
        kinds.removeIf(kind -> !kind.name().matches(KINDS));
        assertThat(kinds).as("the kinds that match %s", KINDS).isNotEmpty();
        var random = new Random(SEED);
        var faults = new ArrayList<Fault>();
        while (faults.size() < COUNT) {
            Collections.shuffle(kinds, random);
            faults.addAll(kinds);
            // More shards would slow all later faults down.
            kinds.removeIf(kind -> KINDS.equals(".*") && kind.name().startsWith("SPLIT"));
        }
        return faults.subList(0, COUNT);
    }
}
