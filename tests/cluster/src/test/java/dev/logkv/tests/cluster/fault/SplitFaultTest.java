package dev.logkv.tests.cluster.fault;

import dev.logkv.build.InSuite;
import java.io.IOException;
import java.util.Collections;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Interrupts splits in a {@link Sandbox}. */
@InSuite("splits")
class SplitFaultTest {

    /** Seven splits have every interruption of their kind, such as a kill at each of 21 steps. */
    @ParameterizedTest
    @EnumSource(names = "SPLIT.*", mode = EnumSource.Mode.MATCH_ALL)
    void splits_withEveryInterruption_areLinearizable(Fault kind) throws IOException {
        SandboxRun.assertSurvives(1, Collections.nCopies(SplitFaults.SHARDS_MAX - 1, kind));
    }
}
