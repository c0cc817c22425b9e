package dev.logkv.tests.platform;

import static dev.logkv.build.Needs.Capability.PROC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.Needs;
import dev.logkv.engine.base.fs.LocalDisks;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the write calls that append buffered records after a sync, on the real disk. */
@Needs(PROC)
class WriteCallsTest {

    private static final Options OPTIONS = Options.builder().syncInterval(Duration.ZERO).build();
    private static final byte[] FIRST = "first".getBytes(UTF_8);
    private static final byte[] SECOND = "second".getBytes(UTF_8);

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void put_onAnInterruptedThread_isStoredAndClosesNothing(boolean isVirtual) throws Exception {
        try (LogKV db = LogKV.open(directory, OPTIONS)) {
            db.put(FIRST, FIRST);
            db.sync();
            var put =
                    new FutureTask<>(() -> {
                        Thread.currentThread().interrupt();
                        db.put(SECOND, new byte[5_000]);
                        return Thread.interrupted();
                    });
            (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(put);

            assertThat(put.get()).as("the thread is still interrupted").isTrue();
            db.put(FIRST, SECOND);
        }
        try (LogKV db = LogKV.open(directory, OPTIONS)) {
            assertThat(db.get(FIRST)).isEqualTo(SECOND);
            assertThat(db.get(SECOND)).isEqualTo(new byte[5_000]);
        }
    }

    @Test
    void put_segmentWasReplacedBeforeItsFirstSync_isRefused() throws IOException {
        assumeTrue(LocalDisks.hasCheapCalls(directory), "the file system gets no write calls");
        try (QuietLog ignored = new QuietLog();
                LogKV db = LogKV.open(directory, OPTIONS)) {
            db.put(FIRST, FIRST);
            Path segment = directory.resolve(db.stats().segments().getLast().file());
            Path copy = Files.copy(segment, directory.resolve("copy"));
            Files.move(copy, segment, StandardCopyOption.ATOMIC_MOVE);

            assertThatThrownBy(
                            () -> {
                                db.sync();
                                db.put(SECOND, SECOND);
                            })
                    .isInstanceOf(LogKVException.class)
                    .hasStackTraceContaining("was replaced while the store is open");
            assertThat(db.get(FIRST)).isEqualTo(FIRST);
            assertThat(db.get(SECOND)).isNull();
        }
    }
}
