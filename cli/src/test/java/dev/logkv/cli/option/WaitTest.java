package dev.logkv.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.cli.Cli;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code --wait}, on a store that is open elsewhere. */
@Tag("text")
class WaitTest {

    @TempDir Path store;

    @Test
    void storeThatStaysOpen_isGivenUpAtTheLimitOrOnInterrupt() throws Exception {
        try (LogKV _ = LogKV.open(store)) {
            assertThat(Cli.run("put", store, "k", "v").exitCode()).isEqualTo(4);
            assertThat(Cli.run("put", store, "k", "v", "--wait", "1ms").exitCode()).isEqualTo(4);

            FutureTask<Cli.Result> put = patientPut();
            startUntilWaiting(put).interrupt();
            assertThat(put.get().exitCode()).isEqualTo(4);
        }
    }

    @Test
    void storeThatIsClosed_isWaitedFor() throws Exception {
        FutureTask<Cli.Result> put = patientPut();
        try (LogKV _ = LogKV.open(store)) {
            startUntilWaiting(put);
        }

        assertThat(put.get()).isEqualTo(new Cli.Result(0, "", ""));
        assertThat(Cli.run("get", store, "k").out()).isEqualTo("v\n");
    }

    private FutureTask<Cli.Result> patientPut() {
        return new FutureTask<>(() -> Cli.run("put", store, "k", "v", "--wait", "9999999h"));
    }

    /** Starts a command, and returns its thread once it has found the store locked and waits. */
    private static Thread startUntilWaiting(FutureTask<Cli.Result> command) {
        Thread thread = Thread.ofPlatform().daemon().start(command);
        while (Stream.of(thread.getStackTrace()).noneMatch(WaitTest::isPause)) {
            assertThat(command.isDone()).as("the command has ended without waiting").isFalse();
            Thread.yield();
        }
        return thread;
    }

    private static boolean isPause(StackTraceElement frame) {
        return frame.getClassName().equals(StoreArguments.class.getName())
                && frame.getMethodName().equals("pause");
    }
}
