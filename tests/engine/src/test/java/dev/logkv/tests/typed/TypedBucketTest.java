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

import dev.logkv.Bucket;
import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.DuplicateKey;
import dev.logkv.Durability;
import dev.logkv.Expiry;
import dev.logkv.FeedStart;
import dev.logkv.FormerNames;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Query;
import dev.logkv.Range;
import dev.logkv.RemovedComponents;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedChange;
import dev.logkv.TypedEntry;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.tests.support.LoggedMessages;
import dev.logkv.tests.typed.Users.Place;
import dev.logkv.tests.typed.Users.User;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the API of typed buckets, their views and their queries. */
class TypedBucketTest {

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final byte[] A = {1};
    private static final byte[] B = {2};

    private final VirtualClock clock = new VirtualClock();
    private final LogKV db = LogKV.inMemory(Users.small().expiryClock(clock).build());
    private final TypedBucket<Integer, User> users = Users.open(db, ALL);

    @AfterEach
    void checkAndClose() {
        try (db) {
            assertThat(users.verifyIndexes()).isEmpty();
        }
    }

    @Test
    void put_replacingARecord_movesItsEntries() {
        users.put(1, user("ada", "a", "b"));
        users.put(1, user("bob", "b", "c"));
        users.put(2, user(null));
        users.put(3, user(null, "c"));

        assertThat(users.get(BY_EMAIL, "ada")).isNull();
        assertThat(users.get(BY_EMAIL, "bob")).isEqualTo(users.get(1));
        assertThat(users.query(BY_EMAIL).keys()).containsExactly(1);
        assertThat(users.query(BY_TAG).keys()).containsExactly(1, 1, 3);
    }

    @Test
    void put_duplicateKey_changesNothingAndLeavesTheTransactionUsable() {
        users.put(1, user("ada"));

        db.transact(tx -> {
            assertThatThrownBy(() -> users.in(tx).put(2, user("ada", "x")))
                    .isInstanceOfSatisfying(
                            DuplicateKey.class, e -> assertThat(e.index()).isEqualTo("email"))
                    .hasMessageContainingAll("'users'", "'1'", "'2'", "'ada'");
            users.in(tx).put(3, user("bob"));
            return true;
        });

        assertThat(users.query().keys()).containsExactly(1, 3);
    }

