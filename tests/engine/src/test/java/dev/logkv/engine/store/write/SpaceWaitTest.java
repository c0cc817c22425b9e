package dev.logkv.engine.store.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Event;
import dev.logkv.Latencies.Cause;
import dev.logkv.LogKVException;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.RetryPolicy;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.base.task.Supervisor;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests how a writer on a full disk waits for compaction to reclaim space, and when it fails
 * instead.
 */
class SpaceWaitTest {

    private static final SpaceWait.Shortage SHORTAGE = new SpaceWait.Shortage(10, 30);

    private int tries;
    private final VirtualClock clock = new VirtualClock();
    private final SimulatedScheduler scheduler = new SimulatedScheduler(1, clock);
    private final List<Event> events = new ArrayList<>();
    private final Events told = new Events(events::add, scheduler);
    private final Signal merges = new Signal();
    private final Measures measures = new Measures("store");
    private final SpaceWait wait =
            new SpaceWait(scheduler, told, measures, merges, Duration.ofSeconds(60));

    @Test
    void wantedBytes_longAfterTheWriterGaveUp_isZero() {
        wait.refused(SHORTAGE);
        assertThat(wait.wantedBytes()).isEqualTo(20);
        scheduler.advance(11_000);
        assertThat(wait.wantedBytes()).isZero();
    }

    @Test
    void retry_spaceIsGivenBack_succeedsWithoutAWord() {
        mergesDo(wait::freed);

        long result = wait.retry(refusal(null), () -> refuseUntil(3));

        assertThat(result).isEqualTo(3);
        assertThat(measures.stalls(Cause.SPACE).count()).isEqualTo(1);
        assertThat(wait.wantedBytes()).isZero();
        assertThat(events).isEmpty();
    }

    @Test
    void retry_nothingIsLeftToGiveBack_refusesAndTellsOnce() {
        mergesDo(wait::exhausted);

        for (int i = 0; i < 3; i++) {
            LogKVException.OutOfSpace refusal = refusal(null);
            assertThatThrownBy(() -> wait.retry(refusal, () -> refuseUntil(3))).isSameAs(refusal);
        }

        assertThat(tries).isZero();
        assertThat(wait.wantedBytes()).isEqualTo(20);
        scheduler.advance(10);
        assertThat(events).containsExactly(new Event.SpaceLow(10, 30));
    }

    @Test
    void retry_nobodyAnswers_refusesAfterTheTimeout() {
        LogKVException.OutOfSpace refusal = refusal(null);
        long began = scheduler.millis();

        assertThatThrownBy(() -> wait.retry(refusal, () -> refuseUntil(3))).isSameAs(refusal);

        assertThat(scheduler.millis() - began).isBetween(60_000L, 61_000L);
    }

    /** The disk rejected a write despite reporting free space, so it is unknown what would help. */
    @Test
    void retry_theDeviceItselfHasRefused_doesNotWait() {
        LogKVException.OutOfSpace refusal = refusal(new IOException("No space left on device"));
        mergesDo(wait::freed);

        assertThatThrownBy(() -> wait.retry(refusal, () -> refuseUntil(3))).isSameAs(refusal);

        assertThat(tries).isZero();
    }

    private void mergesDo(Runnable action) {
        Supervisor supervisor =
                new Supervisor(scheduler, told, RetryPolicy.DEFAULT, (ignored, unused) -> {});
        supervisor.supervise(
                "merges",
                () -> {
                    action.run();
                    return Scheduler.UNTIL_WOKEN;
                },
                merges);
    }

    private long refuseUntil(int last) {
        tries++;
        if (tries < last) {
            throw refusal(null);
        }
        wait.served();
        return tries;
    }

    private LogKVException.OutOfSpace refusal(@Nullable IOException cause) {
        wait.refused(SHORTAGE);
        return new LogKVException.OutOfSpace("full", cause);
    }
}
