package dev.logkv.tests.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.ChangeBatch;
import dev.logkv.ChangeFeed;
import dev.logkv.Codec;
import dev.logkv.DuplicateKey;
import dev.logkv.Expiry;
import dev.logkv.FeedStart;
import dev.logkv.FormerNames;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.RemovedComponents;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedChange;
import dev.logkv.TypedEntry;
import dev.logkv.tests.support.LoggedMessages;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what becomes of records and indexes when their program changes. */
class RecordChangeTest {

    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final KeyCodec<Integer> KEYS = KeyCodec.ofInt();

    record Mail(String email) {}

    record Phone(String email, @Nullable String phone) {}

    record Euros(double price) {}

    record Cents(long price) {}

    private static final Migration<Cents> TO_CENTS =
            Migration.step(
                    1,
                    named(Euros.class),
                    named(Cents.class),
                    old -> new Cents(Math.round(100 * old.price)));

    private LogKV db = LogKV.inMemory(Users.small().build());

    @AfterEach
    void close() {
        db.close();
    }

    private static <T extends Record> Codec<T> named(Class<T> type) {
        return Codec.ofNamedRecord(LOOKUP, type);
    }

    private <T extends Record> TypedBucket<Integer, T> open(Class<T> type) {
        return open(type, List.of());
    }

    private <T extends Record> TypedBucket<Integer, T> open(
            Class<T> type, List<Index<T, ?>> indexes) {
        return db.bucket("b", KEYS, named(type), indexes);
    }

    private <T extends Record> TypedBucket<Integer, T> positional(Class<T> type) {
        return db.bucket("p", KEYS, Codec.ofRecord(LOOKUP, type));
    }

    private TypedBucket<Integer, Cents> migrate(
            Migration<Cents> migration, List<Index<Cents, ?>> indexes) {
        return db.bucket("b", KEYS, named(Cents.class), indexes, List.of(migration));
    }

    private void reopen(Path directory) {
        db.close();
        db = LogKV.open(directory, Users.small().build());
    }

