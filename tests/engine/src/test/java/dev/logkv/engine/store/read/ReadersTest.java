package dev.logkv.engine.store.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.OverlapGuard;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.Segment;
import dev.logkv.engine.log.values.ValueSegments;
import dev.logkv.engine.memtable.Memtable;
import dev.logkv.engine.tree.version.Version;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the registry of readers, one interleaving at a time. */
class ReadersTest {
    private final ReadState state = new ReadState(emptyView(), 1, new Signal());
    private final Readers readers = state.readers();

    static View emptyView() {
        return new View(
                new Memtable[0],
                new Segment[0],
                Version.EMPTY,
                new TableRun[0],
                ValueSegments.NONE,
                new SkipHints(0));
    }

    @Test
    void sequences_ofVirtualThreads_areKeptUntilAnotherThreadClosesThem() {
        List<Pin> pins = new ArrayList<>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 1; i <= 1_000; i++) {
                pins.add(
                        CompletableFuture.supplyAsync(
                                        () -> readers.pinSequence(null, 0, false), threads)
                                .join());
                state.publish(i + 1);
            }
        }
        assertThat(pins.stream().map(pin -> pin.stripe).distinct()).hasSizeGreaterThan(32);

        IntStream.range(0, 1_000).filter(i -> i % 3 != 0).forEach(i -> pins.get(i).close());
        assertThat(readers.sequences())
                .hasSize(335)
                .startsWith(1, 4, 7)
                .endsWith(997, 1_000, 1_001);

        pins.forEach(Pin::close);
        assertThat(readers.sequences()).containsExactly(1_001);
    }

    @Test
    void close_ofASnapshot_wakesCompactionsOnlyIfOneHasSeenIt() {
        var wakes = new AtomicInteger();
        readers.onRelease(wakes::incrementAndGet);
        Pin seen = readers.pinSequence(null, 0, false);
        readers.sequences();

        readers.pinSequence(null, 0, false).close();
        assertThat(wakes).hasValue(0);
        seen.close();
        seen.close();
        assertThat(wakes).hasValue(1);
    }

    @Test
    void liveViews_hasAReplacedViewUntilItsLastPinIsClosed() {
        View first = state.view();
        Pin owner = state.pin();
        state.update(ignored -> emptyView());
        Pin derived = CompletableFuture.supplyAsync(() -> readers.pinView(owner)).join();
        owner.close();

        assertThat(readers.liveViews()).containsOnly(first, state.view());
        assertThat(derived.wakesReclaimer).isTrue();
        derived.close();
        assertThat(readers.liveViews()).containsOnly(state.view());
        assertThatIllegalStateException().isThrownBy(() -> readers.pinView(owner));
    }

    @Test
    void pinSequence_compactionReadsTheClockAfterTheTransaction_readsItAgain() {
        var readings = new AtomicInteger();
        InstantSource overtaken =
                () -> {
                    if (readings.getAndIncrement() > 0) {
                        return Instant.ofEpochMilli(20);
                    }
                    assertThat(readers.expiryMillis(() -> Instant.ofEpochMilli(20))).isEqualTo(20);
                    return Instant.ofEpochMilli(10);
                };

        assertThat(readers.pinSequence(overtaken, 0, false).millis()).isEqualTo(20);
        assertThat(readers.expiryMillis(() -> Instant.ofEpochMilli(30))).isEqualTo(20);
    }

    @Test
    void poll_cursorWhoseMoverMissedTheClose_closesItsPinAfterTheMove() {
        var scheduler = new SimulatedScheduler(1, new VirtualClock());
        var leaks = new Leaks(readers, scheduler, new Events(ignored -> {}, scheduler));
        var moves = new OverlapGuard("cursor");
        Pin pin = state.pin();
        int stamp = moves.beginChange();

        leaks.closeAfterMove(pin, moves);
        leaks.poll();
        assertThat(pin.isOpen).isTrue();

        moves.endChange(stamp);
        leaks.poll();
        assertThat(pin.isOpen).isFalse();
    }
}
