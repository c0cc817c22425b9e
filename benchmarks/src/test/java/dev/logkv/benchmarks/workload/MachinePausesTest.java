package dev.logkv.benchmarks.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Subtracting machine pauses from write stalls. */
class MachinePausesTest {

    @Test
    void stall_thatThePauseCovers_isTheMachines() {
        assertThat(longest(List.of(stall(100, 150)), stall(90, 160))).isZero();
    }

    @Test
    void stall_longerThanThePause_countsForTheRest() {
        assertThat(longest(List.of(stall(100, 150)), stall(90, 120))).isEqualTo(30);
    }

    @Test
    void pauseSeenByTwoThreads_isTakenAwayOnce() {
        assertThat(longest(List.of(stall(100, 150)), stall(100, 120), stall(101, 121)))
                .isEqualTo(30);
    }

    @Test
    void pauseAtAnotherTime_changesNothing() {
        assertThat(longest(List.of(stall(100, 150), stall(200, 210)), stall(160, 190)))
                .isEqualTo(50);
    }

    @Test
    void longestDuring_pausesInsideAndAcrossTheEnds_countsOnlyWhatIsInside() {
        List<long[]> pauses = List.of(stall(0, 110), stall(130, 160), stall(195, 400));

        assertThat(MachinePauses.longestDuring(100, 200, pauses)).isEqualTo(30);
        assertThat(MachinePauses.longestDuring(111, 129, pauses)).isZero();
    }

    @Test
    void processors_areThoseThatTheProcessMayUse() {
        assertThat(
                        MachinePauses.processors(
                                List.of("Cpus_allowed:\t3d", "Cpus_allowed_list:\t0,2-5")))
                .containsExactly(0, 2, 3, 4, 5);
    }

    private static long longest(List<long[]> stalls, long[]... pauses) {
        return MachinePauses.longestBeside(stalls, List.of(pauses));
    }

    private static long[] stall(long began, long ended) {
        return new long[] {began, ended};
    }
}
