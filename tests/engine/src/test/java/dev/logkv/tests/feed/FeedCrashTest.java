package dev.logkv.tests.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashImage;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes at every I/O boundary while a change feed is created or acknowledged. The feed must
 * resume without a gap.
 */
class FeedCrashTest {

    private static final int IMAGES_MAX = 20;

    private static final Options OPTIONS =
            Options.builder()
                    .durability(Durability.SYNC)
                    .segmentBytes(64 << 10)
                    .freeSpaceFloor(0)
                    .build();

    private final VirtualClock clock = new VirtualClock();
    private final SimulatedFileSystem fs =
            SimulatedFileSystem.crashable(CrashOptions.of(1, IMAGES_MAX));
    private final List<String> written = new ArrayList<>();
    private int images;

    private void put(LogKV db) {
        String value = "v" + written.size();
        written.add("put  k=" + value);
        db.put(new byte[] {'k'}, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Checks that the feed resumes after at most {@code acknowledged + 1} batches. */
    private void check(CrashImage image, int acknowledged) {
        images++;
        try (SimulatedFileSystem left = image.open();
                LogKV db = SimulatedStore.open(left, OPTIONS, 2, clock).db()) {
            boolean isKnown = !db.feeds().isEmpty();
            try (ChangeFeed feed = db.changes("f", FeedStart.oldest())) {
                List<String> rest = FeedWords.words(feed);
                assertThat(written).as(image.name()).endsWith(rest.toArray(String[]::new));
                assertThat(rest)
                        .as("%s, %s", image.name(), isKnown)
                        .hasSizeGreaterThanOrEqualTo(written.size() - acknowledged - 1);
            }
        }
    }

    @Test
    void acknowledge_withinASegment_isDurableWithoutANewFile_andSparesALinkedCopy()
            throws IOException {
        Path copy = Path.of("/copy");
        try (fs;
                LogKV db = SimulatedStore.open(fs, OPTIONS, 1, clock).db();
                ChangeFeed feed = db.changes("f", FeedStart.oldest())) {
            putAndAcknowledge(db, feed);
            long renames = fs.count(FileOperation.RENAME);

            putAndAcknowledge(db, feed);

            assertThat(fs.count(FileOperation.RENAME)).isEqualTo(renames);
            try (SimulatedFileSystem left = fs.boundary("power").powerLoss().open()) {
                assertThat(nextSequence(left, SimulatedStore.PATH)).isEqualTo(3);
            }

            fs.linkAll(SimulatedStore.PATH, copy);
            putAndAcknowledge(db, feed);

            assertThat(nextSequence(fs, SimulatedStore.PATH)).isEqualTo(4);
            assertThat(nextSequence(fs, copy)).isEqualTo(3);
        }
    }

    private void putAndAcknowledge(LogKV db, ChangeFeed feed) {
        put(db);
        assertThat(FeedWords.words(feed)).hasSize(1);
        feed.acknowledge();
    }

    private static long nextSequence(SimulatedFileSystem on, Path store) throws IOException {
        try (Directory directory = on.openDirectory(store)) {
            return new Holds(directory).read("feed f").from().nextSequence();
        }
    }

    /** Without flushes, the feed stays in one segment, and overwrites its hold in place. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void crashAnywhere_leavesAFeedThatMissesNothing(boolean flushes) {
        LogKV db = SimulatedStore.open(fs, OPTIONS, 1, clock).db();
        put(db);
        int[] acknowledged = {0};
        fs.onBoundary(boundary ->
                boundary.images(0)
                        .limit(IMAGES_MAX)
                        .forEach(image -> check(image, acknowledged[0])));
        try (ChangeFeed feed = db.changes("f", FeedStart.oldest())) {
            for (int i = 0; i < 4; i++) {
                assertThat(FeedWords.words(feed)).hasSize(1);
                feed.acknowledge();
                acknowledged[0]++;
                fs.onBoundary(null);
                put(db);
                if (flushes) {
                    db.flush();
                }
                fs.onBoundary(boundary ->
                        boundary.images(0)
                                .limit(IMAGES_MAX)
                                .forEach(image -> check(image, acknowledged[0])));
            }
        }
        fs.onBoundary(null);
        System.out.printf(Locale.ROOT, "crash images of feeds: %d\n", images);
        assertThat(images).isGreaterThan(flushes ? 20 : 5);
        db.close();
        fs.close();
    }
}
