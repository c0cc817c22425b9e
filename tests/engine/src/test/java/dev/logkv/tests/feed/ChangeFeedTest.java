package dev.logkv.tests.feed;

import static dev.logkv.build.Utf8.bytes;
import static dev.logkv.tests.feed.FeedWords.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedInfo;
import dev.logkv.FeedLost;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests change feeds through the public API, on real files. */
@Tag("slow")
class ChangeFeedTest {

    private static final Options SYNCED =
            Options.builder().durability(Durability.SYNC).segmentBytes(1 << 20).build();

    @TempDir Path temp;

    private LogKV db;

    @BeforeEach
    void open() {
        db = LogKV.open(temp.resolve("store"), SYNCED);
    }

    @AfterEach
    void close() {
        db.close();
    }

    @Test
    void threadsThatShareAFeed_getEachBatchOnce() {
        try (ChangeFeed feed = db.changes("shared", FeedStart.now())) {
            for (int i = 0; i < 2_000; i++) {
                db.put(bytes("k" + i), bytes(""), Durability.BUFFERED);
            }
            db.sync();

            List<CompletableFuture<List<String>>> drains =
                    IntStream.range(0, 4)
                            .mapToObj(ignored ->
                                    CompletableFuture.supplyAsync(
                                            () -> words(feed), Thread.ofPlatform()::start))
                            .toList();

            assertThat(drains.stream().flatMap(drain -> drain.join().stream()))
                    .hasSize(2_000)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void nextBatches_returnsABacklogInOrder_inFewCalls() throws InterruptedException {
        try (ChangeFeed feed = db.changes("many", FeedStart.now())) {
            for (int i = 0; i < 3_000; i++) {
                db.put(bytes("k" + i), bytes(""), Durability.BUFFERED);
            }
            db.sync();

            var batches = new ArrayList<>(feed.nextBatches(Duration.ofMinutes(1)));
            assertThat(feed.sequence()).isEqualTo(batches.getLast().sequence());
            batches.addAll(feed.nextBatches(Duration.ofMinutes(1)));

            assertThat(batches.stream().map(ChangeBatch::sequence))
                    .hasSize(3_000)
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(feed.nextBatches(Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void everyKindOfChange_comesAsItWasMade() {
        Bucket users = db.bucket("users");
        Instant expiry = Instant.now().plusSeconds(60).truncatedTo(ChronoUnit.MILLIS);
        try (ChangeFeed feed = db.changes(FeedStart.now())) {
            db.put(bytes("a"), bytes("1"));
            db.write(batch -> {
                batch.put(users, bytes("b"), bytes("2"), expiry);
                batch.delete(users, bytes("c"));
                batch.deleteRange(users, Range.of(bytes("d"), bytes("e")));
                batch.deleteRange(users, Range.from(bytes("f")));
            });
            db.transact(transaction -> {
                transaction.put(users, bytes("t"), bytes("3"));
                return 0;
            });
            db.dropBucket("users");

            assertThat(words(feed))
                    .containsExactly(
                            "put  a=1",
                            "put users b=2 until "
                                    + expiry
                                    + "; delete users c; delete users Range[[100], [101]); delete users Range[[102], -)",
                            "put users t=3",
                            "drop users");
        }
    }

    @Test
    void feedWithAName_goesOnAfterWhatWasAcknowledged() {
        try (ChangeFeed feed = db.changes("search", FeedStart.now())) {
            db.put(bytes("a"), bytes("1"));
            db.put(bytes("b"), bytes("2"));
            assertThat(words(feed.next())).isEqualTo("put  a=1");
            feed.acknowledge();
            assertThat(words(feed.next())).isEqualTo("put  b=2");
        }
        db.close();
        db = LogKV.open(temp.resolve("store"), SYNCED);
        db.put(bytes("c"), bytes("3"));

        try (ChangeFeed feed = db.changes("search", FeedStart.now())) {
            assertThat(words(feed)).containsExactly("put  b=2", "put  c=3");
            feed.acknowledge();
        }
        assertThat(db.feeds()).extracting(FeedInfo::name).containsExactly("search");
        assertThat(db.feeds().getFirst().behindBytes()).isZero();
        assertThat(db.feeds().getFirst().isLost()).isFalse();
        assertThat(db.dropFeed("search")).isTrue();
        assertThat(db.dropFeed("search")).isFalse();
        assertThat(db.feeds()).isEmpty();
    }

    @Test
    void snapshot_andWhatComesAfterIt_areAllThereIs() {
        db.put(bytes("a"), bytes("1"));
        try (ChangeFeed feed = db.changes("copy", FeedStart.snapshot())) {
            db.put(bytes("a"), bytes("2"));

            assertThat(firstValue(feed, bytes("a"))).isEqualTo(bytes("1"));
            assertThat(words(feed)).containsExactly("put  a=2");
        }
        db.put(bytes("a"), bytes("3"));
        try (ChangeFeed again = db.changes("copy", FeedStart.snapshot())) {
            assertThat(firstValue(again, bytes("a")))
                    .as("never acknowledged: the copy may be a part of one")
                    .isEqualTo(bytes("3"));
            again.acknowledge();
        }
        db.put(bytes("a"), bytes("4"));
        try (ChangeFeed later = db.changes("copy", FeedStart.snapshot())) {
            assertThat(later.snapshot()).isNull();
            assertThat(words(later)).containsExactly("put  a=4");
        }
    }

    @Test
    void bucketsThatWereDroppedSince_keepTheirNames() {
        Bucket old = db.bucket("old");
        long before;
        try (ChangeFeed feed = db.changes(FeedStart.now())) {
            before = feed.sequence();
        }
        db.put(bytes("x"), bytes("0"));
        old.put(bytes("a"), bytes("1"));
        db.dropBucket("old");
        db.bucket("old").put(bytes("b"), bytes("2"));
        db.bucket("brief").put(bytes("c"), bytes("3"));
        db.dropBucket("brief");

        try (ChangeFeed feed = db.changes(FeedStart.after(before))) {
            assertThat(words(feed))
                    .containsExactly(
                            "put  x=0",
                            "put old a=1",
                            "drop old",
                            "put old b=2",
                            "put brief c=3",
                            "drop brief");
        }
    }

    @Test
    void consumerThatSleepsTooLong_isTold_andBeginsAgain() {
        try (ChangeFeed feed = db.changes("slow", FeedStart.now())) {
            feed.keep(0, Duration.ofDays(1));
            db.put(bytes("a"), bytes("1"));
            for (int i = 0; i < 5; i++) {
                db.write(batch -> {
                    for (int key = 0; key < 2_000; key++) {
                        batch.put(bytes("k" + key), new byte[300]);
                    }
                });
                db.flush();
            }

            assertThatThrownBy(() -> words(feed))
                    .isInstanceOf(FeedLost.class)
                    .hasMessageContaining("begin again with a snapshot");
        }
        assertThatThrownBy(() -> db.changes("slow", FeedStart.now())).isInstanceOf(FeedLost.class);
        assertThat(db.feeds().getFirst().isLost()).isTrue();
        assertThat(db.feeds().getFirst().behindBytes()).isPositive();
        db.dropFeed("slow");
        try (ChangeFeed feed = db.changes("slow", FeedStart.snapshot())) {
            assertThat(firstValue(feed, bytes("a"))).isEqualTo(bytes("1"));
        }
    }

    @Test
    void numberOfAnotherStore_isRefused() {
        assertThatThrownBy(() -> db.changes(FeedStart.after(1_000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("another store");
    }

    @Test
    void feedWithoutAName_cannotBeAcknowledged() {
        try (ChangeFeed feed = db.changes(FeedStart.oldest())) {
            assertThatThrownBy(feed::acknowledge).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void anotherProcess_followsToo() throws InterruptedException {
        try (LogKV reader = LogKV.openReadOnly(temp.resolve("store"));
                ChangeFeed feed = reader.changes("outside", FeedStart.now())) {
            db.put(bytes("a"), bytes("1"));

            assertThat(words(feed.next(Duration.ofSeconds(30)))).isEqualTo("put  a=1");
            feed.acknowledge();
            assertThat(db.feeds())
                    .extracting(FeedInfo::sequence)
                    .containsExactly(db.stats().sequence());
            db.load(load -> load.put(bytes("b"), bytes("2")));
            assertThat(words(feed.next(Duration.ofSeconds(30)))).isEqualTo("put  b=2");
            db.put(bytes("c"), bytes("3"));
            assertThat(words(feed.next(Duration.ofSeconds(30)))).isEqualTo("put  c=3");
        }
    }

    /** The log has no witness yet that the snapshot's data is durable. */
    @Test
    void anotherProcess_acknowledgesASnapshot_andDoesNotGetItAgain() {
        db.put(bytes("a"), bytes("1"), Durability.BUFFERED);
        try (LogKV reader = LogKV.openReadOnly(temp.resolve("store"))) {
            try (ChangeFeed feed = reader.changes("outside", FeedStart.snapshot())) {
                assertThat(firstValue(feed, bytes("a"))).isEqualTo(bytes("1"));
                feed.acknowledge();
            }
            db.put(bytes("b"), bytes("2"));
            db.put(bytes("c"), bytes("3"));
            try (ChangeFeed feed = reader.changes("outside", FeedStart.now())) {
                assertThat(words(feed)).startsWith("put  b=2");
            }
        }
    }

    @Test
    void bulkLoadIntoAClosedStore_comes_whereNobodyKnowsHowFarTheLogIsDurable() {
        db.changes("outside", FeedStart.now()).close();
        db.put(bytes("a"), bytes("1"));
        db.flush();
        db.close();
        db = LogKV.open(temp.resolve("store"), SYNCED);
        db.load(load -> load.put(bytes("b"), bytes("2")));
        db.close();

        try (LogKV reader = LogKV.openReadOnly(temp.resolve("store"));
                ChangeFeed feed = reader.changes("outside", FeedStart.now())) {
            assertThat(words(feed)).containsExactly("put  a=1", "put  b=2");
        }
    }

    @Test
    void storeInMemory_canBeFollowed() throws InterruptedException {
        try (LogKV memory = LogKV.inMemory();
                ChangeFeed feed = memory.changes("test", FeedStart.now())) {
            memory.put(bytes("a"), bytes("1"));

            assertThat(words(feed.next(Duration.ofSeconds(30)))).isEqualTo("put  a=1");
        }
    }

    @Test
    void batchesInTheMiddleOfWork_comeAgain_thoseBeforeThemDoNot() {
        try (ChangeFeed feed = db.changes("search", FeedStart.now())) {
            db.put(bytes("a"), bytes("1"));
            db.put(bytes("b"), bytes("2"));
            db.put(bytes("c"), bytes("3"));
            assertThat(words(feed.next())).isEqualTo("put  a=1");
            long first = feed.sequence();
            assertThat(words(feed)).containsExactly("put  b=2", "put  c=3");
            feed.acknowledge(first);
            assertThatThrownBy(() -> feed.acknowledge(1_000))
                    .isInstanceOf(IllegalArgumentException.class);
        }
        try (ChangeFeed feed = db.changes("search", FeedStart.now())) {
            assertThat(words(feed)).containsExactly("put  b=2", "put  c=3");
        }
    }

    @Test
    void bulkLoad_comesInPieces_inItsPlace_howeverItWasMergedSince() {
        byte[] large = new byte[600_000];
        Bucket users = db.bucket("users");
        db.changes("slow", FeedStart.now()).close();
        db.put(bytes("a"), bytes("1"));
        users.load(load -> {
            load.put(bytes("c"), large);
            load.put(bytes("b"), bytes("2"), Instant.EPOCH.plusSeconds(1));
            load.put(bytes("d"), large);
            load.put(bytes("e"), bytes("3"));
        });
        users.put(bytes("b"), bytes("later"));
        users.delete(bytes("c"));
        db.compact();
        db.close();
        db = LogKV.open(temp.resolve("store"), SYNCED);
        db.dropBucket("users");

        try (ChangeFeed feed = db.changes("slow", FeedStart.now())) {
            assertThat(words(feed.next())).isEqualTo("put  a=1");
            long before = feed.sequence();
            ChangeBatch first = Objects.requireNonNull(feed.next());
            assertThat(first.isContinued()).isTrue();
            assertThat(first.changes())
                    .containsExactly(
                            new Change.Put(
                                    "users", bytes("b"), bytes("2"), Instant.EPOCH.plusSeconds(1)),
                            new Change.Put("users", bytes("c"), large, null),
                            new Change.Put("users", bytes("d"), large, null));
            assertThat(feed.sequence()).isEqualTo(before);
            feed.acknowledge();
        }
        try (ChangeFeed feed = db.changes("slow", FeedStart.now())) {
            assertThat(Objects.requireNonNull(feed.next()).changes()).hasSize(3);
            ChangeBatch last = Objects.requireNonNull(feed.next());
            assertThat(words(last)).isEqualTo("put users e=3");
            assertThat(last.isContinued()).isFalse();
            assertThat(feed.sequence()).isEqualTo(last.sequence());
            feed.acknowledge();
        }
        try (ChangeFeed feed = db.changes("slow", FeedStart.now())) {
            assertThat(words(feed))
                    .containsExactly("put users b=later", "delete users c", "drop users");
        }
    }

    /** Returns a key's value in the feed's initial snapshot. */
    private static byte @Nullable [] firstValue(ChangeFeed feed, byte[] key) {
        return Objects.requireNonNull(feed.snapshot(), "snapshot").get(key);
    }
}
