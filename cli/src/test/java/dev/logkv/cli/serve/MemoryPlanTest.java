package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the memory defaults and warnings. Sizes are in MiB. */
class MemoryPlanTest {

    @ParameterizedTest
    @CsvSource({
        "256, 0, 16",
        "512, 0, 64",
        "1024, 0, 128",
        "65536, 0, 128",
        "384, 1, 8",
        "512, 1, 32",
        "1024, 1, 64",
        "2048, 16, 128"
    })
    void defaults_fitTheLimit(long limit, int replicas, long script) {
        MemoryPlan plan = plan(limit, limit / 4, replicas).withDefaultScript();

        assertThat(plan.script()).isEqualTo(script << 20);
        assertThat(plan.warning()).isEmpty();
    }

    @Test
    void settings_thatCannotFit_getAWarningWithTheRemedy() {
        assertThat(plan(256, 64, 0).withScript(128 << 20).warning().orElseThrow())
                .endsWith("--script-memory to 16.0 MiB");
        assertThat(plan(256, 200, 0).warning().orElseThrow()).contains("-Xmx");
        assertThat(plan(256, 64, 1).warning().orElseThrow()).endsWith("give it more");
    }

    @Test
    void largeHeap_doesNotStarveScripts() {
        assertThat(plan(4096, 3500, 0).withDefaultScript().script()).isEqualTo(128 << 20);
    }

    @ParameterizedTest
    @CsvSource({"256, 64, 16", "2048, 512, 256", "65536, 16384, 2048", "65536, 65000, 128"})
    void largestScript_takesWhatTheOtherPartsLeave(long limit, long heap, long script) {
        assertThat(plan(limit, heap, 0).withLargestScript().script()).isEqualTo(script << 20);
    }

    /** The JVM reports the heap without one survivor space. */
    private static MemoryPlan plan(long limit, long xmx, int replicas) {
        long heap = (xmx - 3) << 20;
        return new MemoryPlan(limit << 20, heap, Math.min(heap / 2, 256 << 20), replicas, false, 0);
    }
}
