package dev.logkv.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code --wait}, on a store that is open elsewhere. */
@Tag("text")
class WaitTest {

    @TempDir Path store;

    @Test
    void storeThatStaysOpen_isGivenUp() {
        try (LogKV _ = LogKV.open(store)) {
            assertThat(Cli.run("put", store, "k", "v").exitCode()).isEqualTo(4);
            assertThat(Cli.run("put", store, "k", "v", "--wait", "1ms").exitCode()).isEqualTo(4);
        }
    }

    @Test
    void storeThatIsClosed_isWaitedFor() {
        CompletableFuture<Cli.Result> written;
        try (LogKV _ = LogKV.open(store)) {
            written =
                    CompletableFuture.supplyAsync(
                            () -> Cli.run("put", store, "k", "v", "--wait", "9999999h"));
        }

        assertThat(written.join()).isEqualTo(new Cli.Result(0, "", ""));
        assertThat(Cli.run("get", store, "k").out()).isEqualTo("v\n");
    }
}
