package dev.logkv.tests.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Durability;
import dev.logkv.FeedStart;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.build.Budget;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Model test of change feeds. A feed must return every batch once and in order, across segment
 * rolls, flushes, compactions, dropped buckets, restarts of the store or the consumer, and power
 * loss.
 */
@Tag("slow")
@Tag("portable")
class FeedModelTest {

    private static final int STEPS = 6_000;

    private static final Options OPTIONS =
            Options.builder()
                    .segmentBytes(32 << 10)
                    .memoryBudget(4 << 20)
                    .tableBytes(32 << 10)
                    .freeSpaceFloor(0)
                    .build();

    private static final TreeShape SHAPE = new TreeShape(32 << 10, 2, 2, 1 << 10);
    private static final List<String> BUCKETS = List.of("", "a", "b");

    @Test
    void everyBatch_comesOnce_inOrder() {
        Seeds.run(1, Budget.start(1), seed -> new History(seed).run());
    }

    /** One random history of a store and its consumer. */
    private static final class History {

        private final SplittableRandom random;
        private final VirtualClock clock = new VirtualClock();

        /** The written batches, keyed by the sequence number of their last operation. */
        private final NavigableMap<Long, String> written = new TreeMap<>();

        private SimulatedFileSystem fs;
        private SimulatedStore store;
        private @Nullable ChangeFeed feed;

        /** The last sequence number that the feed returned, and the last that was acknowledged. */
        private long returned;

        private long acknowledged;
        private int batches;
        private int losses;
        private int loads;

        History(long seed) {
            random = new SplittableRandom(seed);
            fs = SimulatedFileSystem.crashable(CrashOptions.of(seed, 3));
            store = open();
        }

        private SimulatedStore open() {
            return SimulatedStore.open(fs, OPTIONS, SHAPE, random.nextLong(), clock);
        }

        void run() {
            follow();
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(200)) {
                    case 0 -> store.db().flush();
                    case 1 -> store.db().compact();
                    case 2 -> dropBucket();
                    case 3 -> restart();
                    case 4 -> losePower();
                    case 5, 6 -> follow();
                    case 20 -> load();
                    case 7, 8, 9 -> store.scheduler().advance(random.nextInt(3_000));
                    case 10, 11, 12, 13, 14, 15, 16, 17, 18, 19 -> read(random.nextInt(200));
                    default -> write();
                }
            }
            store.db().sync();
            read(Integer.MAX_VALUE);
            assertThat(returned).isEqualTo(written.lastKey());
            System.out.printf(
                    Locale.ROOT, "batches followed: %d, losses of power: %d\n", batches, losses);
            assertThat(batches).isGreaterThan(STEPS / 2);
            assertThat(losses).isPositive();
            assertThat(loads).isPositive();
            end();
            store.db().close();
            fs.close();
        }

        private void write() {
            LogKV db = store.db();
            List<Change> changes = new ArrayList<>();
            int count = random.nextInt(10) == 0 ? random.nextInt(2, 20) : 1;
            for (int i = 0; i < count; i++) {
                changes.add(change(BUCKETS.get(random.nextInt(BUCKETS.size()))));
            }
            changes.forEach(change -> db.bucket(change.bucket())); // not reported by feeds
            db.write(
                    batch ->
                            changes.forEach(change -> {
                                Bucket bucket = db.bucket(change.bucket());
                                switch (change) {
                                    case Change.Put put ->
                                            batch.put(bucket, put.key(), put.value());
                                    case Change.Delete delete -> batch.delete(bucket, delete.key());
                                    case Change.DeleteRange delete ->
                                            batch.deleteRange(bucket, delete.range());
                                    case Change.DropBucket ignored -> throw new AssertionError();
                                }
                            }),
                    random.nextInt(20) == 0 ? Durability.SYNC : Durability.BUFFERED);
            written.put(db.stats().sequence(), FeedWords.words(changes));
        }

        /** A bulk load is one batch, even if the feed returns it in several parts. */
        private void load() {
            Bucket bucket = store.db().bucket(BUCKETS.get(random.nextInt(BUCKETS.size())));
            NavigableMap<byte[], byte[]> entries = new TreeMap<>(Arrays::compareUnsigned);
            bucket.load(load -> {
                for (int i = random.nextInt(1, 100); i > 0; i--) {
                    byte[] key = key();
                    byte[] value = new byte[random.nextInt(100) == 0 ? 1 << 20 : 20];
                    entries.put(key, value);
                    load.put(key, value);
                }
            });
            List<Change> changes = new ArrayList<>();
            entries.forEach(
                    (key, value) -> changes.add(new Change.Put(bucket.name(), key, value, null)));
            written.put(store.db().stats().sequence(), FeedWords.words(changes));
            loads++;
        }

        private Change change(String bucket) {
            byte[] key = key();
            return switch (random.nextInt(12)) {
                case 0 -> new Change.Delete(bucket, key);
                case 1 -> new Change.DeleteRange(bucket, Range.prefix(key));
                default ->
                        new Change.Put(
                                bucket,
                                key,
                                Integer.toString(random.nextInt())
                                        .repeat(random.nextInt(1, 40))
                                        .getBytes(StandardCharsets.UTF_8),
                                null);
            };
        }

        private byte[] key() {
            return Integer.toString(random.nextInt(300)).getBytes(StandardCharsets.UTF_8);
        }

        private void dropBucket() {
            if (store.db().dropBucket("a")) {
                written.put(
                        store.db().stats().sequence(),
                        FeedWords.words(List.of(new Change.DropBucket("a"))));
            }
        }

        private void read(int count) {
            ChangeFeed open = feed;
            for (int i = 0; open != null && i < count; i++) {
                ChangeBatch batch = open.next();
                if (batch == null) {
                    break;
                }
                Long expected = written.higherKey(returned);
                List<Change> changes = new ArrayList<>(batch.changes());
                while (batch.isContinued()) {
                    assertThat(batch.sequence()).isLessThan(expected);
                    batch = Objects.requireNonNull(open.next());
                    changes.addAll(batch.changes());
                }
                assertThat(batch.sequence()).isEqualTo(expected);
                assertThat(FeedWords.words(changes)).isEqualTo(written.get(expected));
                returned = batch.sequence();
                batches++;
            }
            if (open != null && random.nextBoolean()) {
                open.acknowledge();
                acknowledged = returned;
            }
        }

        /** Closes the feed and reopens it at the acknowledged position. */
        private void follow() {
            end();
            feed = store.db().changes("model", FeedStart.now());
            returned = acknowledged;
        }

        private void end() {
            if (feed != null) {
                feed.close();
                feed = null;
            }
        }

        private void restart() {
            end();
            store.db().close();
            store = open();
            follow();
        }

        /**
         * Every batch that the feed returned must survive; the other survivors are returned later.
         */
        private void losePower() {
            end();
            SimulatedFileSystem before = fs;
            fs =
                    fs.boundary("loss")
                            .powerLoss()
                            .openCrashable(CrashOptions.of(random.nextLong(), 3));
            store.db().close();
            before.close();
            store = open();
            long left = store.db().stats().sequence();
            assertThat(returned).isLessThanOrEqualTo(left);
            written.tailMap(left, false).clear();
            losses++;
            follow();
        }
    }
}
