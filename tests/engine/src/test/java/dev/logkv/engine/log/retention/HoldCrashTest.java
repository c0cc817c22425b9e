package dev.logkv.engine.log.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.LogFiles;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.tailing.BatchReader;
import dev.logkv.engine.log.tailing.ReadBatch;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.Boundary;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.FsyncReach;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Crashes at every I/O boundary while a hold (a file that pins log segments) is created, moved and
 * dropped and segments are deleted. Recovery must find the old or the new hold, and all of the log
 * that it pins.
 */
public class HoldCrashTest {

    private static final int IMAGES_MAX = 12;

    /** Lower bound on the crash images checked, so that lost coverage fails the test. */
    private static final int IMAGES_MIN = 400;

    private static final String NAME = "reader";

    /** The holds that a crash may leave right now; null means no hold. */
    private List<@Nullable Hold> allowed = Collections.singletonList(null);

    /** The batches in sequence order, starting at 1. The last one may be in flight. */
    private final List<ReadBatch> written = new ArrayList<>();

    private int images;
    private int held;
    private @Nullable Throwable failure;

    private static SimulatedStore open(SimulatedFileSystem fs) {
        return SimulatedStore.open(
                fs,
                Options.builder()
                        .segmentBytes(4 << 10)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(0)
                        .build(),
                1,
                new VirtualClock());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    public void crash_anywhere_keepsTheHoldAndItsLog(FsyncReach reach) throws IOException {
        SimulatedFileSystem fs =
                SimulatedFileSystem.crashable(
                        new CrashOptions(1, IMAGES_MAX, reach, new HashSet<>()));
        SimulatedStore store = open(fs);
        fs.onBoundary(this::atBoundary);
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            Holds holds = new Holds(directory);
            put(store.db(), 3);
            Hold hold = StoreAccess.holdOnLog(store.db(), NAME);
            change(fs, hold, () -> holds.put(hold));
            for (int i = 0; i < 3; i++) {
                put(store.db(), 20);
                store.db().flush();
            }
            LogPosition second =
                    LogPosition.at(Objects.requireNonNull(LogFiles.of(directory).header(2)));
            Hold moved = hold.movedTo(second, 7);
            change(fs, moved, () -> holds.put(moved));
            put(store.db(), 20);
            store.db().flush();
            store.scheduler().advance(20_000);
            assertThat(LogFiles.of(directory).numbers()).doesNotContain(1L).contains(2L);
            store.db().close();
            store = open(fs);
            change(fs, null, () -> holds.drop(NAME));
            put(store.db(), 20);
            store.db().flush();
            store.scheduler().advance(20_000);
            assertThat(LogFiles.of(directory).numbers()).doesNotContain(2L);
        }
        store.db().close();
        if (failure != null) {
            throw new AssertionError(failure);
        }
        System.out.printf(
                Locale.ROOT, "crash images with holds: %d, %d of them with one\n", images, held);
        assertThat(held).isGreaterThan(IMAGES_MIN);
    }

    /** The flush has not synced the segment, and an open cursor still references it. */
    @Test
    void powerLoss_afterAHoldOnWhatWasFlushed_keepsTheLog() throws IOException {
        SimulatedFileSystem fs = SimulatedFileSystem.crashable(CrashOptions.of(1, IMAGES_MAX));
        SimulatedStore store = open(fs);
        Hold hold = StoreAccess.holdOnLog(store.db(), NAME);
        for (int i = 0; i < 10; i++) {
            store.db().put(new byte[] {(byte) i}, new byte[100]);
        }
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            try (Cursor cursor = store.db().scan(Range.all())) {
                store.db().flush();
                assertThat(cursor.next()).isTrue();
                new Holds(directory).put(hold);
            }
            store.scheduler().advance(20_000);
        }
        SimulatedFileSystem left = fs.boundary("power").powerLoss().open();
        store.db().close();
        try (Directory directory = left.openDirectory(SimulatedStore.PATH);
                BatchReader reader =
                        BatchReader.open(LogFiles.of(directory), hold.storeId(), hold.from())) {
            reader.durableTo(Long.MAX_VALUE);
            assertThat(ReadBatch.all(reader)).hasSize(10);
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private void change(SimulatedFileSystem fs, @Nullable Hold to, Action action)
            throws IOException {
        List<@Nullable Hold> either = new ArrayList<>(allowed);
        either.add(to);
        allowed = either;
        action.run();
        allowed = Collections.singletonList(to);
        fs.boundary("returned");
    }

    private void put(LogKV db, int count) {
        for (int i = 0; i < count; i++) {
            byte[] key = {(byte) i};
            byte[] value = new byte[100];
            value[0] = (byte) written.size();
            written.add(
                    new ReadBatch(
                            written.size() + 1,
                            List.of(ReadBatch.words(OperationKind.PUT, key, value))));
            db.put(key, value, i % 5 == 0 ? Durability.SYNC : Durability.BUFFERED);
        }
    }

    private void atBoundary(Boundary boundary) {
        if (failure == null) {
            boundary.images(Objects.hash(allowed)).forEach(image -> check(boundary, image));
        }
    }

    private void check(Boundary boundary, CrashImage image) {
        try (SimulatedFileSystem left = image.open()) {
            images++;
            checkHold(left);
        } catch (Throwable t) {
            String name = image.name() + " (" + boundary.label() + ")";
            failure = failure == null ? new AssertionError(name, t) : failure;
        }
    }

    private void checkHold(SimulatedFileSystem left) throws IOException {
        try (LogKV db = open(left).db();
                Directory directory = left.openDirectory(SimulatedStore.PATH)) {
            Hold found = new Holds(directory).read(NAME);
            assertThat(allowed).contains(found);
            if (found == null) {
                return;
            }
            held++;
            db.sync();
            try (BatchReader reader =
                    BatchReader.open(LogFiles.of(directory), found.storeId(), found.from())) {
                int from = (int) found.from().nextSequence() - 1;
                int to = (int) db.stats().sequence();
                assertThat(ReadBatch.all(reader)).isEqualTo(written.subList(from, to));
            }
        }
    }
}
