package dev.logkv.engine.store.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.within;

import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.measure.Measures;
import dev.logkv.engine.base.task.Events;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.retention.FinishedSegments;
import dev.logkv.engine.log.retention.LoadedFiles;
import dev.logkv.engine.log.retention.SegmentFactory;
import dev.logkv.engine.store.write.SegmentSupply.Purpose;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code SegmentSupply.lag}, which measures how far the preparation of the next log segment
 * trails the writer that will need it.
 */
class SegmentSupplyTest {

    private static final long SEGMENT_BYTES = 8 << 20;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();

    @SuppressWarnings("NullAway.Init") // set by supplyOver
    private FinishedSegments finished;

    @Test
    void lag_isOfTheWaysThatBothHaveToGo() throws IOException {
        try (Directory directory = fs.openDirectory(Path.of("/store"))) {
            SegmentSupply supply = supplyOver(directory, 0);
            assertThat(supply.lag(1)).as("nothing was asked for").isZero();

            supply.prepareAhead(false);
            assertThat(supply.lag(1.0 / 8)).isZero();
            assertThat(supply.lag(1)).isEqualTo(1);

            // Allocating the third of four parts fails once.
            runFailingAt(supply, FileOperation.ALLOCATE, 3);
            assertThat(supply.lag(1)).isEqualTo(0.5);
            assertThat(supply.lag(7.0 / 8)).isCloseTo(6.0 / 7 - 0.5, within(1e-9));
            assertThat(supply.lag(0.5)).isZero();

            supply.run();
            assertThat(supply.lag(1)).as("it is ready").isZero();
            SegmentSupply.Ready ready = supply.surrender();
            assertThat(ready).isNotNull();
            ready.close();
        }
    }

    @Test
    void lag_untilTheZerosAreForced_isOfHalfTheWay() throws IOException {
        try (Directory directory = fs.openDirectory(Path.of("/store"))) {
            SegmentSupply supply = supplyOver(directory, 0);
            supply.prepareAhead(true);
            runFailingAt(supply, FileOperation.FSYNC, 1);

            assertThat(supply.lag(1)).isEqualTo(0.5);
        }
    }

    @Test
    void lag_whileAFileIsRecycled_isOfHalfTheWay() throws IOException {
        try (Directory directory = fs.openDirectory(Path.of("/store"))) {
            SegmentSupply supply = supplyOver(directory, 0);
            supply.prepareAhead(false);
            supply.run();
            SegmentSupply.Ready first = supply.take(SEGMENT_BYTES, Purpose.WRITES);
            supply.used();
            first.close();
            finished.add(2, SegmentFiles.name(2), SEGMENT_BYTES, 0);
            supply.prepareAhead(false);
            runFailingAt(supply, FileOperation.RENAME, 1);

            assertThat(supply.lag(1)).isEqualTo(0.5);
        }
    }

    @Test
    void lag_whereThereIsNoRoom_isNone() throws IOException {
        try (Directory directory = fs.openDirectory(Path.of("/store"))) {
            SegmentSupply supply = supplyOver(directory, Long.MAX_VALUE / 2);
            supply.prepareAhead(true);

            supply.run();

            assertThat(supply.lag(1)).as("nobody is at it").isZero();
        }
    }

    /** Runs the supply while the nth file system call of the given kind fails. */
    private void runFailingAt(SegmentSupply supply, FileOperation operation, int nth) {
        fs.faults().failOnce(Set.of(operation), ".*", nth, Faults.Kind.IO_ERROR);
        assertThatIOException().isThrownBy(supply::run);
    }

    /** Creates a supply that must leave {@code left} bytes of the disk free. */
    private SegmentSupply supplyOver(Directory directory, long left) throws IOException {
        SimulatedScheduler scheduler = new SimulatedScheduler(1, new VirtualClock());
        finished =
                new FinishedSegments(
                        directory,
                        new LoadedFiles(SimulatedFileSystem.inMemory(), directory),
                        0,
                        SEGMENT_BYTES,
                        new Signal(),
                        ignored -> {});
        SegmentFactory factory = new SegmentFactory(directory, 0, finished);
        Measures measures = new Measures("store");
        return new SegmentSupply(
                factory,
                finished,
                (arena, bytes, alignment) -> arena.allocate(bytes, alignment),
                new Fixed(left),
                new SpaceWait(
                        scheduler,
                        new Events(event -> {}, scheduler),
                        measures,
                        new Signal(),
                        Duration.ofSeconds(1)),
                new Signal(),
                measures,
                1,
                SEGMENT_BYTES,
                Long.MAX_VALUE);
    }

    /** A space policy with a constant segment size and a constant reserve. */
    private record Fixed(long left) implements SegmentSupply.Space {

        @Override
        public long fullSegmentBytes(long previousBytes) {
            return SEGMENT_BYTES;
        }

        @Override
        public long sealedSegmentBytes(long previousBytes) {
            return SEGMENT_BYTES;
        }

        @Override
        public long segmentBytesAt(long bytesPerSecond) {
            return SEGMENT_BYTES;
        }

        @Override
        public long leastSegmentBytes() {
            return SEGMENT_BYTES;
        }

        @Override
        public long leftByWriters(long capacity) {
            return left;
        }

        @Override
        public long leftByDeletions(long capacity) {
            return left;
        }

        @Override
        public long leftByRangeDeletions(long capacity) {
            return left;
        }
    }
}
