package dev.logkv.tests.typed;

import static dev.logkv.tests.typed.Users.ALL;
import static dev.logkv.tests.typed.Users.BY_EMAIL;
import static dev.logkv.tests.typed.Users.BY_PLACE;
import static dev.logkv.tests.typed.Users.BY_TAG;
import static dev.logkv.tests.typed.Users.user;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Query;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.tests.typed.Users.User;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the bounds, filters, counts and deletions of queries, and generated ids. */
class TypedQueryTest {

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final OffsetDateTime NOON = OffsetDateTime.parse("2026-03-02T12:00Z");

    private final VirtualClock clock = new VirtualClock();
    private final LogKV db = LogKV.inMemory(Users.small().expiryClock(clock).build());
    private final TypedBucket<Integer, User> users = Users.open(db, ALL);

    @AfterEach
    void checkAndClose() {
        try (db) {
            assertThat(users.verifyIndexes()).isEmpty();
        }
    }

    /** Returns a bucket whose keys are also its values, and an index of these. */
    private <T> List<Query<T, T, T>> queries(KeyCodec<T> codec, List<T> keys) {
        Index<T, T> index = Index.of("same", codec, key -> key);
        var bucket = db.bucket("b" + db.bucketNames().size(), codec, codec, List.of(index));
        keys.forEach(key -> bucket.put(key, key));
        return List.of(bucket.query(), bucket.query(index));
    }

    private static List<OffsetDateTime> hoursInThreeOffsets() {
        return IntStream.range(0, 12)
                .mapToObj(n ->
                        NOON.plusHours(n / 3)
                                .withOffsetSameInstant(ZoneOffset.ofHours(5 * (n % 3 - 1))))
                .toList();
    }

    @Test
    void period_ofTimesWithOffsetsOrZones_comparesInstants() {
        List<OffsetDateTime> times = hoursInThreeOffsets();
        for (var query : queries(KeyCodec.ofOffsetDateTime(), times)) {
            assertThat(query.from(times.get(4)).to(times.get(10)).keys())
                    .isEqualTo(times.subList(3, 9));
            assertThat(query.through(times.get(4)).count()).isEqualTo(6);
            assertThat(query.equalTo(times.get(4)).count()).isEqualTo(1);
        }
        List<ZonedDateTime> zoned = times.stream().map(OffsetDateTime::toZonedDateTime).toList();
        ZonedDateTime one = NOON.plusHours(1).atZoneSameInstant(ZoneId.of("Europe/Oslo"));
        for (var query : queries(KeyCodec.ofZonedDateTime().reversed(), zoned)) {
            assertThat(query.from(one).through(one).keys())
                    .containsExactlyInAnyOrderElementsOf(zoned.subList(3, 6));
        }
    }

    @Test
    void bound_withAPartAfterItsOffset_comparesTheInstantAndThenThatPart() {
        record Slot(String room, OffsetDateTime at, int id) {}
        List<OffsetDateTime> times = hoursInThreeOffsets();
        List<Slot> slots =
                IntStream.range(0, 12).mapToObj(n -> new Slot("a", times.get(n), -n)).toList();
        OffsetDateTime one = NOON.plusHours(1);

        for (var query : queries(KeyCodec.ofRecord(LOOKUP, Slot.class), slots)) {
            assertThat(query.fromPrefix("a", one).toPrefix("a", one.plusHours(1)).keys())
                    .isEqualTo(slots.subList(3, 6));
            var part = query.from(new Slot("a", one, -4)).to(new Slot("a", one.plusHours(1), -7));
            assertThat(part.keys().map(Slot::id)).containsExactly(-3, -4, -8);
            assertThat(part.limit(2).count()).isEqualTo(2);
        }
    }

    @Test
    void delete_withAPrefixAndItsUpperBound_keepsOtherSymbols() {
        record Key(String symbol, Instant time, long id) {}
        Instant cutoff = NOON.toInstant();
        Instant old = cutoff.minusMillis(1);
        var codec = KeyCodec.ofRecord(LOOKUP, Key.class);
        var doomed = new Key("tea", old, 2);
        List<Key> kept =
                List.of(
                        new Key("oat", old, 1),
                        new Key("oat", cutoff, 2),
                        new Key("te", old, 1),
                        new Key("tea", cutoff, Long.MIN_VALUE),
                        new Key("teak", old, 1));
        List<Key> all = Stream.concat(kept.stream(), Stream.of(doomed)).toList();
        // Without an index, the deletion is a range tombstone.
        var plain = db.bucket("plain", codec, codec);
        all.forEach(key -> plain.put(key, key));
        var indexed = queries(codec, all).getFirst();
        var byIndex = queries(codec, all).getLast();

        for (var query : List.of(plain.query(), indexed, byIndex)) {
            assertThat(query.toPrefix("tea", cutoff).keys().map(Key::symbol))
                    .containsExactly("oat", "oat", "te", "tea");

            query.prefix("tea").toPrefix("tea", cutoff).delete();

            assertThat(query.keys()).isEqualTo(kept);
        }
    }

