package dev.logkv.tests.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.testkit.crash.CrashWorkload;
import dev.logkv.testkit.crash.CrashWorkloads;
import java.util.List;

/** The crash workloads that {@code -Dlogkv.only} selects. */
public final class SelectedWorkloads {

    /** The workload of seed 1 in {@link #oneOf}. It makes every kind of system call. */
    static final String MERGES = "merges down the levels";

    private SelectedWorkloads() {}

    /** Returns the selected workloads of a seed. */
    public static List<CrashWorkload> allOf(long seed) {
        List<CrashWorkload> selected =
                CrashWorkloads.all(seed).stream()
                        .filter(workload -> Effort.selects(workload.name()))
                        .toList();
        assertThat(selected).as("workloads of seed %d named %s", seed, Effort.only()).isNotEmpty();
        return selected;
    }

    /** Returns one workload, for a test that is too slow for all. Consecutive seeds take turns. */
    static CrashWorkload oneOf(long seed) {
        List<CrashWorkload> all = allOf(seed);
        int merges = all.stream().map(CrashWorkload::name).toList().indexOf(MERGES);
        return all.get(Math.floorMod(merges + seed - 1, all.size()));
    }
}
