package dev.logkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/**
 * Tests fsync of log segments. The operating system reports a write-back error only to the first
 * caller, so every later sync of that segment must fail too.
 */
class SegmentForceTest {

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();

    @Test
    void fsync_wakesOnlyTheReadersThatWaitAlready() throws IOException {
        try (AnchoredLog log = AnchoredLog.open(fs, LogAnchor.FIRST)) {
            CountDownLatch earlier = log.syncWatch().next();
            log.append(3);
            assertThat(earlier.getCount()).isOne();

            log.fsync();

            assertThat(earlier.getCount()).isZero();
            assertThat(log.syncWatch().next().getCount()).isOne();
        }
    }

    @Test
    void force_thatFailedOnce_failsForEverybody() throws IOException {
        try (AnchoredLog log = AnchoredLog.open(fs, LogAnchor.FIRST)) {
            log.append(3);
            log.roll();
            log.append(3);
            fs.faults().failOnce(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
            assertThatThrownBy(() -> log.fsyncSealed(log.segment(0)))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(log::fsync)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("could not be synced earlier");
            assertThatThrownBy(() -> log.fsyncSealed(log.segment(0)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("could not be synced earlier");
        }
    }

    /** The syncer may be about to sync the active segment just as it is sealed and flushed. */
    @Test
    void force_afterAllWasForcedAndTheFileClosed_hasNothingToDo() throws IOException {
        try (AnchoredLog log = AnchoredLog.open(fs, LogAnchor.FIRST)) {
            log.append(3);
            Segment active = log.segment(0);
            log.roll();
            log.fsyncSealed(active);

            assertThatCode(active::fsync).doesNotThrowAnyException();
            log.append(3);
            log.fsync();
        }
    }
}
