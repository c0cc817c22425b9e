package dev.logkv.tests.feed;

import static dev.logkv.tests.feed.FeedWords.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeFeed;
import dev.logkv.FeedLost;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.FileSystem;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Interception;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests edge cases of opening and reading a change feed: concurrent bucket creation, an unreadable
 * segment, a failed start, retention limits and a dropped feed.
 */
class FeedBeginningTest {

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();

    /** Runs once, when a feed next opens the store's directory. */
    private Runnable meanwhile = () -> {};

    /** The name of the file that fails to open. */
    private String refused = "";

    private final LogKV db = open();

    @AfterEach
    void close() {
        db.close();
        fs.assertNothingLeaked();
    }

    private LogKV open() {
        VirtualClock clock = new VirtualClock();
        Environment environment =
                new Environment(
                        watched(),
                        new SimulatedScheduler(1, clock),
                        clock,
                        new SplittableRandom(1),
                        Arena::allocate);
        Options options =
                Options.builder().segmentBytes(Options.SEGMENT_BYTES_MIN).freeSpaceFloor(0).build();
        return StoreOpener.open(environment, SimulatedStore.PATH, options);
    }

    private FileSystem watched() {
        return Interception.of(
                FileSystem.class,
                (ignored, method, arguments) -> {
                    if (!method.getName().equals("openDirectoryForReading")) {
                        return Interception.call(fs, method, arguments);
                    }
                    Runnable now = meanwhile;
                    meanwhile = () -> {};
                    now.run();
                    return watched((Directory) Interception.call(fs, method, arguments));
                });
    }

    private Directory watched(Directory directory) {
        return Interception.of(
                Directory.class,
                (ignored, method, arguments) -> {
                    if (method.getName().startsWith("open") && arguments[0].equals(refused)) {
                        throw new IOException("too many open files");
                    }
                    return Interception.call(directory, method, arguments);
                });
    }

    @Test
    void bucketThatIsMadeWhileAFeedBegins_isInIt() {
        meanwhile = () -> db.bucket("late");
        try (ChangeFeed feed = db.changes(FeedStart.now())) {
            put("late", "a");
            assertThat(words(feed)).containsExactly("put late a=1");
        }
        meanwhile = () -> db.bucket("later");
        try (ChangeFeed feed = db.changes("copy", FeedStart.now())) {
            put("later", "b");
            assertThat(words(feed)).containsExactly("put later b=1");
        }
    }

    @Test
    void batchesBeforeAFileThatCannotBeRead_areNotLost() {
        try (ChangeFeed feed = db.changes(FeedStart.now())) {
            put("", "a");
            put("", "b");
            db.flush(); // rolls the log to the next segment
            put("", "c");
            refused = "000000000002.log";

            assertThat(words(feed.next())).isEqualTo("put  a=1");
            assertThat(words(feed.next())).isEqualTo("put  b=1");
            assertThatThrownBy(feed::next)
                    .isInstanceOf(LogKVException.Io.class)
                    .hasMessageContaining("too many open files");
            refused = "";
            assertThat(words(feed)).containsExactly("put  c=1");
        }
    }

    @Test
    void keep_staysForLaterFeedsOfTheName_alsoIfNothingWasAcknowledged() {
        try (ChangeFeed feed = db.changes("copy", FeedStart.snapshot())) {
            feed.keep(0, Duration.ofDays(1));
        }
        try (ChangeFeed feed = db.changes("copy", FeedStart.snapshot())) {
            assertThat(feed.snapshot()).isNotNull();
        }
        for (int i = 0; i < 10; i++) {
            put("", "k" + i);
            db.flush();
        }

        assertThat(db.feeds().getFirst().isLost()).isTrue();
        assertThatThrownBy(() -> db.changes("copy", FeedStart.oldest()).next())
                .isInstanceOf(FeedLost.class);
    }

    /** Repeated failed attempts must not fill the directory with holds. */
    @Test
    void feedThatCannotBegin_leavesNothing() throws IOException {
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> db.changes(FeedStart.after(1_000)))
                    .isInstanceOf(IllegalArgumentException.class);
        }

        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            assertThat(directory.list()).noneMatch(name -> name.endsWith(".hold"));
        }
    }

    /** A consumer may outlive its dropped feed. */
    @Test
    void acknowledge_afterTheFeedWasDropped_doesNotBringItBack() {
        try (ChangeFeed feed = db.changes("copy", FeedStart.now())) {
            put("", "a");
            assertThat(words(feed)).containsExactly("put  a=1");
            db.dropFeed("copy");
            feed.acknowledge();
        }

        assertThat(db.feeds()).isEmpty();
    }

    private void put(String bucket, String key) {
        db.bucket(bucket).put(key.getBytes(UTF_8), new byte[] {'1'});
        db.sync();
    }
}
