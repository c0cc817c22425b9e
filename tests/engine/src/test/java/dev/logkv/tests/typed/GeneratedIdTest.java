package dev.logkv.tests.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Migration;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.model.SimulatedEnvironment;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a generated id exceeds every key that its bucket has had. */
class GeneratedIdTest {

    private static final KeyCodec<Long> KEYS = KeyCodec.ofLong();
    private static final byte[] KEY = KEYS.encode(100L);
    private static final byte[] VALUE = Codec.ofLong().encode(1L);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Options options = Users.small().memoryBudget(16 << 20).build();
    private final SimulatedEnvironment environment =
            new SimulatedEnvironment(1, options, TreeShape.of(options.tableBytes()));
    private LogKV db = environment.open();
    private String name = "b";

    @AfterEach
    void close() {
        db.close();
        environment.close();
    }

    private TypedBucket<Long, Long> typed() {
        return db.bucket(name, KEYS, Codec.ofLong());
    }

    private Bucket raw() {
        return db.bucket(name);
    }

    private void restart() {
        environment.kill(db, () -> {}, 0);
        db = environment.open();
    }

    @Test
    void nextId_afterAnyWrite_exceedsItsKey() {
        Map<String, Runnable> writes =
                Map.of(
                        "put", () -> typed().put(100L, 1L),
                        "add", () -> typed().add(100L, 1),
                        "compute", () -> typed().compute(100L, old -> 1L),
                        "load", () -> typed().load(Stream.of(new TypedEntry<>(100L, 1L))),
                        "raw put", () -> raw().put(KEY, VALUE),
                        "raw batch", () -> db.write(batch -> batch.put(raw(), KEY, VALUE)));

        writes.forEach((kind, write) -> {
            name = kind;
            assertThat(typed().insert(1L)).isOne();
            write.run();
            assertThat(typed().insert(1L)).as(kind).isEqualTo(101);
        });
    }

    @Test
    void nextId_afterAnyRemovalAndACrash_exceedsTheRemovedKey() {
        Map<String, Runnable> removals =
                Map.of(
                        "delete", () -> typed().delete(100L),
                        "query", () -> typed().query().from(50L).delete(),
                        "take", () -> typed().query().takeFirst(),
                        "expiry", () -> typed().put(100L, 1L, Expiry.after(SECOND)),
                        "expiring add", () -> typed().withExpiry(Expiry.after(SECOND)).add(100L, 1),
                        "expiring load",
                                () ->
                                        typed().withExpiry(Expiry.after(SECOND))
                                                .load(Stream.of(new TypedEntry<>(100L, 1L))),
                        "raw delete", () -> raw().delete(KEY),
                        "raw range", () -> raw().deleteRange(Range.all()),
                        "raw take", () -> raw().takeFirst(Range.all()),
                        "raw update", () -> raw().compareAndSet(KEY, VALUE, null));
        var ordered = new TreeMap<>(removals);
        ordered.keySet()
                .forEach(kind -> {
                    name = kind;
                    typed().put(100L, 1L);
                });
        restart();

        ordered.forEach((kind, removal) -> {
            name = kind;
            removal.run();
        });
        environment.advance(2_000);
        restart();

        for (String kind : ordered.keySet()) {
            name = kind;
            assertThat(typed().get(100L)).as(kind).isNull();
            assertThat(typed().nextId()).as(kind).isEqualTo(101);
        }
    }

    @Test
    void nextId_afterAMigrationDroppedTheGreatestKey_exceedsIt() {
        typed().put(100L, 1L);
        restart();
        Codec<Long> values = Codec.ofLong();
        Migration<Long> dropAll =
                Migration.step(1, KEYS, values, values, (key, old) -> Optional.empty());
        db.bucket(name, KEYS, values, List.of(), dropAll);
        restart();

        assertThat(db.bucket(name, KEYS, values, List.of(), dropAll).nextId()).isEqualTo(101);
    }

    @Test
    void deletion_thatCommitsAfterALaterPut_coversThatKey() {
        try (Transaction transaction = begin()) {
            typed().in(transaction).query().delete();
            typed().put(100L, 1L);
            transaction.commit();
        }
        restart();

        assertThat(typed().get(100L)).isNull();
        assertThat(typed().nextId()).isEqualTo(101);
    }

    private Transaction begin() {
        typed();
        return db.begin();
    }

    @Test
    void nextId_withOtherIntegerKeys_exceedsThem() {
        record Id(long value) {}
        assertExceeds("int", KeyCodec.ofInt(), 7, 100);
        assertExceeds("descending", KEYS.reversed(), 7L, 100L);
        assertExceeds(
                "record",
                KeyCodec.ofRecord(MethodHandles.lookup(), Id.class),
                new Id(7),
                new Id(100));
    }

    private <K> void assertExceeds(String bucket, KeyCodec<K> keys, K seven, K hundred) {
        List.of(seven, hundred)
                .forEach(key -> db.bucket(bucket, keys, Codec.ofLong()).put(key, 1L));
        restart();
        db.bucket(bucket, keys, Codec.ofLong()).query().equalTo(hundred).delete();
        restart();
        assertThat(db.bucket(bucket, keys, Codec.ofLong()).nextId()).as(bucket).isEqualTo(101);
    }

    @Test
    void ascendingKeys_rarelyWriteTheIdRow() {
        var bucket = typed();
        long before = sequence();
        LongStream.range(1, 1001).forEach(key -> bucket.put(key, 1L));
        assertThat(sequence() - before).isEqualTo(1000);

        LongStream.range(1001, 2001).forEach(key -> bucket.put(key, 1L, Expiry.after(SECOND)));
        assertThat(sequence() - before).isEqualTo(2010);

        LongStream.range(0, 1000)
                .forEach(second ->
                        bucket.put((1_800_000_000 + second) * 1_000_000, 1L, Expiry.after(SECOND)));
        assertThat(sequence() - before).as("with microseconds as keys").isEqualTo(3011);
    }

    private long sequence() {
        try (Snapshot now = db.snapshot()) {
            return now.sequence();
        }
    }

    @Test
    void greatestKey_endsTheIdsOnlyOnceItIsPut_andUntilTheBucketIsDropped() {
        typed().delete(Long.MAX_VALUE);
        assertThat(typed().nextId()).isOne();

        typed().put(Long.MAX_VALUE, 1L);
        assertThatThrownBy(typed()::nextId).hasMessageContaining("no ids left");

        db.dropBucket(name);
        assertThat(typed().nextId()).isOne();
    }
}