    @Test
    void period_ofAReversedPart_isRefusedIfItsEndsAreSwapped() {
        record Newest(String room, Instant at) {}
        Instant start = NOON.toInstant();
        Instant end = start.plusSeconds(2);
        var codec =
                KeyCodec.ofRecord(
                        LOOKUP, Newest.class, Map.of("at", KeyCodec.ofInstant().reversed()));

        for (var query : queries(codec, List.of(new Newest("a", start.plusSeconds(1))))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> query.fromPrefix("a", start).toPrefix("a", end))
                    .withMessageContaining("greater value");
            assertThatIllegalArgumentException()
                    .isThrownBy(
                            () -> query.through(new Newest("a", end)).from(new Newest("a", start)));
            assertThat(query.fromPrefix("a", end).toPrefix("a", start).count()).isEqualTo(1);
            assertThat(query.fromPrefix("b").toPrefix("a").count()).isZero();
        }
    }

    @Test
    void startsWith_selectsTheTextsWithAStart_inEveryEncoding() {
        List<String> texts = List.of("", "a", "a\0", "a\0b", "a\1", "ab", "b", "é", "éa");
        for (KeyCodec<String> codec :
                List.of(KeyCodec.ofString(), KeyCodec.ofString().reversed())) {
            for (var query : queries(codec, texts)) {
                for (String start : texts) {
                    assertThat(query.startsWith(start).keys())
                            .containsExactlyInAnyOrderElementsOf(
                                    texts.stream().filter(text -> text.startsWith(start)).toList());
                }
            }
        }
        var mapped = queries(KeyCodec.ofString().map(text -> text, (String text) -> text), texts);
        assertThatIllegalArgumentException().isThrownBy(() -> mapped.getLast().startsWith("a"));
        users.put(1, user("ada"));
        assertThat(users.query(BY_PLACE).startsWith("Os").keys()).containsExactly(1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> users.query(BY_PLACE).startsWith("Oslo", "3"));
        assertThatIllegalArgumentException().isThrownBy(() -> users.query().startsWith("1"));
    }

    @Test
    void nullablePart_sortsFirst_andCanBeQueried() {
        record Owner(int team, @Nullable String name) {}
        var codec =
                KeyCodec.ofRecord(
                        LOOKUP, Owner.class, Map.of("name", KeyCodec.ofString().nullable()));
        List<Owner> owners =
                List.of(
                        new Owner(1, null),
                        new Owner(1, ""),
                        new Owner(1, "ada"),
                        new Owner(2, null));

        for (var query : queries(codec, owners)) {
            assertThat(query.keys()).isEqualTo(owners);
            assertThat(query.prefix(1, null).keys()).containsExactly(owners.getFirst());
            assertThat(query.startsWith(1, "").keys()).isEqualTo(owners.subList(1, 3));
        }
        assertThat(queries(codec.reversed(), owners).getLast().keys()).isEqualTo(owners.reversed());
    }

    @Test
    void filter_appliesBeforeLimitsPagesAndDeletions() {
        users.load(Users.numbered(10));
        for (Query<?, Integer, User> all : List.of(users.query(), users.query(BY_EMAIL))) {
            var odd =
                    all.filter(user -> user.email().charAt(1) % 2 == 1)
                            .filter(user -> !"u3".equals(user.email()));
            var first = odd.page(2);
            var second = odd.after(first.next()).page(2);

            assertThat(first.entries()).map(TypedEntry::key).containsExactly(1, 5);
            assertThat(second.entries()).map(TypedEntry::key).containsExactly(7, 9);
            assertThat(second.next()).isNull();
            assertThat(odd.limit(3).count()).isEqualTo(3);
        }
        assertThat(users.query().filter(user -> "u4".equals(user.email())).takeFirst().key())
                .isEqualTo(4);
        users.query().filter(user -> !"u5".equals(user.email())).delete();
        assertThat(users.query().keys()).containsExactly(5);
    }

    @Test
    void count_decodesNoRecord_andIgnoresEntriesThatOutlivedTheirs() {
        var decoded = new AtomicInteger();
        Codec<String> counting =
                Codec.of(
                        Codec.ofString()::encode,
                        bytes -> {
                            decoded.incrementAndGet();
                            return Codec.ofString().decode(bytes);
                        });
        Index<String, String> index = Index.of("same", KeyCodec.ofString(), text -> text);
        var texts = db.bucket("texts", Users.KEYS, counting, List.of(index));
        texts.put(1, "old", Expiry.after(Duration.ofSeconds(1)));
        clock.advance(1000);
        texts.put(1, "new");
        texts.put(2, "new", Expiry.after(Duration.ofSeconds(1)));
        clock.set(VirtualClock.START_MILLIS);
        decoded.set(0);

        assertThat(texts.query(index).count()).isEqualTo(2);
        assertThat(decoded).hasValue(0);
    }

    @Test
    void deleteAndCount_countsEachRecordOnce() {
        IntStream.range(0, 4).forEach(key -> users.put(key, user("u" + key, "a", "b")));

        assertThat(users.query().from(3).deleteAndCount()).isEqualTo(1);
        assertThat(
                        users.query(BY_TAG)
                                .limit(4)
                                .filter(user -> !"u0".equals(user.email()))
                                .deleteAndCount())
                .isEqualTo(2);
        assertThat(users.query().deleteAndCount()).isEqualTo(1);
    }

    @Test
    void writesWithoutAResult_whileTheirRecordsExpire_doNotConflict() {
        IntStream.range(0, 4)
                .forEach(key ->
                        users.put(key, user("u" + key, "a"), Expiry.after(Duration.ofSeconds(1))));

        try (Transaction tx = db.begin()) {
            users.in(tx).put(0, user("u0", "b"));
            users.in(tx).delete(1);
            users.in(tx).query(BY_TAG).equalTo("a").delete();
            clock.advance(1000);
            tx.commit();
        }

        assertThat(users.query(BY_EMAIL).keys()).containsExactly(0);
    }

    @Test
    void deleteInSteps_besideWrites_sparesWhatNoLongerMatches() {
        users.load(
                IntStream.range(0, 1200)
                        .mapToObj(key -> new TypedEntry<>(key, user("u" + key, "old"))));
        var hasWritten = new AtomicBoolean();
        var query =
                users.query(BY_TAG)
                        .equalTo("old")
                        .filter(ignored -> {
                            if (!hasWritten.getAndSet(true)) { // after the selection has begun
                                users.put(1, user("u1", "new"));
                                users.put(1100, user("changed", "old"));
                                users.delete(1101);
                                users.put(5000, user("later", "old"));
                            }
                            return true;
                        });

        assertThat(query.deleteInSteps()).isEqualTo(1198);
        assertThat(users.query().keys()).containsExactly(1, 5000);
        db.update(tx ->
                assertThatIllegalStateException()
                        .isThrownBy(() -> users.in(tx).query().deleteInSteps()));
    }

    @Test
    void update_overSeveralKeysOfARecord_inATransaction_appliesOnce() {
        users.put(1, user("u", "a", "b", "c"));

        db.update(tx -> {
            var view = users.in(tx);
            assertThat(view.query(BY_TAG).keys()).containsExactly(1, 1, 1);
            view.query(BY_TAG).stream()
                    .forEach(each ->
                            view.put(each.key(), user(each.value().email() + "!", "a", "b", "c")));
        });

        assertThat(users.get(1).email()).isEqualTo("u!");
    }

    @Test
    void ids_skipKeys_andAreNeverReused(@TempDir Path directory) {
        try (LogKV own = LogKV.open(directory, Users.small().build())) {
            var texts = own.bucket("texts", KeyCodec.ofLong(), Codec.ofString());
            assertThat(texts.insert("a")).isEqualTo(1);
            texts.put(2L, "b");
            texts.put(7L, "c");
            assertThat(own.<Long, RuntimeException>transact(tx -> texts.in(tx).insert("d")))
                    .isEqualTo(8);
            own.write(batch -> texts.in(batch).insert("e"));
            assertThat(texts.query().from(8L).deleteAndCount()).isEqualTo(2);
        }
        try (LogKV own = LogKV.open(directory, Users.small().build())) {
            assertThat(own.bucket("texts", KeyCodec.ofLong(), Codec.ofString()).nextId())
                    .isEqualTo(10);
            own.dropBucket("texts");
            assertThat(own.bucket("texts", KeyCodec.ofLong(), Codec.ofString()).nextId())
                    .isEqualTo(1);
        }
        assertThat(users.nextId()).isEqualTo(1);
        assertThatThrownBy(() -> users.insert(user("a")))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void ids_takenInConcurrentSyncedTransactions_areDistinct() {
        var texts = db.bucket("texts", KeyCodec.ofLong(), Codec.ofString());
        var counts = db.bucket("counts", Users.KEYS, Codec.ofLong());
        Runnable insert =
                () ->
                        db.update(
                                tx -> {
                                    counts.in(tx).add(0, 1);
                                    texts.in(tx).insert("");
                                },
                                Durability.SYNC);

        try (var threads = Executors.newFixedThreadPool(3)) {
            Stream.generate(() -> CompletableFuture.runAsync(insert, threads))
                    .limit(200)
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(texts.query().count()).isEqualTo(200);
    }
}
