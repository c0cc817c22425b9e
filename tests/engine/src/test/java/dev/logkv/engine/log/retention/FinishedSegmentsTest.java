package dev.logkv.engine.log.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.base.task.Signal;
import dev.logkv.engine.log.LogAnchor;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the retention of flushed log segments: holds that pin them, the size and age limits of
 * holds, recycling, and deletion when the disk is full.
 */
@Tag("slow")
class FinishedSegmentsTest {

    private static final long SEGMENT_BYTES = 4 << 10;
    private static final long HOUR_MILLIS = 3_600_000;

    /** A generous timeout that only a hung thread reaches. */
    private static final long HANG_SECONDS = 120;

    /** Longer than a spare file is kept for recycling, and than it takes to notice a moved hold. */
    private static final long SOON_MILLIS = 20_000;

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private SimulatedStore store = open(3);
    private LogKV db = store.db();

    /** A separate handle on the store's directory, like that of another process. */
    private final Directory directory = fs.openDirectory(SimulatedStore.PATH);

    private final Holds holds = new Holds(directory);

    private SimulatedStore open(long seed) {
        return SimulatedStore.open(
                fs,
                Options.builder()
                        .segmentBytes(SEGMENT_BYTES)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(0)
                        .build(),
                seed,
                clock);
    }

    private void reopen() {
        db.close();
        store = open(4);
        db = store.db();
    }

    @AfterEach
    void close() throws IOException {
        db.close();
        directory.close();
        fs.assertNothingLeaked();
    }

    private Hold hold(String name) throws IOException {
        return hold(name, Hold.BYTES_MAX, Hold.AGE_MILLIS_MAX);
    }

    private Hold hold(String name, long bytesMax, long ageMillisMax) throws IOException {
        Hold hold = StoreAccess.holdOnLog(db, name).withLimits(bytesMax, ageMillisMax);
        holds.put(hold);
        return hold;
    }

    /** Writes and flushes {@code count} segments, then lets background work run. */
    private void fillSegments(int count) {
        for (int i = 0; i < count; i++) {
            for (int n = 0; n < 10; n++) {
                db.put("key %s".formatted(n).getBytes(StandardCharsets.UTF_8), new byte[100]);
            }
            db.flush();
        }
        store.scheduler().advance(SOON_MILLIS);
    }

    /** Returns the numbers of the segment files that exist. */
    private List<Long> segments() throws IOException {
        return LogFiles.of(directory).numbers();
    }

    /** Moves a hold to the beginning of a segment. */
    private void move(String hold, long segment) throws IOException {
        SegmentHeader header = LogFiles.of(directory).header(segment);
        LogPosition position = LogPosition.at(Objects.requireNonNull(header));
        holds.put(Objects.requireNonNull(holds.read(hold)).movedTo(position, clock.millis()));
    }

    private @Nullable LogGap gap(Hold hold) throws IOException {
        return LogGap.after(LogFiles.of(directory), hold.from());
    }

    private long firstLeft(Hold hold) throws IOException {
        LogGap gap = Objects.requireNonNull(gap(hold));
        assertThat(gap.wanted()).isEqualTo(hold.from());
        return Objects.requireNonNull(gap.first()).segment();
    }

    @Test
    void segments_thatNobodyHolds_go() throws IOException {
        fillSegments(4);
        assertThat(segments()).doesNotContain(1L, 2L, 3L, 4L);
    }

    @Test
    void hold_keepsWhatIsInTables_untilItIsMovedOrDropped() throws IOException {
        Hold hold = hold("reader");
        fillSegments(4);
        assertThat(segments()).contains(1L, 2L, 3L, 4L);
        assertThat(db.stats().tree().releasableBytes()).isEqualTo(4 * SEGMENT_BYTES);
        assertThat(gap(hold)).isNull();

        move("reader", 3);
        store.scheduler().advance(SOON_MILLIS);
        assertThat(segments()).doesNotContain(1L, 2L).contains(3L, 4L);

        holds.drop("reader");
        store.scheduler().advance(SOON_MILLIS);
        assertThat(segments()).doesNotContain(3L, 4L);
        assertThat(db.stats().tree().releasableBytes()).isZero();
        assertThat(firstLeft(hold)).isEqualTo(5);
    }

    @Test
    void hold_thatIsTooMuch_losesTheOldest_andIsTold() throws IOException {
        Hold hold = hold("little", 2 * SEGMENT_BYTES, HOUR_MILLIS);
        hold("much");
        fillSegments(2);
        assertThat(gap(hold)).isNull();
        move("much", 3);
        fillSegments(3);
        assertThat(segments()).doesNotContain(1L, 2L).contains(3L, 4L, 5L);
        assertThat(firstLeft(hold)).isEqualTo(3);
        assertThat(gap(Objects.requireNonNull(holds.read("much")))).isNull();
    }

