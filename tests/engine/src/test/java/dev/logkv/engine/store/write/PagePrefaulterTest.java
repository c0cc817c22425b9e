package dev.logkv.engine.store.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests how many bytes of the log are prefaulted ahead of the writer at different write rates. */
class PagePrefaulterTest {

    @Test
    void bytes_ofAFastWriter_followItsWriteRate() {
        assertThat(PagePrefaulter.bytesAhead(PagePrefaulter.STEP_BYTES, 10)).isEqualTo(15_728_550);
    }

    @Test
    void bytes_withinOneTickOfTheClock_areAsOfAMillisecond() {
        assertThat(PagePrefaulter.bytesAhead(50_000, 0))
                .isEqualTo(PagePrefaulter.bytesAhead(50_000, 1));
    }

    @Test
    void bytes_ofASlowWriter_lastBeyondTheNextRun() {
        assertThat(PagePrefaulter.bytesAhead(PagePrefaulter.STEP_BYTES, 1_000))
                .isEqualTo(2 * PagePrefaulter.STEP_BYTES);
    }
}
