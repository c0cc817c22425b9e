package dev.logkv.tests.readonly;

import static dev.logkv.tests.support.BusyWriter.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Interception;
import dev.logkv.tests.support.OtherProcess;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a read-only store that has lost its shared lock throws when the writer recycles a
 * segment that it reads.
 */
@Tag("slow")
class UnlockedReaderTest {

    private static final int KEYS = 6;
    private static final Options OPTIONS =
            Compressed.never()
                    .segmentBytes(8 << 10)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final LogKV db = SimulatedStore.open(fs, OPTIONS, 1, clock).db();
    private int round;

    private static byte[] value(int round) {
        byte[] value = new byte[1_250];
        Arrays.fill(value, (byte) round);
        return value;
    }

    /** Fills most of a segment, so that a flush leaves the values in it. */
    private void overwrite() {
        round++;
        db.write(batch -> {
            for (int i = 0; i < KEYS; i++) {
                batch.put(key(i), value(round));
            }
        });
    }

    private void recycle() {
        for (int i = 0; i < 4; i++) {
            overwrite();
            db.compactRange(
                    db.bucket(""), Range.all()); // a full compaction deletes the files instead
        }
    }

    private LogKV openWithoutLock(FileSystem base) {
        FileSystem unlocked =
                Interception.of(
                        FileSystem.class,
                        (ignored, method, arguments) -> {
                            Object result = Interception.call(base, method, arguments);
                            return method.getName().equals("openDirectoryForReading")
                                    ? withoutLock((Directory) result)
                                    : result;
                        });
        return StoreOpener.openReadOnly(
                new Environment(
                        unlocked,
                        new SimulatedScheduler(2, clock),
                        clock,
                        new SplittableRandom(2),
                        Arena::allocate),
                SimulatedStore.PATH,
                OPTIONS);
    }

    private static Directory withoutLock(Directory directory) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) ->
                        switch (method.getName()) {
                            case "share" -> null;
                            case "link" -> false;
                            default -> Interception.call(directory, method, arguments);
                        });
    }

    private static void assertNoticed(ThrowingCallable... reads) {
        for (int i = 0; i < reads.length; i++) {
            assertThatThrownBy(reads[i], "read %s", i)
                    .isInstanceOf(LogKVException.Io.class)
                    .hasMessageContaining("was recycled");
        }
    }

    /**
     * With a flush, only the segment that the table points into is recycled, not the reader's log.
     */
    private LogKV openReader(boolean isFlushed) {
        overwrite();
        if (isFlushed) {
            db.flush();
            for (int i = 0; i < KEYS; i++) {
                db.put(key(KEYS + i), value(0));
            }
        }
        return openWithoutLock(fs);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reads_segmentRecycled_throwUntilRefresh(boolean isFlushed) {
        try (LogKV reader = openReader(isFlushed);
                Snapshot snapshot = reader.snapshot();
                Transaction transaction = reader.begin();
                Cursor cursor = reader.scan(Range.all())) {
            assertThat(cursor.next()).isTrue();
            assertThat(cursor.value()).isEqualTo(value(1));
            recycle();
            assertNoticed(
                    () -> reader.get(key(0)),
                    () -> reader.entry(key(0)),
                    () -> reader.getAll(List.of(key(0), key(1))),
                    () -> reader.read(key(0), ignored -> 1),
                    () -> transaction.get(key(0)),
                    cursor::value,
                    cursor::valueSegment);
            if (isFlushed) {
                assertThat(reader.get(key(KEYS))).isEqualTo(value(0));
            } else {
                assertNoticed(
                        cursor::key,
                        cursor::keySegment,
                        cursor::next,
                        () -> reader.scan(Range.all()),
                        () -> reader.estimateCount(Range.all()));
            }
            reader.refresh();
            assertThat(reader.get(key(0))).isEqualTo(value(round));
            assertNoticed(() -> snapshot.get(key(0)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void zeroCopyReads_recycledWhileSliceIsInUse_throwAfterwards(boolean isFlushed) {
        try (LogKV reader = openReader(isFlushed);
                Cursor moved = reader.scan(Range.all());
                Cursor closed = reader.scan(Range.all())) {
            for (Cursor cursor : List.of(moved, closed)) {
                cursor.next();
                cursor.valueSegment();
            }
            assertNoticed(
                    () ->
                            reader.read(
                                    key(0),
                                    ignored -> {
                                        recycle();
                                        return 1;
                                    }),
                    moved::next,
                    closed::close);
        }
    }

    @Test
    void openRefreshAndCheckpoint_recycledBeforeAnyCall_areRightOrThrow() {
        int noticed = 0;
        for (int call = 1; ; call++) {
            overwrite();
            int before = round;
            Path target = Path.of("/copy" + call);
            OtherProcess writer = new OtherProcess(call, this::recycle);
            try (LogKV reader = openWithoutLock(writer.on(fs))) {
                reader.refresh();
                reader.checkpoint(target);
                try (LogKV copy =
                        SimulatedStore.open(
                                        fs,
                                        target,
                                        OPTIONS,
                                        TreeShape.of(OPTIONS.tableBytes()),
                                        3,
                                        clock,
                                        Arena::allocate)
                                .db()) {
                    assertThat(copy.get(key(0)))
                            .as("call %s", call)
                            .isIn(value(before), value(round));
                }
            } catch (LogKVException.Io e) {
                assertThat(e).hasMessageContaining("was recycled");
                noticed++;
            }
            if (!writer.hasRun()) {
                break;
            }
        }
        assertThat(noticed).isPositive();
    }
}