    @Test
    void hold_thatIsTooOld_losesWhatIs_andIsTold() throws IOException {
        Hold hold = hold("slow", Hold.BYTES_MAX, HOUR_MILLIS);
        fillSegments(2);
        store.scheduler().advance(HOUR_MILLIS / 2);
        fillSegments(1);
        assertThat(segments()).contains(1L, 2L, 3L);
        store.scheduler().advance(HOUR_MILLIS / 2 - SOON_MILLIS);
        assertThat(firstLeft(hold)).isEqualTo(3);
        assertThat(segments()).doesNotContain(1L, 2L).contains(3L);
    }

    @Test
    void open_again_keepsWhatIsHeld_withItsAgeLessTheLongestPause() throws IOException {
        Hold hold = hold("slow", Hold.BYTES_MAX, HOUR_MILLIS);
        for (int segment = 1; segment <= 3; segment++) {
            fillSegments(1);
            store.scheduler().advance(HOUR_MILLIS / 4);
        }
        reopen();
        assertThat(segments()).contains(1L, 2L, 3L);
        assertThat(db.stats().tree().releasableBytes()).isEqualTo(3 * SEGMENT_BYTES);

        store.scheduler().advance(HOUR_MILLIS / 2 - 3 * SOON_MILLIS);
        assertThat(gap(hold)).isNull();
        store.scheduler().advance(3 * SOON_MILLIS);
        assertThat(firstLeft(hold)).isEqualTo(2);
    }

    @Test
    void open_inShortRuns_releasesWhatHasBecomeTooOld() throws IOException {
        Hold hold = hold("slow", Hold.BYTES_MAX, HOUR_MILLIS);
        for (int run = 1; run <= 5; run++) {
            fillSegments(1);
            db.close();
            clock.advance(HOUR_MILLIS / 2);
            reopen();
        }

        assertThat(firstLeft(hold)).isEqualTo(4);
    }

    /** The clock is wrong at one boot, and is corrected while the store is open. */
    @ParameterizedTest
    @CsvSource({"-20000, 0", "-20000, 2", "-8, 1", "8, 0", "8, 2", "4000, 1"})
    void open_withAWrongClockOnce_releasesNothing(int errorDays, int segmentsMeanwhile)
            throws IOException {
        Hold hold = hold("slow");
        fillSegments(2);
        long error = Duration.ofDays(errorDays).toMillis();
        db.close();
        clock.set(clock.millis() + error);
        reopen();
        db.put(new byte[1], new byte[1]);
        fillSegments(segmentsMeanwhile);
        clock.set(clock.millis() - error);
        db.put(new byte[1], new byte[1]);
        fillSegments(1);
        reopen();

        assertThat(gap(hold)).isNull();
    }

    @Test
    void open_again_withoutAHold_keepsNothing() throws IOException {
        hold("reader");
        fillSegments(3);
        db.close();
        holds.drop("reader");
        reopen();
        assertThat(segments()).doesNotContain(1L, 2L, 3L);
    }

    @Test
    void hold_damaged_keepsEverythingUntilItIsMadeAnew() throws IOException {
        hold("reader");
        fillSegments(2);
        try (StoreFile file = directory.open("reader.hold")) {
            file.write(60, MemorySegment.ofArray(new byte[] {77}));
        }
        reopen();
        fillSegments(2);
        assertThat(segments()).contains(1L, 2L, 3L, 4L);
        hold("reader");
        store.scheduler().advance(SOON_MILLIS);
        assertThat(segments()).doesNotContain(1L, 2L, 3L, 4L);
    }

    @Test
    void hold_onAFileThatWaitsToBeRecycled_keepsIt() throws IOException {
        LogPosition beginning = LogPosition.at(LogAnchor.FIRST);
        db.put(new byte[1], new byte[1]);
        db.flush();
        assertThat(segments()).contains(1L);
        Hold hold = StoreAccess.holdOnLog(db, "reader").movedTo(beginning, clock.millis());
        holds.put(hold);
        assertThat(gap(hold)).isNull();
        fillSegments(3);
        assertThat(gap(hold)).isNull();
    }

    @Test
    void file_namedLikeAHoldThatCannotBe_isNone() throws IOException {
        for (String name : List.of("x".repeat(65), "%61", "%ff", "aux")) {
            directory.create(name + ".hold").close();
        }
        reopen();
        fillSegments(3);
        assertThat(holds.names()).isEmpty();
        assertThat(segments()).doesNotContain(1L, 2L, 3L);
    }

    @Test
    @Tag("long")
    void hold_onAFullDevice_goesBeforeAnyWriteIsRefused() throws IOException {
        Hold hold = hold("reader");
        fs.limit(1 << 20);
        for (int i = 0; i < 650; i++) {
            db.put(new byte[] {(byte) (i & 127)}, new byte[2_000]);
        }
        assertThat(db.stats().tree().releasableBytes()).isPositive();
        assertThat(firstLeft(hold)).isGreaterThan(50);
    }

