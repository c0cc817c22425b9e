package dev.logkv.tests.cluster.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Injects faults into a cluster in a {@link Sandbox}. */
@InSuite("faults")
class SandboxFaultTest {
    private static final int SHARDS = 3;

    @Test
    void history_underFaultsOfEveryKind_isLinearizable() throws IOException {
        List<Fault> kinds =
                Stream.of(Fault.values()).filter(kind -> Effort.selects(kind.name())).toList();
        assertThat(kinds).as("the kinds that match %s", Effort.only()).isNotEmpty();

        SandboxRun.assertSurvives(SHARDS, kinds);
    }
}