    private void assertRefused(Class<? extends Record> type, String... words) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> open(type))
                .withMessageContainingAll(words);
    }

    @Test
    void change_thatOnlyALaterRecordBreaks_isRefusedUntilThatIsGone() {
        enum Both {
            OPEN,
            WAITING
        }
        enum One {
            OPEN
        }
        record Before(Both state, @Nullable Integer size) {}
        record Fewer(One state, Integer size) {}
        record Primitive(Both state, int size) {}
        record Text(String state, Integer size) {}
        var before = open(Before.class);
        before.put(1, new Before(Both.OPEN, 1));
        before.put(2, new Before(Both.WAITING, null));

        assertRefused(Fewer.class, "record '2'", "component state", "WAITING", "Migration");
        assertRefused(Primitive.class, "record '2'", "size");
        assertRefused(Text.class, "record '1'", "component state", "stored as Enum");
        before.delete(2);
        assertThat(open(Fewer.class).get(1)).isEqualTo(new Fewer(One.OPEN, 1));
    }

    @Test
    void forgottenName_isRefusedWhileARecordHasIt() {
        record Second(@FormerNames("email") String mail) {}
        record Third(@FormerNames("mail") String address) {}
        record Reused(String mail, String email) {}
        open(Mail.class).put(2, new Mail("old"));
        open(Second.class).put(1, new Second("new"));

        assertRefused(Third.class, "record '2'", "'email'", "@FormerNames");
        assertRefused(Reused.class, "component email", "renamed to mail");
        assertRefused(Mail.class, "record '1'", "'mail'");
    }

    @Test
    void removedName_returnsOnlyWithARollback() {
        @RemovedComponents("phone")
        record Removed(String email) {}
        record Reused(String email, String phone, int age) {}
        open(Phone.class).put(1, new Phone("a", "1"));
        open(Removed.class);

        assertRefused(Reused.class, "component phone", "was removed");
        assertThat(open(Phone.class).get(1)).isEqualTo(new Phone("a", "1"));
    }

    @Test
    void position_ofARolledBackComponent_isNotGivenToAnother() {
        record Fax(String email, String fax) {}
        positional(Phone.class).put(1, new Phone("a", "1"));
        positional(Mail.class).put(1, new Mail("b"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> positional(Fax.class))
                .withMessageContaining("component phone");
        assertThat(positional(Phone.class).get(1)).isEqualTo(new Phone("b", "1"));
    }

    @Test
    void rollback_overARenameAndAnAddition_namesBothSides() {
        record Old(String id, int cents) {}
        record New(String id, @Nullable String note, @FormerNames("cents") int total) {}
        record Patched(String id, @FormerNames("total") int cents) {}
        open(Old.class);
        open(New.class).put(1, new New("a", "gift", 7));

        assertRefused(Old.class, "stored value has 'note', 'total',", "Old has 'cents'.");
        assertThat(open(Patched.class).get(1)).isEqualTo(new Patched("a", 7));
    }

    @Test
    void undeclaredRename_inANestedRecord_namesTheEnclosingComponent() {
        record Zip(String zip) {}
        record Postcode(String postcode) {}
        record Old(Zip billing) {}
        record New(Postcode billing) {}
        open(Old.class).put(1, new Old(new Zip("8001")));

        assertRefused(New.class, "component billing of", "has 'zip'", "has 'postcode'");

        var before = Codec.ofRecord(LOOKUP, Old.class, Map.of(Zip.class, named(Zip.class)));
        var after =
                Codec.ofRecord(LOOKUP, New.class, Map.of(Postcode.class, named(Postcode.class)));
        db.bucket("p", KEYS, before).put(1, new Old(new Zip("8001")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.bucket("p", KEYS, after))
                .withMessageContainingAll("component billing of", "has 'zip'");
    }

    @Test
    void position_cannotMove_evenAfterARename() {
        record Renamed(String address) {}
        record Moved(String name, String email) {}
        positional(Mail.class).put(1, new Mail("a"));
        assertThat(positional(Renamed.class).get(1)).isEqualTo(new Renamed("a"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> positional(Moved.class))
                .withMessageContaining("email of the value has moved");
    }

    @Test
    void numbers_widenWithoutAFunction_butKeysDoNot() {
        record Narrow(int count, List<Float> rates, Map<Integer, Integer> sums) {}
        record Wide(long count, List<Double> rates, Map<Long, Long> sums) {}
        var narrow = new Narrow(-1, List.of(0.5f), Map.of(1, 2));
        var wide = new Wide(-1, List.of(0.5), Map.of(1L, 2L));
        open(Narrow.class).put(1, narrow);
        positional(Narrow.class).put(1, narrow);

        assertThat(positional(Wide.class).get(1)).isEqualTo(wide);
        assertThat(open(Wide.class).compareAndSet(1, wide, wide)).isTrue();
        assertRefused(Narrow.class, "component count", "stored as Long");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.bucket("b", KeyCodec.ofLong(), named(Wide.class)))
                .withMessageContaining("the key is stored as int");
    }

    @Test
    void failedUpgrade_leavesTheOldReleaseRunning() {
        var mails = open(Mail.class);
        mails.put(1, new Mail("a"));
        mails.put(2, new Mail("a"));
        Index<Phone, String> unique = Index.of("email", KeyCodec.ofString(), Phone::email).unique();

        assertThatThrownBy(() -> open(Phone.class, List.of(unique)))
                .isInstanceOf(DuplicateKey.class);
        assertThat(open(Mail.class).query().count()).isEqualTo(2);
    }

    @Test
    void olderRelease_keepsWhatItDoesNotKnow_inEveryWrite() {
        var older = open(Mail.class);
        var newer = open(Phone.class);
        IntStream.range(0, 5).forEach(key -> newer.put(key, new Phone("a", "p" + key)));

        older.put(0, new Mail("b"));
        older.compute(1, ignored -> new Mail("b"));
        older.compareAndSet(2, new Mail("a"), new Mail("b"));
        db.write(batch -> older.in(batch).put(3, new Mail("b")));
        older.load(Stream.of(new TypedEntry<>(4, new Mail("b"))));

        assertThat(newer.query().stream())
                .hasSize(5)
                .allMatch(each -> each.value().equals(new Phone("b", "p" + each.key())));
    }

    @Test
    void olderRelease_keepsWhatElementsHave_orRefusesToChangeThem() {
        record Old(List<Mail> list, Set<Mail> set, Map<Integer, Mail> map) {}
        record New(List<Phone> list, Set<Phone> set, Map<Integer, Phone> map) {}
        Phone a = new Phone("a", "1");
        Phone b = new Phone("b", "2");
        Phone twin = new Phone("a", "3");
        var newer = open(New.class);
        newer.put(1, new New(List.of(a, b, twin), Set.of(a, b, twin), Map.of(1, a, 2, b)));
        var older = open(Old.class);
        Mail x = new Mail("x");

        older.compute(
                1,
                old ->
                        new Old(
                                List.of(x, old.list.get(1), old.list.get(0), old.list.get(2)),
                                Set.of(new Mail("a")),
                                Map.of(2, x, 3, x)));

        Phone plain = new Phone("x", null);
        var expected =
                new New(
                        List.of(plain, b, a, twin),
                        Set.of(a, twin),
                        Map.of(2, new Phone("x", "2"), 3, plain));
        assertThat(newer.get(1)).isEqualTo(expected);
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        older.compute(1, old -> new Old(List.of(new Mail("y")), old.set, old.map)))
                .withMessageContainingAll("record '1'", "'phone'", "later release");
        assertThat(newer.get(1)).isEqualTo(expected);
    }

    @Test
    void changedRecord_hasItsIndexesCompared_evenDeferredOnes(@TempDir Path directory) {
        record Lower(String email, int age) {
            Lower {
                email = email.toLowerCase(Locale.ROOT);
            }
        }
        Index<Mail, String> before = Index.of("email", KeyCodec.ofString(), Mail::email);
        Index<Phone, String> same = Index.of("email", KeyCodec.ofString(), Phone::email).deferred();
        Index<Lower, String> lower = Index.of("email", KeyCodec.ofString(), Lower::email);
        reopen(directory);
        open(Mail.class, List.of(before)).put(1, new Mail("Ada"));

        reopen(directory);
        assertThat(open(Phone.class, List.of(same)).query(same).equalTo("Ada").keys())
                .containsExactly(1);
        try (LogKV reader = LogKV.openReadOnly(directory)) {
            var stale = reader.bucket("b", KEYS, named(Lower.class), List.of(lower));
            assertThatIllegalStateException()
                    .isThrownBy(() -> stale.query(lower).equalTo("ada").count());
        }
        assertThat(open(Lower.class, List.of(lower)).query(lower).equalTo("ada").keys())
                .containsExactly(1);
        reopen(directory);
        assertThat(open(Mail.class, List.of(before)).query(before).equalTo("Ada").keys())
                .containsExactly(1);
    }

    @Test
    void index_whoseCodecChangesThroughMap_isRebuilt() {
        KeyCodec<String> text = KeyCodec.ofString();
        open(Mail.class).put(1, new Mail("Ada"));

        for (KeyCodec<String> codec :
                List.of(
                        text,
                        text.map(each -> each, (String each) -> each.toLowerCase(Locale.ROOT)),
                        text.map(each -> each, (String each) -> each.toUpperCase(Locale.ROOT)),
                        text)) {
            Index<Mail, String> index = Index.of("email", codec, Mail::email);
            assertThat(open(Mail.class, List.of(index)).query(index).equalTo("Ada").keys())
                    .containsExactly(1);
        }
    }

    @Test
    void keyCodec_thatNoLongerFindsItsRecords_isRefused() {
        db.bucket("b", KeyCodec.ofString(), Codec.ofString()).put("Ada", "");
        KeyCodec<String> lower =
                KeyCodec.ofString().map(each -> each, each -> each.toLowerCase(Locale.ROOT));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.bucket("b", lower, Codec.ofString()))
                .withMessageContaining("'Ada'");
    }

    private static final AtomicBoolean IS_STRICT = new AtomicBoolean();

    record Checked(String email) {
        Checked {
            if (IS_STRICT.get() && email.startsWith("bad")) {
                throw new IllegalArgumentException("not an address");
            }
        }
    }

    record Team(@Nullable String name) {
        Team {
            name = name == null && IS_STRICT.get() ? "none" : name;
        }
    }

    @Test
    void index_ofAComponentThatTheConstructorNowFills_isRebuilt(@TempDir Path directory) {
        reopen(directory);
        Index<Team, String> index = Index.of("name", KeyCodec.ofString(), Team::name);
        IS_STRICT.set(false);
        open(Team.class, List.of(index)).put(1, new Team(null));
        IS_STRICT.set(true);

        try (LogKV reader = LogKV.openReadOnly(directory)) {
            var stale = reader.bucket("b", KEYS, named(Team.class), List.of(index));
            assertThatIllegalStateException().isThrownBy(() -> stale.query(index).count());
        }
        assertThat(open(Team.class, List.of(index)).query(index).keys()).containsExactly(1);
    }

    @Test
    void unreadableRecord_namesItsKey_andCanBeReplacedOrDeleted() {
        Index<Checked, String> unique =
                Index.of("email", KeyCodec.ofString(), Checked::email).unique();
        Index<Checked, Integer> length = Index.of("length", KEYS, each -> each.email.length());
        IS_STRICT.set(false);
        var checked = open(Checked.class, List.of(unique, length));
        IntStream.range(0, 5).forEach(key -> checked.put(key, new Checked("bad" + key)));
        IS_STRICT.set(true);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> checked.get(1))
                .withMessageContainingAll("record '1'", "not an address");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> checked.query(length).values().toList())
                .withMessageContaining("record '0'");
        checked.put(0, new Checked("good"));
        checked.delete(1);
        assertThat(checked.query(unique).from("bad2").to("c").deleteAndCount()).isEqualTo(3);

        assertThat(checked.query(length).keys()).containsExactly(0);
        assertThat(checked.verifyIndexes()).isEmpty();
    }

    @Test
    void unreadableRecord_isLeftOutOfABuildWithAWarning_untilItCanBeRead(@TempDir Path directory) {
        Index<Checked, String> index = Index.of("email", KeyCodec.ofString(), Checked::email);
        IS_STRICT.set(false);
        reopen(directory);
        open(Checked.class).put(1, new Checked("bad"));
        IS_STRICT.set(true);

        List<String> warnings =
                LoggedMessages.containing(
                        "cannot be decoded",
                        () -> {
                            assertThat(open(Checked.class, List.of(index)).verifyIndexes())
                                    .singleElement()
                                    .asString()
                                    .contains("'1'");
                            reopen(directory);
                        });
        IS_STRICT.set(false);

        assertThat(warnings).singleElement().asString().contains("'1'");
        assertThat(open(Checked.class, List.of(index)).query(index).keys()).containsExactly(1);
    }

    @Test
    void migration_runsOnce_keepsExpiries_andRefusesTheOldRelease() {
        Instant end = Instant.parse("3000-01-01T00:00:00Z");
        Index<Cents, Long> byPrice = Index.of("price", KeyCodec.ofLong(), Cents::price);
        var old = open(Euros.class);
        old.put(1, new Euros(1.5), Expiry.at(end));

        try (Snapshot before = db.snapshot();
                Transaction begun = db.begin()) {
            old.in(begun).put(2, new Euros(2));
            migrate(TO_CENTS, List.of(byPrice));
            var cents = migrate(TO_CENTS, List.of(byPrice));

            assertThat(cents.query(byPrice).stream())
                    .containsExactly(new TypedEntry<>(1, new Cents(150), end));
            assertThatIllegalStateException().isThrownBy(() -> cents.in(before));
            assertThatIllegalStateException().isThrownBy(() -> cents.in(begun));
            assertThatThrownBy(begun::commit).isInstanceOf(LogKVException.Conflict.class);
        }
        assertThatIllegalStateException().isThrownBy(() -> old.put(3, new Euros(3)));
        assertThatIllegalStateException().isThrownBy(() -> old.query().count());
        assertRefused(Euros.class, "migration 1");
        assertThat(migrate(Migration.completed(1), List.of()).get(1)).isEqualTo(new Cents(150));
    }

    @Test
    void migration_ofTheSameComponents_refusesAReleaseWithoutIt_andItsReaders(
            @TempDir Path directory) {
        Migration<Cents> doubled =
                Migration.step(
                        1, named(Cents.class), named(Cents.class), old -> new Cents(2 * old.price));
        reopen(directory);
        open(Cents.class).put(1, new Cents(1));

        try (LogKV reader = LogKV.openReadOnly(directory)) {
            var following = reader.bucket("b", KEYS, named(Cents.class));
            assertThatIllegalStateException()
                    .isThrownBy(() ->
                            reader.bucket(
                                    "b", KEYS, named(Cents.class), List.of(), List.of(doubled)));
            try (Snapshot before = reader.snapshot()) {
                migrate(doubled, List.of());
                reader.refresh();

                assertThatIllegalStateException().isThrownBy(() -> following.get(1));
                var current =
                        reader.bucket("b", KEYS, named(Cents.class), List.of(), List.of(doubled));
                assertThatIllegalStateException().isThrownBy(() -> current.in(before));
            }
        }
        assertRefused(Cents.class, "migration 1");
        assertThat(migrate(doubled, List.of()).get(1)).isEqualTo(new Cents(2));
    }

    @Test
    void migrations_runOnlyIfDue_andNoneOnANewBucket() {
        Migration<Cents> later =
                Migration.step(
                        2, named(Cents.class), named(Cents.class), old -> new Cents(-old.price));
        open(Euros.class).put(1, new Euros(1));

        for (String name : List.of("b", "new")) {
            db.bucket(name, KEYS, named(Cents.class), List.of(), List.of(later, TO_CENTS))
                    .put(2, new Cents(7));
        }

        assertThat(migrate(later, List.of()).query().values())
                .containsExactly(new Cents(-100), new Cents(7));
        assertThat(db.bucket("new", KEYS, named(Cents.class), List.of(), List.of(later)).get(2))
                .isEqualTo(new Cents(7));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> migrate(TO_CENTS, List.of()))
                .withMessageContaining("migration 2");
    }

    @Test
    void migration_thatFailsOnARecordOrAnIndex_changesNothing() {
        record Taxed(double price, int tax) {}
        Index<Cents, Long> unique = Index.of("price", KeyCodec.ofLong(), Cents::price).unique();
        var old = open(Euros.class);
        old.put(1, new Euros(1.001));
        old.put(2, new Euros(1.002));
        Migration<Cents> failing =
                Migration.step(
                        1,
                        named(Euros.class),
                        named(Cents.class),
                        each -> new Cents(1 / (each.price > 1.001 ? 0 : 1)));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> migrate(failing, List.of()))
                .withMessageContainingAll("record '2'", "ArithmeticException");
        assertThatThrownBy(() -> migrate(TO_CENTS, List.of(unique)))
                .isInstanceOf(DuplicateKey.class);
        open(Taxed.class).put(3, new Taxed(3, 19));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> migrate(TO_CENTS, List.of()))
                .withMessageContaining("'tax'");

        assertThat(open(Euros.class).query().values().map(Euros::price))
                .containsExactly(1.001, 1.002, 3.0);
    }

    @Test
    void completedMigration_refusesABucketWithoutIt_andMarksANewOne() {
        open(Euros.class).put(1, new Euros(1));
        List<Migration<Cents>> completed = List.of(Migration.completed(1));
        db.bucket("new", KEYS, named(Cents.class), List.of(), completed).put(1, new Cents(7));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> migrate(completed.getFirst(), List.of()))
                .withMessageContaining("has not had migration 1");
        assertThat(db.bucket("new", KEYS, named(Cents.class), List.of(), List.of(TO_CENTS)).get(1))
                .isEqualTo(new Cents(7));
    }

    @Test
    void failedTrial_leavesNothingThatOldHandlesOrTheNextTrialWouldTrust() {
        Index<Euros, Long> byEuros =
                Index.of("price", KeyCodec.ofLong(), each -> (long) each.price);
        List<Index<Cents, ?>> indexes =
                List.of(
                        Index.of("price", KeyCodec.ofLong(), Cents::price),
                        Index.of("unique", KeyCodec.ofLong(), Cents::price).unique());
        var old = open(Euros.class, List.of(byEuros));
        old.load(IntStream.range(0, 600).mapToObj(key -> new TypedEntry<>(key, new Euros(key))));

        for (int twin : List.of(599, 1)) { // after the first step of a build, and within it
            Migration<Cents> clashing =
                    Migration.step(
                            1,
                            named(Euros.class),
                            named(Cents.class),
                            each -> new Cents(each.price == twin ? 0 : 100 * (long) each.price));
            assertThatThrownBy(() -> migrate(clashing, indexes)).isInstanceOf(DuplicateKey.class);
        }
        old.put(700, new Euros(700));

        assertThat(old.query(byEuros).from(599L).keys()).containsExactly(599, 700);
        assertThat(migrate(TO_CENTS, indexes).verifyIndexes()).isEmpty();
    }

    @Test
    void oldHandle_cannotWriteDuringTheTrial() {
        var old = open(Euros.class);
        old.put(1, new Euros(1));
        ProgressListener writer =
                (ignored, unused) ->
                        assertThatIllegalStateException()
                                .isThrownBy(() -> old.put(0, new Euros(0)));

        assertThat(migrate(TO_CENTS.withProgress(writer), List.of()).query().keys())
                .containsExactly(1);
    }

    @Test
    void bucket_thatRelease045537daHasCreatedAgain_doesNotInheritItsHistory(
            @TempDir Path directory) {
        reopen(directory);
        open(Euros.class).put(1, new Euros(1));
        migrate(TO_CENTS, List.of());
        reopen(directory);
        record Pair(String keys, String values) {}
        db.bucket("b").put(KEYS.encode(1), named(Euros.class).encode(new Euros(5)));
        db.bucket(".types")
                .put(
                        KeyCodec.ofTuple(KeyCodec.ofString(), KeyCodec.ofString()).prefix("b", ""),
                        Codec.ofRecord(LOOKUP, Pair.class)
                                .encode(new Pair("int", "named(price:double)")));

        assertThat(migrate(TO_CENTS, List.of()).get(1)).isEqualTo(new Cents(500));
    }

    @Test
    void olderRelease_keepsWhatARenamedComponentHasGained() {
        record New(@FormerNames("contact") Phone owner) {}
        record Old(@FormerNames("owner") Mail contact) {}
        open(New.class).put(1, new New(new Phone("a", "1")));
        open(Old.class);

        open(Old.class).put(1, new Old(new Mail("b"))); // this handle has decoded nothing

        assertThat(open(New.class).get(1)).isEqualTo(new New(new Phone("b", "1")));
    }

    @Test
    void compositeKey_asAValue_isNotWidened() {
        KeyCodec<String> text = KeyCodec.ofString();
        db.bucket("b", KEYS, KeyCodec.ofTuple(KEYS, text)).put(1, List.of(7, "alexander"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.bucket("b", KEYS, KeyCodec.ofTuple(KeyCodec.ofLong(), text)));
    }

    @Test
    void migration_interrupted_refusesOtherReleases_andResumes() {
        open(Euros.class)
                .load(
                        IntStream.range(0, 1200)
                                .mapToObj(key -> new TypedEntry<>(key, new Euros(key))));
        ProgressListener pause =
                (done, ignored) -> {
                    if (done > 1300) {
                        throw new CancellationException();
                    }
                };
        assertThatThrownBy(() -> migrate(TO_CENTS.withProgress(pause), List.of()))
                .isInstanceOf(CancellationException.class);
        assertRefused(Euros.class, "was interrupted");
        assertRefused(Cents.class, "was interrupted");

        var reports = new ArrayList<List<Long>>();
        var cents =
                migrate(
                        TO_CENTS.withProgress((done, total) -> reports.add(List.of(done, total))),
                        List.of());

        assertThat(reports.getFirst().getFirst()).isGreaterThan(1300);
        assertThat(reports.getLast()).containsExactly(2400L, 2400L);
        assertThat(cents.query().stream())
                .hasSize(1200)
                .allMatch(each -> each.value().price == 100L * each.key());
    }

    @Test
    void feed_thatLagsBehindAMigration_getsNewRecords() {
        var old = open(Euros.class);
        try (ChangeFeed feed = db.changes(FeedStart.now()).only("b")) {
            old.put(1, new Euros(1));
            var cents = migrate(TO_CENTS, List.of());
            db.sync();

            ChangeBatch earlier = Objects.requireNonNull(feed.next());
            var expected = new TypedChange.Put<>(1, new Cents(100), null);
            assertThat(cents.changes(earlier)).containsExactly(expected);
            assertThat(cents.changes(Objects.requireNonNull(feed.next())))
                    .containsExactly(expected);
            assertThatIllegalStateException()
                    .isThrownBy(() -> migrate(Migration.completed(1), List.of()).changes(earlier));
            var again =
                    migrate(
                            Migration.step(2, named(Cents.class), named(Cents.class), each -> each),
                            List.of());
            assertThatIllegalStateException().isThrownBy(() -> again.changes(earlier));
        }
    }
}
