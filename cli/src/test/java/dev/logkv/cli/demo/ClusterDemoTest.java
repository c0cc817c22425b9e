package dev.logkv.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.cli.Cli;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code demo --cluster}. */
class ClusterDemoTest {

    @Test
    @Tag("long")
    void demo_thatKillsTheLeader_findsEveryTrade_andLeavesNoProcess() {

        List<ProcessHandle> before = ProcessHandle.current().children().toList();

        Cli.Result result = Cli.run("demo", "--cluster", "--count", 100);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out())
                .containsPattern("writes resumed after +\\d")
                .containsPattern(" 200 +205 +0 +0\n");
        assertThat(ProcessHandle.current().children().toList()).isSubsetOf(before);
    }

    @Test
    void count_thatWouldNotFitInMemory_isRefused() {
        Cli.Result result = Cli.run("demo", "--cluster", "--count", 100_001);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("at most 100000");
    }
}
