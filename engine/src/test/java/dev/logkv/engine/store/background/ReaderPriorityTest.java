package dev.logkv.engine.store.background;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the pause after a compaction step, on a clock that the test moves. */
class ReaderPriorityTest {
    private long millis = -5_000;
    private long readNanos;

    @ParameterizedTest
    @CsvSource({"0, 0", "10, 90", "1000, 9000", "50000, 9000"})
    void pause_afterAStepOfASecond_followsTheWaitsOfReaders(long waitedMillis, long pauseMillis) {
        var priority = new ReaderPriority(() -> millis, () -> readNanos);
        assertThat(priority.pauseMillis()).isZero();
        readNanos += 7_000_000_000L; // before the step

        priority.beginStep();
        millis += 1_000;
        readNanos += waitedMillis * 1_000_000;
        priority.endStep();

        assertThat(priority.pauseMillis()).isEqualTo(pauseMillis);
        millis += pauseMillis + 1;
        assertThat(priority.pauseMillis()).isZero();
    }
}