    @Test
    void put_indexKeyTooLong_changesNothing() {
        String tooLong = "x".repeat(LogKV.KEY_BYTES_MAX);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> users.put(1, user("ada", tooLong)))
                .withMessageContaining("'tag'");
        assertThat(users.get(1)).isNull();
        assertThat(users.get(BY_EMAIL, tooLong)).isNull();
    }

    @Test
    void put_withACodecThatNormalizes_indexesWhatIsStored() {
        Codec<String> lower =
                KeyCodec.ofString()
                        .map(text -> text, (String text) -> text.toLowerCase(Locale.ROOT));
        Index<String, String> byValue = Index.of("value", KeyCodec.ofString(), text -> text);
        var words = db.bucket("words", Users.KEYS, lower, List.of(byValue));

        words.put(1, "Ada");

        assertThat(words.query(byValue).equalTo("ada").keys()).containsExactly(1);
    }

    @Test
    void put_aSetInAnotherOrderThanTheStoredOne_indexesWhatIsStored() {
        Index<Set<String>, String> joined =
                Index.of("joined", KeyCodec.ofString(), tags -> String.join(",", tags));
        var sets = db.bucket("sets", Users.KEYS, Codec.ofSet(Codec.ofString()), List.of(joined));

        sets.put(1, new LinkedHashSet<>(List.of("b", "a")));

        assertThat(sets.query(joined).equalTo("a,b").keys()).containsExactly(1);
    }

    @Test
    void atomicUpdates_maintainTheIndexes() {
        assertThat(users.putIfAbsent(1, user("ada"))).isNull();
        assertThat(users.putIfAbsent(1, user("bob"))).isEqualTo(user("ada"));
        assertThat(users.compareAndSet(1, user("bob"), null)).isFalse();
        assertThat(users.compareAndSet(1, user("ada"), user("eve", "a", "b"))).isTrue();
        assertThat(users.compareAndSet(1, user("eve", "b", "a"), user("eve"))).isTrue();
        assertThat(users.compute(1, old -> user(old.email() + "!"))).isEqualTo(user("eve!"));
        assertThat(users.get(BY_EMAIL, "eve!")).isNotNull();
        assertThat(users.compute(1, ignored -> null)).isNull();
        assertThat(users.query(BY_EMAIL).count()).isZero();
    }

    @Test
    void add_countsWithAndWithoutAnIndex() {
        Index<Long, Long> byCount = Index.of("count", KeyCodec.ofLong(), count -> count);
        var plain = db.bucket("visits", KeyCodec.ofString(), Codec.ofLong());
        plain.add("a", 5);
        plain.withExpiry(Expiry.keepOrAfter(Duration.ofSeconds(1))).add("b", 3);
        var ranked = db.bucket("visits", KeyCodec.ofString(), Codec.ofLong(), List.of(byCount));

        assertThat(plain.add("a", -4)).isEqualTo(1);
        assertThat(ranked.query(byCount).keys()).containsExactly("a", "b");
        assertThatThrownBy(() -> plain.add("a", Long.MAX_VALUE))
                .isInstanceOf(ArithmeticException.class);
        assertThatThrownBy(() -> users.add(1, 1)).isInstanceOf(UnsupportedOperationException.class);
        clock.advance(1000);
        assertThat(ranked.query(byCount).keys()).containsExactly("a");
    }

    @Test
    void expiry_changedWithoutTheIndexKeys_appliesToTheEntries() {
        Instant end = clock.instant().plusSeconds(5);
        users.put(1, user("longer"), Expiry.after(Duration.ofSeconds(1)));
        users.put(1, user("longer"));
        users.put(2, user("shorter"));
        users.put(2, user("shorter"), Expiry.at(end));
        users.put(2, user("shorter", "new"), Expiry.keep());

        assertThat(users.entry(2)).isEqualTo(new TypedEntry<>(2, user("shorter", "new"), end));
        assertThat(users.query(BY_TAG).first()).isEqualTo(users.entry(2));
        assertThat(users.verifyIndexes()).isEmpty();
        clock.advance(5000);
        assertThat(users.query(BY_EMAIL).keys()).containsExactly(1);
        users.put(3, user("shorter"));
    }

    @Test
    void query_afterTheClockWasSetBack_skipsEntriesOfReplacedRecords() {
        users.put(1, user("ada", "old"), Expiry.after(Duration.ofSeconds(1)));
        clock.advance(1000);
        users.put(1, user("bob"));
        clock.set(VirtualClock.START_MILLIS);

        assertThat(users.query(BY_TAG).keys()).isEmpty();
        assertThat(users.get(BY_EMAIL, "ada")).isNull();
        clock.advance(1000);
    }

    @Test
    void query_bounds_narrowEachOther() {
        for (int key = 0; key < 6; key++) {
            users.put(key, new User("u" + key, key < 4 ? "a" : "ab", 9 - key, Set.of()));
        }
        Query<Place, Integer, User> places = users.query(BY_PLACE);

        assertThat(users.query().from(1).to(4).from(0).keys()).containsExactly(1, 2, 3);
        assertThat(users.query().reversed().through(4).limit(2).keys()).containsExactly(4, 3);
        assertThat(users.query().from(4).to(2).keys()).isEmpty();
        assertThat(places.prefix("a").keys()).containsExactly(3, 2, 1, 0);
        assertThat(places.fromPrefix("a", 7).toPrefix("a", 9).keys()).containsExactly(2, 1);
        assertThat(places.from(new Place("a", 9)).through(new Place("ab", 4)).keys())
                .containsExactly(0, 5);
        assertThat(users.query(BY_EMAIL).equalTo("u").keys()).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> users.query().prefix(1));
    }

    @Test
    void query_boundOfOnlyHighBytes_staysInItsIndex() {
        Index<User, Integer> byAge = Index.of("age", KeyCodec.ofInt(), User::age);
        var both = Users.open(db, List.of(byAge, BY_TAG.version(2)));
        both.put(1, new User(null, "a", Integer.MAX_VALUE, Set.of("t")));

        assertThat(both.query(byAge).equalTo(Integer.MAX_VALUE).keys()).containsExactly(1);
        assertThat(both.query(byAge).through(Integer.MAX_VALUE).reversed().keys())
                .containsExactly(1);
        Users.open(db, ALL);
    }

    @Test
    void page_amongEqualIndexKeys_continuesAfterARebuild() {
        users.load(Users.numbered(6));
        Query<Place, Integer, User> query = users.query(BY_PLACE).reversed();
        var keys = new ArrayList<Integer>();
        int pages = 0;

        String position = null;
        do {
            Query.Page<Integer, User> page = query.after(position).page(2);
            page.entries().forEach(entry -> keys.add(entry.key()));
            position = page.next();
            pages++;
            users.rebuildIndexes((ignored, unused) -> {});
        } while (position != null);

        assertThat(keys).containsExactly(5, 4, 3, 2, 1, 0);
        assertThat(pages).isEqualTo(3);
        assertThatIllegalArgumentException().isThrownBy(() -> query.after("?"));
        String ofKeys = users.query().page(1).next();
        assertThatIllegalArgumentException().isThrownBy(() -> query.after(ofKeys));
        assertThatIllegalStateException().isThrownBy(() -> query.limit(3).page(2));
    }

    @Test
    void stream_endedEarlyOrByAnException_leavesNothingOpen() {
        Users.numbered(3).forEach(entry -> users.put(entry.key(), entry.value()));

        assertThat(users.query(BY_EMAIL).keys().findFirst()).contains(0);
        assertThatThrownBy(() -> users.query(BY_EMAIL).keys().map(key -> 1 / (key - 1)).toList())
                .isInstanceOf(ArithmeticException.class);
        assertThat(users.query().keys().iterator().next()).isZero();

        assertThat(db.stats().cursors()).isZero();
        assertThat(db.stats().snapshots()).isZero();
    }

    @Test
    void stream_whileItsRecordsMoveAhead_returnsEachOnce() {
        Users.numbered(3).forEach(entry -> users.put(entry.key(), entry.value()));

        prefixEmails(users);
        db.transact(tx -> prefixEmails(users.in(tx)));

        assertThat(users.query().values().map(User::email)).containsExactly("zzu0", "zzu1", "zzu2");
    }

    private static boolean prefixEmails(TypedBucket<Integer, User> view) {
        view.query(BY_EMAIL).stream()
                .forEach(entry -> view.put(entry.key(), user("z" + entry.value().email())));
        return true;
    }

    @Test
    void deleteAndTakeFirst_removeTheEntries() {
        for (int key = 0; key < 8; key++) {
            users.put(key, user("u" + (9 - key), key % 2 == 0 ? "even" : "odd", "any"));
        }

        assertThat(users.query(BY_EMAIL).takeFirst().key()).isEqualTo(7);
        users.query().from(5).delete();
        users.query(BY_TAG).from("even").limit(2).delete();
        assertThat(users.query(BY_TAG).equalTo("any").keys()).containsExactly(1, 3, 4);
        users.query().delete();
        assertThat(users.query(BY_TAG).takeFirst()).isNull();
    }

    @Test
    void transaction_whoseIndexRangeGetsARecord_conflicts() {
        try (Transaction tx = db.begin()) {
            assertThat(users.in(tx).query(BY_TAG).equalTo("admin").count()).isZero();
            users.in(tx).put(1, user("ada", "admin"));
            assertThat(users.in(tx).get(BY_EMAIL, "ada")).isNotNull();
            users.put(2, user("bob", "admin"));

            assertThatThrownBy(tx::commit).isInstanceOf(LogKVException.Conflict.class);
        }
    }

    @Test
    void transactions_claimingOneUniqueKey_conflict() {
        try (Transaction one = db.begin();
                Transaction other = db.begin()) {
            users.in(one).put(1, user("ada"));
            users.in(other).put(2, user("ada"));
            one.commit();

            assertThatThrownBy(other::commit).isInstanceOf(LogKVException.Conflict.class);
        }
    }

    @Test
    void transaction_onTypedAndOtherBuckets_logsNoWarning() {
        Runnable program =
                () -> {
                    try (LogKV own = LogKV.inMemory()) {
                        var typed = Users.open(own, ALL);
                        own.transact(tx -> {
                            tx.put(own.bucket("bytes"), A, B);
                            typed.in(tx).put(1, user("ada"));
                            return typed.in(tx).get(BY_EMAIL, "ada");
                        });
                    }
                };

        assertThat(LoggedMessages.containing("outside its transaction", program)).isEmpty();
    }

    @Test
    void batch_withBytesAndRecords_isAtomic() {
        Bucket bytes = db.bucket("bytes");
        bytes.put(B, B);
        users.put(1, user("ada"));

        assertThatThrownBy(() -> db.write(batch -> users.in(batch.put(A, A)).put(2, user("ada"))))
                .isInstanceOf(DuplicateKey.class);
        assertThat(db.get(A)).isNull();

        db.write(batch -> {
            batch.deleteRange(bytes, Range.all()).put(bytes, A, B, Duration.ofSeconds(1));
            batch.put(A, A).put(B, B).delete(B);
            users.in(batch).delete(1);
            users.in(batch).put(2, user("ada"));
            assertThat(batch.count()).isEqualTo(7);
            assertThatIllegalStateException().isThrownBy(() -> users.in(batch).get(1));
        });
        assertThat(users.query(BY_EMAIL).keys()).containsExactly(2);
        assertThat(db.getAll(List.of(A, B))).containsExactly(A, null);
        assertThat(bytes.get(B)).isNull();
        assertThat(bytes.entry(A).expiry()).isEqualTo(clock.instant().plusSeconds(1));
    }

    @Test
    void batch_copiesWhatItGets() {
        var raw = db.bucket("raw", KeyCodec.ofBytes(), Codec.ofBytes());
        byte[] reused = {1};

        db.write(batch -> {
            raw.in(batch).put(reused, reused);
            reused[0] = 2;
        });

        assertThat(raw.get(A)).isEqualTo(A);
    }

    @Test
    void snapshot_seesOldRecordsAndEntries_butNoLaterIndex() {
        Index<User, String> byCity = Index.of("city", KeyCodec.ofString(), User::city);
        users.put(1, user("ada"), Expiry.after(Duration.ofDays(1)));
        TypedEntry<Integer, User> before = users.entry(1);

        try (Snapshot snapshot = db.snapshot()) {
            users.put(1, user("bob"));
            users.rebuildIndexes((ignored, unused) -> {});
            var old = Users.open(db, List.of(BY_EMAIL, byCity)).in(snapshot);

            assertThat(old.entry(1)).isEqualTo(before);
            assertThat(old.get(BY_EMAIL, "ada")).isEqualTo(user("ada"));
            assertThatIllegalStateException().isThrownBy(() -> old.query(byCity).count());
            assertThatIllegalStateException().isThrownBy(() -> old.delete(1));
        }
    }

    @Test
    void feed_ofOneBucket_isNotWokenByItsConsumer() {
        var counts = db.bucket("counts", KeyCodec.ofString(), Codec.ofLong());
        try (ChangeFeed feed = db.changes("view", FeedStart.now()).only("users")) {
            db.bucket("other");
            users.withDurability(Durability.SYNC).put(1, user("ada"));

            ChangeBatch batch = feed.next();
            assertThat(batch.changes()).hasSize(1);
            assertThat(feed.createdBuckets()).isEmpty();
            assertThat(users.changes(batch))
                    .containsExactly(new TypedChange.Put<>(1, user("ada"), null));
            counts.withDurability(Durability.SYNC).add("users", 1);
            assertThat(feed.next()).isNull();
            assertThat(feed.sequence()).isGreaterThan(batch.sequence());

            users.delete(1);
            users.query().delete();
            db.sync();
            assertThat(users.changes(feed.next())).containsExactly(new TypedChange.Delete<>(1));
            var all =
                    (TypedChange.DeleteRange<Integer, User>) users.changes(feed.next()).getFirst();
            assertThat(all.covers()).accepts(-5, 5);
        }
    }

    @Test
    void index_thatWasNotDeclared_isRejected() {
        Index<User, String> other = Index.of("email", KeyCodec.ofString(), User::city).unique();

        assertThatIllegalArgumentException().isThrownBy(() -> users.query(other));
        assertThatIllegalArgumentException().isThrownBy(() -> users.get(BY_TAG, "a"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Users.open(db, List.of(BY_EMAIL, other)));
    }

    @Test
    void open_withIncompatibleCodecs_namesBoth() {
        record Swapped(int age, String city) {}
        record Pair(String from, String to) {}
        record Turned(String to, String from) {}
        db.bucket("pairs", KeyCodec.ofRecord(LOOKUP, Pair.class), Codec.ofLong());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.bucket("users", KeyCodec.ofLong(), Users.VALUES))
                .withMessageContainingAll("has keys int and", "with keys long and");
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> db.bucket("users", Users.KEYS, Codec.ofRecord(LOOKUP, Swapped.class)))
                .withMessageContainingAll("record(email:string,", "record(age:int,city:string)");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        db.bucket(
                                "pairs", KeyCodec.ofRecord(LOOKUP, Turned.class), Codec.ofLong()));
    }

    @Test
    void open_withAnEvolvedRecord_acceptsItAndThenRefusesTheOldOne() {
        record Old(String mail, String fax, int age) {}
        @RemovedComponents("fax")
        record New(int age, @FormerNames("mail") String email, Set<String> tags) {}
        record Tidy(int age, String email, Set<String> tags) {}
        db.bucket("people", Users.KEYS, Codec.ofNamedRecord(LOOKUP, Old.class))
                .put(1, new Old("a", "f", 3));

        var people = db.bucket("people", Users.KEYS, Codec.ofNamedRecord(LOOKUP, New.class));

        assertThat(people.compareAndSet(1, new New(3, "a", Set.of()), new New(4, "a", Set.of())))
                .isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        db.bucket("people", Users.KEYS, Codec.ofNamedRecord(LOOKUP, Old.class)));
        assertThat(
                        db.bucket("people", Users.KEYS, Codec.ofNamedRecord(LOOKUP, Tidy.class))
                                .get(1)
                                .age())
                .isEqualTo(4);
    }

    @Test
    void open_aBucketOfBytes_recordsOnlyCodecsThatReadIt() {
        db.bucket("old").asMap(KeyCodec.ofString(), Codec.ofString()).put("a", "b");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.bucket("old", KeyCodec.ofString(), Codec.ofLong()))
                .withMessageContaining("first record");
        assertThat(db.bucket("old", KeyCodec.ofString(), Codec.ofString()).get("a")).isEqualTo("b");
        Stream.of("", ".types", ".indexes")
                .forEach(name ->
                        assertThatIllegalArgumentException()
                                .isThrownBy(() -> db.bucket(name, Users.KEYS, Users.VALUES)));
    }
}