    @Test
    void buffered_whileTheLogIsHeld_isSyncedWithinASecond() throws IOException {
        db.put(new byte[1], new byte[1]);
        store.scheduler().advance(SOON_MILLIS);
        assertThat(db.stats().unsyncedBytes()).isPositive();
        hold("reader");
        fillSegments(1);
        db.put(new byte[1], new byte[1]);
        store.scheduler().advance(1_000);
        assertThat(db.stats().unsyncedBytes()).isZero();
    }

    private static FinishedSegments deletingSlowly(
            SimulatedFileSystem fs, Directory log, CountDownLatch begun, CountDownLatch ended) {
        return new FinishedSegments(
                deletingSlowly(log, begun, ended),
                new LoadedFiles(fs, log),
                0,
                SEGMENT_BYTES,
                new Signal(),
                ignored -> {});
    }

    /** A deletion can be slow, and the writer needs its next file. */
    @Test
    void takeSpare_anotherFileIsBeingDeleted_doesNotWaitForThat() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        SimulatedFileSystem shared = SimulatedFileSystem.inMemory();
        Directory log = shared.openDirectory(SimulatedStore.PATH);
        FinishedSegments finished = deletingSlowly(shared, log, begun, ended);
        for (long number : new long[] {101, 102}) {
            log.create(SegmentFiles.name(number)).close();
        }
        finished.add(101, SegmentFiles.name(101), SEGMENT_BYTES, 0);
        CompletableFuture<?> deleting =
                CompletableFuture.supplyAsync(() -> add(finished, 102), Thread.ofPlatform()::start);
        begun.await();
        try {
            CompletableFuture<Long> spare =
                    CompletableFuture.supplyAsync(
                            () -> takeSpare(finished), Thread.ofPlatform()::start);
            assertThat(spare.get(HANG_SECONDS, TimeUnit.SECONDS)).isEqualTo(101);
        } finally {
            ended.countDown();
            deleting.join();
        }
        assertThat(log.list()).containsExactly(SegmentFiles.name(101));
        log.close();
    }

    /** Held segments must not be dropped to gain space that a running deletion will free. */
    @Test
    void makeRoom_anotherFileIsBeingDeleted_waitsForItsSpace() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch ended = new CountDownLatch(1);
        SimulatedFileSystem shared = SimulatedFileSystem.inMemory();
        shared.limit(3 * SEGMENT_BYTES);
        Directory log = shared.openDirectory(SimulatedStore.PATH);
        FinishedSegments finished = deletingSlowly(shared, log, begun, ended);
        for (long number : new long[] {101, 102}) {
            try (StoreFile file = log.create(SegmentFiles.name(number))) {
                file.allocate(0, SEGMENT_BYTES);
            }
        }
        LogPosition held = new LogPosition(102, SegmentHeader.BYTES, 1);
        new Holds(log).put(Hold.create("reader", new UUID(0, 1), Hold.NO_BRANCH, held, 0));
        finished.add(102, SegmentFiles.name(102), SEGMENT_BYTES, 0);
        CompletableFuture<?> deleting =
                CompletableFuture.supplyAsync(() -> add(finished, 101), Thread.ofPlatform()::start);
        begun.await();
        Thread writer = Thread.ofPlatform().start(() -> makeRoom(finished, SEGMENT_BYTES));
        while (writer.getState() != Thread.State.BLOCKED
                && writer.getState() != Thread.State.TERMINATED) {
            Thread.onSpinWait();
        }
        ended.countDown();
        writer.join();
        deleting.join();
        assertThat(LogFiles.of(log).numbers()).containsExactly(102L);
        log.close();
    }

    private static void makeRoom(FinishedSegments finished, long bytes) {
        try {
            finished.makeRoom(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean add(FinishedSegments finished, long number) {
        try {
            finished.add(number, SegmentFiles.name(number), SEGMENT_BYTES, 0);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long takeSpare(FinishedSegments finished) {
        try {
            return finished.spareBytes() + finished.heldBytes() == SEGMENT_BYTES
                    ? Objects.requireNonNull(finished.takeSpare()).number()
                    : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Directory deletingSlowly(
            Directory directory, CountDownLatch begun, CountDownLatch ended) {
        return (Directory)
                Proxy.newProxyInstance(
                        Directory.class.getClassLoader(),
                        new Class<?>[] {Directory.class},
                        (ignored, method, arguments) -> {
                            if (method.getName().equals("discard")) {
                                begun.countDown();
                                ended.await();
                            }
                            return method.invoke(directory, arguments);
                        });
    }
}
