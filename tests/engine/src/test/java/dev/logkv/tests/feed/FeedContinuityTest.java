package dev.logkv.tests.feed;

import static dev.logkv.testkit.SimulatedStore.PATH;
import static dev.logkv.tests.feed.FeedWords.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedInfo;
import dev.logkv.FeedLost;
import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.base.fs.StoreFile;
import dev.logkv.engine.log.LogPosition;
import dev.logkv.engine.log.SegmentFiles;
import dev.logkv.engine.log.SegmentHeader;
import dev.logkv.engine.log.retention.LostFeeds;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.store.feed.FeedPoint;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests change feeds across restarts, replaced files and segment recycling. A consumer must see
 * every change or get an error, and must get no error if it has missed nothing.
 */
public class FeedContinuityTest {

    private static final Path COPY = Path.of("/copy");
    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(Options.SEGMENT_BYTES_MIN)
                    .durability(Durability.SYNC)
                    .freeSpaceFloor(0)
                    .build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedScheduler readers = new SimulatedScheduler(1, clock);
    private LogKV db = open(PATH);

    @AfterEach
    void close() {
        db.close();
        fs.assertNothingLeaked();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void hardLinkedCopy_isNeverFollowedInPlaceOfTheOriginal(boolean isFlushed) {
        put("a");
        try (LogKV reader = reader();
                ChangeFeed feed = reader.changes("f", FeedStart.now())) {
            feed.keep(0, Duration.ZERO);
            db.close();
            fs.linkAll(PATH, COPY);
            db = open(PATH);
            put("b");
            clock.advance(1); // marks with equal times and offsets have equal checksums
            try (LogKV copy = open(COPY)) { // now the sole owner of the file that the feed mapped
                copy.put(new byte[] {'x'}, new byte[0]);
            }
            if (isFlushed) {
                db.flush();
                restart();
                assertLost(feed::next, "has not kept");
            } else {
                assertThat(words(feed)).containsExactly("put  b=");
            }
        }
    }

    @Test
    void otherTimelineInTheDirectory_endsAnOpenFeed_evenIfTheLogIsEqualSoFar() throws IOException {
        put("a");
        try (LogKV reader = reader();
                ChangeFeed feed = reader.changes("f", FeedStart.now())) {
            db.checkpoint(COPY);
            putCopyBack();
            put("b");

            assertLost(feed::next, "replaced");
            assertLost(feed::acknowledge, "replaced");
            assertLost(() -> db.changes("f", FeedStart.now()), "restored");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "longer"})
    void olderCopyPutBack_refusesOpenFeedsAndLaterPositions(String key) throws IOException {
        put("a");
        FeedPosition shared = end();
        copyFiles();
        put("b");
        FeedPosition undone = end();
        try (LogKV reader = reader();
                ChangeFeed feed = reader.changesAfter(undone)) {
            db.flush();
            FeedPosition inNextSegment = end();
            putCopyBack();
            assertLost(() -> db.changesAfter(undone), "older copy");
            put(key);

            assertThat(end().sequence()).isEqualTo(undone.sequence());
            assertLost(feed::next, "older copy");
            assertLost(() -> db.changesAfter("f", undone), "older copy");
            assertLost(() -> db.changesAfter(inNextSegment), "older copy");
            assertThat(after(shared)).containsExactly("put  " + key + "=");
        }
    }

    @Test
    void lastBatchOfADeadWriter_isSyncedAndReturned() throws IOException {
        try (LogKV reader = reader();
                ChangeFeed feed = reader.changes(FeedStart.now())) {
            put("a");
            LogPosition end = FeedPoint.of(end()).log();
            db.close();
            try (Directory directory = fs.openDirectory(PATH);
                    StoreFile segment = directory.open(SegmentFiles.name(end.segment()))) {
                segment.write(end.offset(), MemorySegment.ofArray(new byte[64])); // the mark
            }
            long fsyncs = fs.count(FileOperation.FSYNC);

            assertThat(words(feed)).containsExactly("put  a=");
            assertThat(fs.count(FileOperation.FSYNC)).isGreaterThan(fsyncs);
        }
    }

    @Test
    void lastBatchOfAStalledWriter_isReturnedAfterAWait() {
        try (LogKV reader = reader();
                ChangeFeed feed = reader.changes(FeedStart.now())) {
            db.put(new byte[] {'a'}, new byte[0], Durability.BUFFERED);
            assertThat(feed.next()).isNull();

            readers.advance(3_000);

            assertThat(words(feed)).containsExactly("put  a=");
        }
    }

    @Test
    void namedFeed_inACheckpoint_isLostUntilItIsDroppedOrTakesASnapshot() {
        db.changes("mail", FeedStart.now()).close();
        try (ChangeFeed feed = db.changes("search", FeedStart.snapshot())) {
            feed.acknowledge();
        }
        put("a");
        db.checkpoint(COPY);

        try (LogKV copy = open(COPY)) {
            assertThat(copy.feeds()).hasSize(2).allMatch(FeedInfo::isLost);
            assertLost(() -> copy.changes("mail", FeedStart.now()), "feed 'mail'");
            assertLost(() -> copy.changes("mail", FeedStart.oldest()), "feed 'mail'");
            assertLost(() -> copy.changesAfter(end()), "belongs to store");
            copy.dropFeed("mail");
            copy.changes("mail", FeedStart.now()).close();
            try (ChangeFeed feed = copy.changes("search", FeedStart.snapshot())) {
                assertThat(feed.snapshot()).isNotNull();
            }
            assertThat(copy.feeds()).noneMatch(FeedInfo::isLost);
        }
    }

    @Test
    void unknownFeeds_makeEveryNameLostUntilItIsDropped() throws IOException {
        try (Directory directory = fs.openDirectory(PATH)) {
            LostFeeds.mark(directory, db.storeId(), List.of(LostFeeds.ANY), 0);
        }
        assertThat(db.feeds()).isEmpty();
        db.dropFeed("one");
        db.changes("one", FeedStart.now()).close();
        assertLost(() -> db.changes("two", FeedStart.now()), "records no feeds");
        assertLost(() -> db.changes("two", FeedStart.now()), "call dropFeed(\"two\")");
        db.dropFeed("");
        db.changes("two", FeedStart.now()).close();
    }

    /** Recycling overwrites the header first, so the records may still pass their checksums. */
    @Test
    void segmentThatIsBeingRecycled_yieldsNoBatch() throws IOException {
        put("a");
        try (LogKV reader = reader();
                ChangeFeed feed = reader.changes(FeedStart.now())) {
            put("b");
            db.close();
            try (Directory directory = fs.openDirectory(PATH);
                    StoreFile file = directory.open(SegmentFiles.name(1))) {
                file.write(0, MemorySegment.ofArray(new byte[SegmentHeader.BYTES]));
            }
            assertLost(feed::next, "has not kept");
        }
    }

    @Test
    void name_hasOneConsumer_untilItsFeedOrStoreIsClosed() {
        try (LogKV reader = reader();
                ChangeFeed first = db.changes("f", FeedStart.now())) {
            assertThatThrownBy(() -> reader.changes("f", FeedStart.snapshot()))
                    .isInstanceOf(LogKVException.Locked.class);
            assertThatThrownBy(() -> db.changesAfter("f", first.position()))
                    .isInstanceOf(LogKVException.Locked.class);
            assertThatThrownBy(() -> reader.dropFeed("f"))
                    .isInstanceOf(LogKVException.Locked.class);
            reader.changes("other", FeedStart.now()).close();
            restart();
            reader.changes("f", FeedStart.now()).close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_000}) // a large value keeps the feed's own segment alive
    void idleFeeds_surviveTheExpiryOfAllTheyHaveRead(int valueBytes) {
        try (LogKV reader = reader();
                ChangeFeed unnamed = reader.changes(FeedStart.now())) {
            try (ChangeFeed named = db.changes("f", FeedStart.now())) {
                db.put(new byte[1], new byte[valueBytes]);
                assertThat(words(named)).hasSize(1);
                named.acknowledge();
                db.bucket("comes without a batch");
                db.sync();
                assertThat(named.next()).isNull();
            }
            assertThat(words(unnamed)).hasSize(1);
            FeedPosition position = unnamed.position();
            db.flush();
            clock.advance(Duration.ofDays(60).toMillis());
            put("a"); // overflows the empty segment's time field and rolls it
            restart();

            assertThat(db.feeds()).noneMatch(FeedInfo::isLost);
            assertThat(words(unnamed)).containsExactly("put  a=");
            assertThat(after(position)).containsExactly("put  a=");
            try (ChangeFeed named = db.changes("f", FeedStart.now())) {
                assertThat(words(named)).containsExactly("put  a=");
            }
        }
    }

    @Test
    public void positionAtTheEnd_survivesTheDeletionOfLaterEmptySegments() {
        put("a");
        FeedPosition position = end();
        db.flush();
        clock.advance(Duration.ofDays(60).toMillis());
        db.compact();
        restart();
        db.compact();
        put("b");

        assertThat(after(position)).containsExactly("put  b=");
    }

    @Test
    void acknowledgedPosition_staysValid_whileTheFeedPassesBucketCreations() {
        FeedPosition saved;
        try (ChangeFeed feed = db.changes("f", FeedStart.now())) {
            put("a");
            assertThat(words(feed)).hasSize(1);
            saved = feed.position();
            feed.acknowledge();
            for (String name : List.of("x", "y")) {
                db.flush();
                db.bucket(name);
                db.sync();
                assertThat(feed.next()).isNull();
                assertThat(feed.next()).isNull();
            }
        }
        restart();
        put("b");

        assertThat(after(saved)).containsExactly("put  b=");
    }

    @Test
    void everyPosition_isDistinct_andResumesExactly_alsoInsideALoad() {
        List<FeedPosition> positions = new ArrayList<>();
        List<ChangeBatch> batches = new ArrayList<>();
        try (ChangeFeed feed = db.changes("keeps the log", FeedStart.now())) {
            put("a");
            load(1);
            load(2);
            put("b");
            positions.add(feed.position());
            for (ChangeBatch batch = feed.next(); batch != null; batch = feed.next()) {
                batches.add(batch);
                positions.add(FeedPosition.parse(feed.position().toString()));
            }
        }
        restart();

        assertThat(positions).hasSize(9).isSorted().doesNotHaveDuplicates();
        for (int i = batches.size() - 1; i >= 0; i--) {
            try (ChangeFeed feed = db.changesAfter("f", positions.get(i))) {
                assertThat(feed.next()).isEqualTo(batches.get(i));
                assertThat(feed.position()).hasToString(positions.get(i + 1).toString());
                feed.acknowledge(feed.position());
            }
        }
    }

    @Test
    void positionInOrAfterALoad_isRefusedByACopyThatLoadedSomethingElse() throws IOException {
        db.changes("f", FeedStart.now()).close();
        copyFiles();
        load(1);
        FeedPosition inside;
        try (ChangeFeed feed = db.changes("f", FeedStart.now())) {
            feed.next();
            inside = feed.position();
        }
        FeedPosition after = end();
        putCopyBack();
        clock.advance(1);
        load(2);

        assertLost(() -> db.changesAfter(inside), "older copy");
        assertLost(() -> db.changesAfter(after), "older copy");
    }

    @Test
    void positionText_isStable_andRefusedIfTruncated() {
        String text = "p1:00000000-0000-0001-0000-000000000002:7:3:1:240:fedcba98";

        assertThat(FeedPoint.of(FeedPosition.parse(text)))
                .isEqualTo(new FeedPoint(new LogPosition(1, 240, 8), 3, 0xfedcba98));
        assertThatThrownBy(() -> FeedPosition.parse(text.substring(0, text.length() - 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void namedFeed_afterANumberInsideABatch_returnsThatBatch() {
        db.write(batch -> batch.delete(new byte[] {'a'}).delete(new byte[] {'b'}));

        try (ChangeFeed feed = db.changes("f", FeedStart.after(1))) {
            assertThat(words(feed)).containsExactly("delete  a; delete  b");
        }
    }

    private static void assertLost(ThrowingCallable call, String cause) {
        assertThatThrownBy(call).isInstanceOf(FeedLost.class).hasMessageContaining(cause);
    }

    private LogKV open(Path path) {
        return StoreOpener.open(environment(new SimulatedScheduler(1, clock)), path, OPTIONS);
    }

    private LogKV reader() {
        return StoreOpener.openReadOnly(environment(readers), PATH, OPTIONS);
    }

    private Environment environment(SimulatedScheduler scheduler) {
        return new Environment(fs, scheduler, clock, random.split(), Arena::allocate);
    }

    private void restart() {
        db.close();
        db = open(PATH);
    }

    private void copyFiles() {
        db.close();
        fs.linkAll(PATH, COPY);
        db = open(PATH);
    }

    private void putCopyBack() throws IOException {
        db.close();
        try (Directory directory = fs.openDirectory(PATH)) {
            for (String name : directory.list()) {
                directory.delete(name);
            }
        }
        fs.linkAll(COPY, PATH);
        db = open(PATH);
    }

    private void put(String key) {
        db.put(key.getBytes(UTF_8), new byte[0]);
        db.sync();
    }

    /** Bulk-loads enough data for a feed to return it in three parts. */
    private void load(int prefix) {
        db.load(load -> {
            for (byte i = 0; i < 3; i++) {
                load.put(new byte[] {(byte) prefix, i}, new byte[1 << 20]);
            }
        });
    }

    private FeedPosition end() {
        try (ChangeFeed feed = db.changes(FeedStart.now())) {
            return feed.position();
        }
    }

    private List<String> after(FeedPosition position) {
        try (ChangeFeed feed = db.changesAfter(position)) {
            return words(feed);
        }
    }
}
