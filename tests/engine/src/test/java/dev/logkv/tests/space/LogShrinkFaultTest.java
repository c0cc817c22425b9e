package dev.logkv.tests.space;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.feed.FeedWords;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.util.EnumSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes and fails each file operation of a close or compaction that shrinks the log and trims a
 * held segment. The store and its feed must keep every write.
 */
@Tag("slow")
@Tag("portable")
class LogShrinkFaultTest {

    private static final long SHORT_BYTES = 256 << 10;
    private static final int IMAGES_MAX = Effort.of(3, 30);

    /** One in this many file operations fails. */
    private static final int FAULT_STEP = Effort.of(11, 1);

    private static final Options OPTIONS =
            Options.builder()
                    .durability(Durability.SYNC)
                    .segmentBytes(
                            (1 << 20) + SHORT_BYTES + 4096) // the smallest that a close flushes
                    .freeSpaceFloor(0)
                    .build();

    private final VirtualClock clock = new VirtualClock();
    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shrink_crashAnywhere_losesNothing(boolean compacts) throws IOException {
        try (SimulatedFileSystem fs =
                SimulatedFileSystem.crashable(CrashOptions.of(3, IMAGES_MAX))) {
            LogKV db = prepare(fs);
            AtomicInteger images = new AtomicInteger();
            fs.onBoundary(boundary ->
                    boundary.images(0)
                            .limit(IMAGES_MAX)
                            .forEach(image -> {
                                images.incrementAndGet();
                                try (SimulatedFileSystem left = image.open()) {
                                    check(left, image.name());
                                }
                            }));

            if (compacts) {
                db.compact();
            } else {
                db.close();
            }

            fs.onBoundary(null);
            assertThat(images).hasValueGreaterThan(20);
            assertThat(logBytes(fs)).isLessThan(3 * SHORT_BYTES);
            db.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shrink_anyCallFails_losesAndLeaksNothing(boolean compacts) {
        int runs = 0;
        for (int nth = 1; failCall(compacts, nth); nth += FAULT_STEP) {
            runs++;
        }
        assertThat(runs * FAULT_STEP).isGreaterThan(20);
    }

    /** Returns whether there was such a call. */
    private boolean failCall(boolean compacts, int nth) {
        boolean isInjected = false;
        for (Faults.Kind kind : Faults.Kind.values()) {
            try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
                try (LogKV db = prepare(fs)) {
                    if (kind == Faults.Kind.NO_SPACE) {
                        fs.faults()
                                .failFrom(
                                        EnumSet.of(
                                                FileOperation.CREATE,
                                                FileOperation.WRITE,
                                                FileOperation.ALLOCATE),
                                        ".*",
                                        nth,
                                        kind);
                    } else {
                        fs.faults().failOnce(EnumSet.allOf(FileOperation.class), ".*", nth, kind);
                    }
                    if (compacts) {
                        db.compact();
                    }
                } catch (LogKVException e) {
                    assertThat(fs.faults().injected()).isPositive();
                }
                isInjected |= fs.faults().injected() > 0;
                fs.faults().clear();
                fs.assertNothingLeaked();
                check(fs, kind + " at call " + nth);
            }
        }
        return isInjected;
    }

    @Test
    void close_fullDisk_succeedsAndALaterCloseShrinks() throws IOException {
        try (SimulatedFileSystem fs = SimulatedFileSystem.inMemory()) {
            long empty = fs.freeBytes();
            LogKV db = prepare(fs);
            fs.limit(empty - fs.freeBytes());

            db.close();

            assertThat(logBytes(fs)).isGreaterThan(OPTIONS.segmentBytes());
            fs.limit(empty);
            check(fs, "after a full disk");
            assertThat(logBytes(fs)).isLessThan(3 * SHORT_BYTES);
        }
    }

    /** Returns a store with a feed, whose active segment is large and has one entry. */
    private LogKV prepare(SimulatedFileSystem fs) {
        LogKV db = SimulatedStore.open(fs, OPTIONS, 1, clock).db();
        db.changes("f", FeedStart.now()).close();
        db.put(bytes("a"), bytes("1"));
        // Each step back of the clock rolls to a longer segment.
        for (int i = 0; i < 2; i++) {
            clock.set(clock.millis() - 2_000);
            db.put(bytes("k" + i), bytes("2"));
        }
        assertThat(db.stats().segments().getLast().capacityBytes())
                .isEqualTo(OPTIONS.segmentBytes());
        return db;
    }

    private void check(SimulatedFileSystem fs, String situation) {
        try (LogKV db = SimulatedStore.open(fs, OPTIONS, 2, clock).db();
                ChangeFeed feed = db.changes("f", FeedStart.now())) {
            assertThat(db.get(bytes("a"))).as(situation).isEqualTo(bytes("1"));
            assertThat(db.get(bytes("k1"))).as(situation).isEqualTo(bytes("2"));
            db.put(bytes("z"), bytes("3"));
            assertThat(FeedWords.words(feed))
                    .as(situation)
                    .containsExactly("put  a=1", "put  k0=2", "put  k1=2", "put  z=3");
        }
    }

    private static long logBytes(SimulatedFileSystem fs) throws IOException {
        long bytes = 0;
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            for (String name : directory.list()) {
                try (StoreFile file = directory.open(name)) {
                    bytes += name.contains(".log") ? file.size() : 0;
                }
            }
        }
        return bytes;
    }
}
