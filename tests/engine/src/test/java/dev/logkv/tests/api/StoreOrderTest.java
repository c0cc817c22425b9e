package dev.logkv.tests.api;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.tests.support.TreeStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the operations that rely on key order (floor and ceiling, paging, queues, count estimates),
 * and also expiry times, {@code compute} and {@code findBucket}.
 */
@Tag("slow")
class StoreOrderTest {

    private static final int THREADS = 4;

    @TempDir private Path temp;

    private final VirtualClock clock = new VirtualClock();
    private LogKV db;

    @BeforeEach
    void open() {
        db = TreeStore.open(temp, new ConcurrentLinkedQueue<>(), clock);
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static @Nullable String keyOf(@Nullable Entry entry) {
        return entry == null ? null : new String(entry.key(), StandardCharsets.UTF_8);
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    void neighbours_ofAnyKey_areFound() {
        assertThat(db.first()).isNull();
        assertThat(db.last()).isNull();
        for (String key : List.of("b", "d", "da")) {
            db.put(bytes(key), bytes("1"));
        }
        assertThat(keyOf(db.first())).isEqualTo("b");
        assertThat(keyOf(db.last())).isEqualTo("da");
        assertThat(keyOf(db.floor(bytes("d")))).isEqualTo("d");
        assertThat(keyOf(db.floor(bytes("c")))).isEqualTo("b");
        assertThat(keyOf(db.floor(bytes("a")))).isNull();
        assertThat(keyOf(db.ceiling(bytes("d")))).isEqualTo("d");
        assertThat(keyOf(db.ceiling(bytes("c")))).isEqualTo("d");
        assertThat(keyOf(db.ceiling(bytes("e")))).isNull();
        assertThat(keyOf(db.first(Range.prefix(bytes("d")).reversed()))).isEqualTo("da");
        assertThat(db.first(Range.all().limit(0))).isNull();
    }

    @Test
    void after_aKey_isTheRestInEitherDirection() {
        for (int i = 0; i < 10; i++) {
            db.put(key(i), key(i));
        }
        for (Range all : List.of(Range.of(key(2), key(8)), Range.of(key(2), key(8)).reversed())) {
            List<Integer> seen = new ArrayList<>();
            Range page = all.limit(4);
            int found;
            do {
                found = 0;
                try (Cursor cursor = db.scan(page)) {
                    while (cursor.next()) {
                        found++;
                        seen.add(ByteBuffer.wrap(cursor.key()).getInt());
                        page = page.after(cursor.key());
                    }
                }
            } while (found > 0);
            List<Integer> expected = List.of(2, 3, 4, 5, 6, 7);
            assertThat(seen).isEqualTo(all.isReversed() ? expected.reversed() : expected);
        }
        assertThat(Range.of(key(2), key(8)).after(key(1))).isEqualTo(Range.of(key(2), key(8)));
        assertThat(db.first(Range.of(key(2), key(8)).after(key(9)))).isNull();
    }

    @Test
    void expiry_isShownAndTaken() {
        Instant soon = clock.instant().plus(Duration.ofSeconds(1));
        db.put(bytes("a"), bytes("1"), soon);
        db.put(bytes("b"), bytes("1"), soon.plusNanos(1), Durability.SYNC);
        db.put(bytes("c"), bytes("1"));
        db.write(batch ->
                batch.put(bytes("d"), bytes("1"), soon)
                        .put(db, bytes("e"), bytes("1"), soon.minusSeconds(5)));
        assertThat(Objects.requireNonNull(db.entry(bytes("a"))).expiry()).isEqualTo(soon);
        assertThat(Objects.requireNonNull(db.entry(bytes("b"))).expiry())
                .as("rounded up")
                .isEqualTo(soon.plusMillis(1));
        assertThat(Objects.requireNonNull(db.entry(bytes("c"))).expiry()).isNull();
        assertThat(Objects.requireNonNull(db.last()).expiry()).isEqualTo(soon);
        assertThat(db.entry(bytes("e"))).as("it is over").isNull();
        clock.advance(1_000);
        assertThat(db.entry(bytes("a"))).isNull();
        assertThat(keyOf(db.first())).isEqualTo("b");
    }

    @Test
    void findBucket_createsNothing() {
        assertThat(db.findBucket("b")).isNull();
        assertThat(db.bucketNames()).isEmpty();
        Bucket bucket = db.bucket("b");
        assertThat(db.findBucket("b")).isSameAs(bucket);
        assertThat(db.findBucket("")).isSameAs(db);
        db.dropBucket("b");
        assertThat(db.findBucket("b")).isNull();
    }

    @Test
    void compute_manyThreads_loseNothing() throws InterruptedException {
        Codec<Long> number = Codec.ofLong();
        onThreads(ignored -> {
            for (int i = 0; i < 200; i++) {
                db.compute(
                        key(i % 2),
                        present -> number.encode(present == null ? 1 : number.decode(present) + 1));
            }
        });
        for (int i = 0; i < 2; i++) {
            assertThat(number.decode(Objects.requireNonNull(db.get(key(i)))))
                    .isEqualTo(THREADS * 100);
        }
        assertThat(db.compute(key(0), ignored -> null)).isNull();
        assertThat(db.get(key(0))).isNull();
    }

    private interface Work {
        void run(int thread);
    }

    private static void onThreads(Work work) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int n = 0; n < THREADS; n++) {
            int thread = n;
            threads.add(Thread.ofPlatform().start(() -> work.run(thread)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void takeFirst_manyThreads_eachGetsAnotherEntry(Durability durability) throws Exception {
        int count = durability == Durability.SYNC ? 400 : 4_000;
        for (boolean reversed : new boolean[] {false, true}) {
            Range range = Range.of(key(0), key(count));
            Range queue = reversed ? range.reversed() : range;
            db.put(key(count), key(0));
            for (int i = 0; i < count; i++) {
                db.put(key(i), key(i));
            }
            Set<Integer> taken = ConcurrentHashMap.newKeySet();
            onThreads(ignored -> {
                int last = reversed ? Integer.MAX_VALUE : -1;
                Entry entry = db.takeFirst(queue, durability);
                while (entry != null) {
                    int number = ByteBuffer.wrap(entry.key()).getInt();
                    assertThat(taken.add(number)).as("%s, once", number).isTrue();
                    assertThat(number > last).isNotEqualTo(reversed);
                    last = number;
                    entry = db.takeFirst(queue, durability);
                }
            });
            assertThat(taken).hasSize(count);
            assertThat(db.get(key(count))).as("outside of the range").isNotNull();
            assertThat(db.takeFirst(queue)).isNull();
        }
    }

    /** Fills and drains a queue alternately, and occasionally puts an entry back at its front. */
    @Test
    void takeFirst_entriesComeAgain_areTakenInOrder() {
        int next = 0;
        for (int i = 0; i < 5_000; i++) {
            db.put(key(i + 10), key(i));
            if (i % 500 == 499) {
                db.put(key(next), key(-1));
                assertThat(Objects.requireNonNull(db.takeFirst(Range.all())).value())
                        .isEqualTo(key(-1));
            }
            next =
                    ByteBuffer.wrap(Objects.requireNonNull(db.takeFirst(Range.all())).key())
                            .getInt();
            assertThat(next).isEqualTo(i + 10);
        }
        assertThat(db.first()).isNull();
    }

    /** Deletions and overwrites in one bucket must not lower the estimate for another. */
    @Test
    void estimateCount_besideABusyBucket_isNotTooLow() {
        Bucket users = db.bucket("users");
        Bucket locks = db.bucket("locks");
        Bucket jobs = db.bucket("jobs");
        for (int i = 0; i < 6_000; i++) {
            jobs.put(key(i), new byte[100]);
        }
        db.flush();
        for (int i = 0; i < 6_000; i++) {
            users.put(key(i), new byte[100]);
            jobs.delete(key(i));
            locks.put(key(0), key(i));
            locks.delete(key(0));
        }
        for (int round = 0; round < 2; round++) {
            // Tables estimate by blocks, and tombstones are short.
            assertThat(users.estimateCount(Range.all())).isBetween(5_400L, 12_000L);
            db.flush();
        }
    }

    @Test
    void estimateCount_shortQueueAmongManyDeletions_isExact() {
        for (int i = 0; i < 6_000; i++) {
            db.put(key(i), key(i));
            if (i >= 100) {
                db.deleteRange(Range.to(key(i - 99)));
            }
        }
        assertThat(db.estimateCount(Range.all())).isEqualTo(100);
    }

    /** Only a scan discovers that entries have expired. */
    @Test
    void estimateCount_manyExpiredKeys_givesUpAndContinuesAtTheNextCall() {
        db.write(batch ->
                IntStream.range(0, 30_000)
                        .forEach(i -> batch.put(key(i), key(i), Instant.EPOCH.plusSeconds(1))));
        db.put(key(30_000), key(0));

        assertThat(db.estimateCount(Range.all())).isGreaterThan(20_000);
        assertThat(db.estimateCount(Range.all())).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void estimateCount_fewAreExact_manyAreClose() {
        assertThat(db.estimateCount(Range.all())).isZero();
        int count = 40_000;
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < count; i++) {
                db.put(key(i), key(round));
            }
        }
        assertThat(db.estimateCount(Range.of(key(100), key(900)))).isEqualTo(800);
        assertThat(db.estimateCount(Range.from(key(1_000)).limit(7))).isEqualTo(7);
        for (boolean compacted : new boolean[] {false, true}) {
            if (compacted) {
                db.compact();
            }
            double most = 1.02 * (compacted ? 1 : 3);
            assertThat((double) db.estimateCount(Range.all()) / count).isBetween(0.98, most);
            Range half = Range.of(key(count / 4), key(3 * count / 4));
            assertThat(2.0 * db.estimateCount(half) / count).isBetween(0.9, most + 0.1);
        }
    }
}
