package dev.logkv.tests.typed;

import static dev.logkv.tests.typed.Users.ALL;
import static dev.logkv.tests.typed.Users.BY_EMAIL;
import static dev.logkv.tests.typed.Users.BY_TAG;
import static dev.logkv.tests.typed.Users.KEYS;
import static dev.logkv.tests.typed.Users.VALUES;
import static dev.logkv.tests.typed.Users.user;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Backup;
import dev.logkv.Bucket;
import dev.logkv.Change;
import dev.logkv.ChangeFeed;
import dev.logkv.Cursor;
import dev.logkv.DuplicateKey;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.FeedStart;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.TypedEntry;
import dev.logkv.engine.serving.ServingBatch;
import dev.logkv.tests.support.LoggedMessages;
import dev.logkv.tests.typed.Users.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that an index is never wrong in silence, whatever has written to its bucket. */
@Tag("slow")
class IndexTrustTest {

    private static final byte[] KEY = KEYS.encode(1);
    private static final byte[] OTHER = VALUES.encode(user("other"));

    /** Enough for three steps of a build. */
    private static final int MANY = 1200;

    /** The ways to write bytes. Each changes the record with the key 1, or its entries. */
    enum Bypass {
        PUT((ignored, raw) -> raw.put(KEY, OTHER)),
        SYNCED_PUT((ignored, raw) -> raw.put(KEY, OTHER, Durability.SYNC)),
        EXPIRY((ignored, raw) -> raw.put(KEY, VALUES.encode(user("u1")), Duration.ofDays(1))),
        DELETE((ignored, raw) -> raw.delete(KEY)),
        DELETE_RANGE((ignored, raw) -> raw.deleteRange(Range.all())),
        UPDATE((ignored, raw) -> raw.compareAndSet(KEY, raw.get(KEY), OTHER)),
        COMPUTE((ignored, raw) -> raw.compute(KEY, unused -> OTHER)),
        TAKE((ignored, raw) -> raw.takeFirst(Range.from(KEY))),
        MAP((ignored, raw) -> raw.asMap(KEYS, VALUES).clear()),
        BATCH((db, raw) -> db.write(batch -> batch.put(raw, KEY, OTHER))),
        TRANSACTION((db, raw) -> db.transact(tx -> tx.delete(raw, KEY))),
        LOAD((ignored, raw) -> raw.load(load -> load.put(KEY, OTHER))),
        CLEAR_ENTRIES((db, ignored) -> db.bucket(".indexes").deleteRange(Range.all())),
        DROP_ENTRIES((db, ignored) -> db.dropBucket(".indexes"));

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final BiConsumer<LogKV, Bucket> write;

        Bypass(BiConsumer<LogKV, Bucket> write) {
            this.write = write;
        }
    }

    private static final Set<Bypass> PUTS =
            Set.of(
                    Bypass.PUT,
                    Bypass.SYNCED_PUT,
                    Bypass.EXPIRY,
                    Bypass.UPDATE,
                    Bypass.COMPUTE,
                    Bypass.BATCH,
                    Bypass.LOAD);

    @TempDir private Path root;

    private final AtomicInteger calls = new AtomicInteger();

    /** Like {@code BY_EMAIL}, but counts the calls of its function. */
    private final Index<User, String> counted =
            Index.of(
                            "email",
                            KeyCodec.ofString(),
                            (User user) -> {
                                calls.incrementAndGet();
                                return user.email();
                            })
                    .unique();

    private Path store;
    private LogKV db;
    private TypedBucket<Integer, User> users;

    @BeforeEach
    void open() {
        store = root.resolve("store");
        db = LogKV.open(store, Users.small().build());
        users = Users.open(db, ALL);
        Users.numbered(3).forEach(entry -> users.put(entry.key(), entry.value()));
    }

    @AfterEach
    void close() {
        db.close();
    }

    private void reopen() {
        db.close();
        db = LogKV.open(store, Users.small().build());
    }

    private void openUsers() {
        users = Users.open(db, ALL);
        assertThat(users.verifyIndexes()).isEmpty();
        assertThat(users.query(BY_EMAIL).stream())
                .containsExactlyInAnyOrderElementsOf(users.query().stream().toList());
    }

    /**
     * Returns the warnings of an action. It closes the store, which waits until they are logged.
     */
    private List<String> warningsOf(Runnable action) {
        return LoggedMessages.containing(
                "of bucket 'users'",
                () -> {
                    action.run();
                    db.close();
                });
    }

    /** Writes a record as a release that does not check for unique indexes. */
    private void putUnchecked(byte[] value) {
        db.write(batch ->
                ((ServingBatch) batch).allowUncheckedPuts().put(db.bucket("users"), KEY, value));
    }

    /** Opens the store as a release without indexes does, which deletes unfinished manifests. */
    private void reopenAsAnOlderRelease() throws IOException {
        db.close();
        Files.delete(store.resolve("000000000000.manifest.tmp"));
        reopen();
    }

    @ParameterizedTest
    @EnumSource
    void writeOfBytes_isRefusedWhileTheBucketIsOpen_andNoticedOtherwise(Bypass bypass) {
        assertThatIllegalStateException()
                .isThrownBy(() -> bypass.write.accept(db, db.bucket("users")))
                .withMessageContaining("TypedBucket");
        assertThat(users.verifyIndexes()).isEmpty();

        reopen();
        if (PUTS.contains(bypass)) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> bypass.write.accept(db, db.bucket("users")))
                    .withMessageContaining("unique index 'email'");
            assertThat(db.bucket("users").entry(KEY))
                    .isEqualTo(new Entry(KEY, VALUES.encode(user("u1")), null));
            assertThat(db.dropIndex("users", "email")).isTrue();
        }
        bypass.write.accept(db, db.bucket("users"));
        reopen();

        // The other indexes have the same entries for the record that the puts store.
        assertThat(warningsOf(this::openUsers).isEmpty())
                .isEqualTo(PUTS.contains(bypass) && bypass != Bypass.EXPIRY);
    }

    @Test
    void writeOfBytes_begunBeforeTheBucketWasOpened_cannotCommit() {
        reopen();
        try (Transaction tx = db.begin()) {
            tx.delete(db.bucket("users"), KEY);
            openUsers();

            assertThatIllegalStateException().isThrownBy(tx::commit);
        }
        assertThat(users.verifyIndexes()).isEmpty();
    }

    @Test
    void writeOfBytes_racingWithTheFirstIndex_isIndexedOrRefused() {
        try (var thread = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < 20; round++) {
                Bucket raw = db.bucket("race" + round);
                Durability durability = round % 2 == 0 ? Durability.SYNC : Durability.BUFFERED;
                var started = new CompletableFuture<Boolean>();
                Runnable writes =
                        () -> {
                            for (int i = 0; ; i++) {
                                raw.put(
                                        KEYS.encode(i % 50),
                                        VALUES.encode(user("u" + i)),
                                        durability);
                                started.complete(true);
                            }
                        };
                var writer = CompletableFuture.runAsync(writes, thread);
                started.join();

                var raced = db.bucket(raw.name(), KEYS, VALUES, List.of(BY_EMAIL));

                assertThatThrownBy(writer::join).hasCauseInstanceOf(IllegalStateException.class);
                assertThat(raced.verifyIndexes()).isEmpty();
            }
        }
    }

    @Test
    void reopen_afterWritesToOtherBuckets_readsOnlyASample() {
        users.load(Users.numbered(MANY));
        reopen();
        db.bucket("other").put(KEY, OTHER);
        db.compact();
        reopen();

        Users.open(db, List.of(counted));

        assertThat(calls).hasValue(128);
        db.close();
        assertThat(LogKV.verify(store).notes()).isEmpty();
    }

    @Test
    void olderRelease_thatWrote_causesARebuild() throws IOException {
        reopenAsAnOlderRelease();
        putUnchecked(OTHER);
        reopen();
        db.bucket("another", KEYS, VALUES, ALL); // gives the store a new token
        reopen();

        assertThat(warningsOf(this::openUsers)).singleElement().asString().contains("'email'");
    }

    @Test
    void olderRelease_thatOnlyOpened_causesOneCheck() throws IOException {
        users.load(Users.numbered(MANY));
        reopenAsAnOlderRelease();
        assertThat(warningsOf(this::openUsers)).isEmpty();
        reopen();

        Users.open(db, List.of(counted));

        assertThat(calls).hasValue(128);
    }

    @Test
    void restoreCheckpointAndRepair_areCheckedOnce_andKeepTheirIndexes() {
        db.sync();
        Backup backups = Backup.in(root.resolve("backups"));
        backups.create(store);
        backups.restore(root.resolve("restored"));
        db.checkpoint(root.resolve("checkpoint"));
        db.close();
        LogKV.repair(store, root.resolve("repaired"));

        for (String copy : List.of("restored", "checkpoint", "repaired")) {
            store = root.resolve(copy);
            try (LogKV reader = LogKV.openReadOnly(store)) {
                assertThat(Users.open(reader, ALL).get(BY_EMAIL, "u1")).isEqualTo(user("u1"));
            }
            reopen();
            calls.set(0);
            Users.open(db, List.of(counted));
            assertThat(calls).as(copy).hasValue(3);
            assertThat(warningsOf(this::openUsers)).isEmpty();
        }
    }

    @Test
    void reader_followsTheWriter_andRefusesAnIndexThatWasBypassed() throws IOException {
        try (LogKV reader = LogKV.openReadOnly(store)) {
            var read = Users.open(reader, ALL);
            users.put(5, user("new"));
            reader.refresh();
            assertThat(read.get(BY_EMAIL, "new")).isNotNull();
            assertThatThrownBy(() -> read.delete(5)).isInstanceOf(LogKVException.ReadOnly.class);

            for (boolean isOlder : List.of(false, true)) {
                if (isOlder) {
                    reopenAsAnOlderRelease();
                } else {
                    reopen();
                }
                putUnchecked(VALUES.encode(user("by " + isOlder)));
                reader.refresh();
                assertThatIllegalStateException()
                        .isThrownBy(() -> read.get(BY_EMAIL, "by " + isOlder))
                        .withMessageContaining("does not match");

                openUsers();
                reader.refresh();
                assertThat(read.get(BY_EMAIL, "by " + isOlder)).isNotNull();
            }
        }
    }

    @Test
    void secondHandle_withFewerIndexes_maintainsAll() {
        var plain = Users.open(db, List.of());

        plain.put(1, user("new", "tag"));
        plain.query().from(2).delete();

        assertThatThrownBy(() -> plain.put(7, user("new"))).isInstanceOf(DuplicateKey.class);
        assertThat(users.query(BY_TAG).keys()).containsExactly(1);
        assertThat(users.verifyIndexes()).isEmpty();
    }

    @Test
    void laterRun_withFewerIndexes_dropsTheOthersAtItsFirstWrite() {
        reopen();
        assertThatIllegalStateException()
                .isThrownBy(() -> Users.open(db, List.of(BY_TAG)))
                .withMessageContainingAll(
                        "roll back", "rename", "db.dropIndex(\"users\", \"email\")");
        assertThat(db.dropIndex("users", "email")).isTrue();
        var fewer = Users.open(db, List.of(BY_TAG));
        assertThatIllegalStateException().isThrownBy(() -> db.dropIndex("users", "tag"));
        assertThat(db.dropIndex("users", "email")).isFalse();
        assertThat(db.bucket(".indexes").first()).isNotNull();

        List<String> warnings = warningsOf(() -> fewer.put(1, user("new")));

        assertThat(warnings).singleElement().asString().contains("[place]");
        reopen();
        assertThat(db.bucket(".indexes").first()).isNull();
        openUsers();
    }

    @Test
    void laterRun_thatRenamesAUniqueIndex_isRefusedBeforeItBuildsAnything() {
        reopen();
        long sequence = db.stats().sequence();
        var renamed = Index.of("address", KeyCodec.ofString(), User::email).unique();

        assertThatIllegalStateException().isThrownBy(() -> Users.open(db, List.of(renamed)));

        assertThat(db.stats().sequence()).isEqualTo(sequence);
        try (LogKV reader = LogKV.openReadOnly(store)) {
            assertThat(Users.open(reader, List.of(Users.BY_PLACE)).query(Users.BY_PLACE).count())
                    .isEqualTo(3);
        }
    }

    @Test
    void laterRun_withoutIndexes_readsAndDeletes_butCannotPut() {
        List<Consumer<TypedBucket<Integer, User>>> deletions =
                List.of(
                        plain -> plain.delete(0),
                        plain -> plain.compute(0, _ -> null),
                        plain -> plain.compareAndSet(0, user("u0"), null),
                        plain -> plain.query().takeFirst(),
                        plain -> plain.query().to(1).delete(),
                        plain -> plain.query().limit(1).deleteInSteps(),
                        plain -> db.write(batch -> plain.in(batch).delete(0)),
                        plain -> db.update(tx -> plain.in(tx).delete(0)));
        for (var deletion : deletions) {
            reopen();
            var plain = Users.open(db, List.of());
            long sequence = db.stats().sequence();
            assertThatIllegalStateException()
                    .isThrownBy(() -> plain.put(7, user("u1")))
                    .withMessageContaining("unique index 'email'");
            assertThat(db.stats().sequence()).isEqualTo(sequence);

            deletion.accept(plain);

            assertThat(plain.get(0)).isNull();
            assertThatIllegalStateException().isThrownBy(() -> plain.put(7, user("u1")));
            openUsers();
            assertThat(users.get(BY_EMAIL, "u0")).isNull();
            users.put(0, user("u0"));
        }
    }

    @Test
    void deletion_withoutIndexes_conflictsIfTheyAreDeclaredBeforeItCommits() {
        reopen();
        var plain = Users.open(db, List.of());
        try (Transaction tx = db.begin()) {
            plain.in(tx).delete(0);
            openUsers();

            assertThatThrownBy(tx::commit).isInstanceOf(LogKVException.Conflict.class);
        }
        assertThat(users.verifyIndexes()).isEmpty();
    }

    @Test
    void dropBucket_removesCodecsAndIndexes() {
        db.dropBucket("users");

        assertThat(db.bucket(".types").first()).isNull();
        assertThat(db.bucket(".indexes").first()).isNull();
        assertThatIllegalStateException().isThrownBy(() -> users.put(1, user("a")));
        assertThatIllegalStateException().isThrownBy(() -> users.get(BY_EMAIL, "u1"));
        assertThat(db.bucket("users", KeyCodec.ofString(), VALUES, ALL).query(BY_EMAIL).count())
                .isZero();
    }

    @Test
    void dropBucket_revokesItsIndexes_andIsThenAloneInItsBatch() {
        try (ChangeFeed feed = db.changes(FeedStart.now())) {
            db.dropBucket("users");
            db.sync();

            assertThat(requireNonNull(feed.next()).changes())
                    .as("the revoked rows of the indexes")
                    .hasSize(ALL.size())
                    .allMatch(change -> change instanceof Change.Put);
            assertThat(requireNonNull(feed.next()).changes())
                    .containsExactly(new Change.DropBucket("users"));
        }
    }

    @Test
    void rows_importedFromAnEarlierState_areNotTrusted() {
        List<Entry> rows = entriesOf(".types");
        reopen();
        putUnchecked(OTHER);

        rows.forEach(row -> db.bucket(".types").put(row.key(), row.value()));

        openUsers();
    }

    @Test
    void rows_importedWithTheIdsOfOtherIndexes_doNotDeleteTheirEntries() {
        List<Entry> rows = entriesOf(".types");
        reopen();
        for (Entry row : rows) {
            byte[] key = row.key().clone();
            key[0] = 'v';
            db.bucket(".types").put(key, row.value());
        }
        db.bucket("vsers");
        openUsers();

        var other = db.bucket("vsers", KEYS, VALUES, ALL);

        assertThat(other.verifyIndexes()).isEmpty();
        assertThat(users.verifyIndexes()).isEmpty();
    }

    private List<Entry> entriesOf(String bucket) {
        var entries = new ArrayList<Entry>();
        try (Cursor cursor = db.bucket(bucket).scan(Range.all())) {
            while (cursor.next()) {
                entries.add(new Entry(cursor.key(), cursor.value(), null));
            }
        }
        return entries;
    }

    @Test
    void newVersion_rebuilds_andTheOldHandleRefusesToQuery() {
        Index<User, String> next =
                Index.of("email", KeyCodec.ofString(), (User user) -> "x" + user.email())
                        .unique()
                        .version(2);

        var newer = Users.open(db, List.of(next));
        users.put(5, user("u5"));

        assertThat(newer.query(next).from("xu2").keys()).containsExactly(2, 5);
        assertThatIllegalStateException().isThrownBy(() -> users.get(BY_EMAIL, "u1"));
    }

    @Test
    void uniqueIndex_declaredWithoutUniqueness_isRefused() {
        reopen();

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        Users.open(
                                db, List.of(Index.of("email", KeyCodec.ofString(), User::email))))
                .withMessageContaining("dropIndex");
    }

    @Test
    void changedFunction_isRebuiltByTheOpen() {
        List<Function<User, String>> functions =
                List.of(user -> "x" + user.email(), user -> null, User::email);
        for (Function<User, String> function : functions) {
            reopen();
            var changed =
                    Users.open(
                            db, List.of(Index.of("email", KeyCodec.ofString(), function).unique()));

            assertThat(changed.verifyIndexes()).isEmpty();
        }
    }

    @Test
    void changedFunction_thatEscapesTheSample_isFoundByQueriesAndTheCheck() {
        users.load(Users.numbered(MANY));
        reopen();
        Index<User, String> changed =
                Index.of(
                                "email",
                                KeyCodec.ofString(),
                                (User user) -> "u500".equals(user.email()) ? "x" : user.email())
                        .unique();
        var wrong = Users.open(db, List.of(changed));

        assertThatIllegalStateException()
                .isThrownBy(() -> wrong.get(changed, "u500"))
                .withMessageContaining("raise its version");
        assertThat(wrong.verifyIndexes()).hasSize(1);
        wrong.rebuildIndexes(ProgressListener.NONE);
        assertThat(wrong.verifyIndexes()).isEmpty();
    }

    @Test
    void transaction_thatWroteBeforeAnIndexWasAdded_conflicts() {
        var plain = db.bucket("plain", KEYS, VALUES);
        try (Transaction tx = db.begin()) {
            plain.in(tx).put(1, user("ada"));
            db.bucket("plain", KEYS, VALUES, ALL);

            assertThatThrownBy(tx::commit).isInstanceOf(LogKVException.Conflict.class);
        }
    }

    @Test
    void build_interrupted_refusesQueriesAndResumes() {
        db.bucket("many", KEYS, VALUES).load(Users.numbered(MANY));
        var many = db.bucket("many", KEYS, VALUES, List.of(BY_EMAIL.deferred()));
        assertThatThrownBy(() -> many.buildIndexes((done, ignored) -> cancelIf(done > MANY / 2)))
                .isInstanceOf(CancellationException.class);
        many.put(0, user("behind"));
        many.put(MANY - 1, user("ahead"));
        assertThat(many.isBuilt(BY_EMAIL)).isFalse();
        assertThatIllegalStateException().isThrownBy(() -> many.query(BY_EMAIL).count());
        reopen();
        var resumed = db.bucket("many", KEYS, VALUES, List.of(counted.deferred()));
        var reports = new ArrayList<List<Long>>();

        resumed.buildIndexes((done, total) -> reports.add(List.of(done, total)));

        assertThat(calls.get()).isLessThan(MANY / 2);
        assertThat(reports.getFirst().getFirst()).isGreaterThan(MANY / 2);
        assertThat(reports.getLast()).containsExactly((long) MANY, (long) MANY);
        assertThat(resumed.verifyIndexes()).isEmpty();
    }

    @Test
    void build_whoseIndexIsReplacedBetweenTwoSteps_startsAgain() {
        db.bucket("many", KEYS, VALUES).load(Users.numbered(MANY));
        var many = db.bucket("many", KEYS, VALUES, List.of(BY_EMAIL.deferred()));
        var replaced = new ArrayList<TypedBucket<Integer, User>>();

        many.buildIndexes((done, ignored) -> {
            if (done > 0 && replaced.isEmpty()) {
                replaced.add(
                        CompletableFuture.supplyAsync(() ->
                                        db.bucket(
                                                "many",
                                                KEYS,
                                                VALUES,
                                                List.of(BY_EMAIL.version(2).deferred())))
                                .join());
            }
        });

        assertThat(replaced.getFirst().verifyIndexes()).isEmpty();
    }

    /**
     * A put reads the clock after it has chosen to write directly, and before it takes the write
     * lock.
     */
    @ParameterizedTest
    @EnumSource
    void directPut_overtakenByTheFirstIndex_isIndexed(Durability durability) {
        var isArmed = new AtomicBoolean();
        Thread writer = Thread.currentThread();
        InstantSource clock =
                () -> {
                    if (Thread.currentThread().equals(writer) && isArmed.getAndSet(false)) {
                        users = Users.open(db, ALL);
                    }
                    return Instant.now();
                };
        db.close();
        db = LogKV.inMemory(Users.small().expiryClock(clock).build());
        var plain = Users.open(db, List.of()).withDurability(durability);
        isArmed.set(true);

        plain.put(1, user("ada"), Expiry.after(Duration.ofDays(1)));

        assertThat(users.get(BY_EMAIL, "ada")).isEqualTo(user("ada"));
    }

    private static void cancelIf(boolean condition) {
        if (condition) {
            throw new CancellationException();
        }
    }

    @Test
    void build_thatMeetsADuplicateWrittenMeanwhile_failsUntilItIsResolved() {
        db.bucket("many", KEYS, VALUES).load(Users.numbered(MANY));
        var many = db.bucket("many", KEYS, VALUES, List.of(BY_EMAIL.deferred()));
        String last = "u" + (MANY - 1);
        ProgressListener writer =
                (done, ignored) -> {
                    if (done > 0) {
                        assertThatThrownBy(() -> many.put(-1, user("u0")))
                                .isInstanceOf(DuplicateKey.class);
                        many.put(-1, user(last)); // the build has not reached its owner
                    }
                };

        assertThatThrownBy(() -> many.buildIndexes(writer))
                .isInstanceOf(DuplicateKey.class)
                .hasMessageContaining(last);
        assertThat(many.isBuilt(BY_EMAIL)).isFalse();

        many.delete(MANY - 1); // must leave the entry of the other record
        many.buildIndexes(ProgressListener.NONE);
        assertThat(many.query(BY_EMAIL).equalTo(last).keys()).containsExactly(-1);
        assertThat(many.verifyIndexes()).isEmpty();
    }

    @Test
    void build_withDuplicatesInSeveralSteps_countsAllAndListsTwenty() {
        var plain = db.bucket("many", KEYS, VALUES);
        plain.load(Users.numbered(MANY));
        plain.put(3, user("u2"));
        for (int i = 10; i < 34; i++) {
            plain.put(MANY + i, user("u" + i));
        }
        var many = db.bucket("many", KEYS, VALUES, List.of(BY_EMAIL.deferred()));

        assertThatThrownBy(() -> many.buildIndexes(ProgressListener.NONE))
                .isInstanceOf(DuplicateKey.class)
                .hasMessageContainingAll("25 duplicates", "'2' and '3'", "'u28'", "logkv delete")
                .hasMessageNotContaining("'u29'");

        many.delete(2); // the records that own the entries, so that the others must get them
        for (int i = 10; i < 34; i++) {
            many.delete(i);
        }
        many.buildIndexes(ProgressListener.NONE);
        assertThat(many.query(BY_EMAIL).equalTo("u2").keys()).containsExactly(3);
        assertThat(many.verifyIndexes()).isEmpty();
    }

    @Test
    void open_thatFailsToBuild_leavesTheOtherHandlesAsTheyWere() {
        Index<User, String> byCity = Index.of("city", KeyCodec.ofString(), User::city).unique();

        assertThatThrownBy(() -> Users.open(db, List.of(byCity))).isInstanceOf(DuplicateKey.class);

        Users.numbered(9).forEach(each -> users.put(each.key(), each.value()));
        assertThat(users.verifyIndexes()).isEmpty();
    }

    @Test
    void record_thatTheFunctionRejects_canBeReplacedDuringTheBuild() {
        Index<User, Integer> byLength =
                Index.of("length", KeyCodec.ofInt(), (User user) -> user.email().length())
                        .deferred();
        users.put(1, user(null));
        var both = Users.open(db, List.of(byLength));
        assertThatThrownBy(() -> both.buildIndexes(ProgressListener.NONE))
                .hasMessageContaining("cannot index the record '1'")
                .hasCauseInstanceOf(NullPointerException.class);

        both.put(1, user("a"));
        both.buildIndexes(ProgressListener.NONE);

        assertThat(both.query(byLength).keys()).containsExactly(1, 0, 2);
    }

    @Test
    void load_replacesEntries_andReportsDuplicates() {
        users.load(Stream.of(new TypedEntry<>(1, user("new"))));
        assertThat(users.get(BY_EMAIL, "u1")).isNull();
        assertThat(users.get(BY_EMAIL, "new")).isNotNull();

        assertThatThrownBy(
                        () -> users.load(Users.numbered(3).peek(each -> cancelIf(each.key() == 2))))
                .isInstanceOf(CancellationException.class);
        assertThat(users.get(BY_EMAIL, "new")).isNotNull();

        assertThatThrownBy(() -> users.load(Stream.of(new TypedEntry<>(7, user("new")))))
                .isInstanceOf(DuplicateKey.class);
        assertThatThrownBy(() ->
                        users.load(
                                Stream.of(
                                        new TypedEntry<>(7, user("x")),
                                        new TypedEntry<>(8, user("x")))))
                .isInstanceOf(DuplicateKey.class);
        assertThat(users.get(7)).isNull();

        // Only the final records count: two swap their addresses, and one is replaced within the
        // load.
        users.load(
                Stream.of(
                        new TypedEntry<>(7, user("u0")),
                        new TypedEntry<>(0, user("new")),
                        new TypedEntry<>(1, user("u0")),
                        new TypedEntry<>(7, user("u7"))));
        assertThat(users.query(BY_EMAIL).keys()).containsExactly(0, 1, 2, 7);
        assertThat(users.verifyIndexes()).isEmpty();
    }

    @Test
    void buildsAndLoads_besideWritingThreads_missNothing() {
        var plain = db.bucket("busy", KEYS, VALUES);
        plain.load(Users.numbered(MANY));
        var isDone = new AtomicBoolean();
        try (var threads = Executors.newFixedThreadPool(2)) {
            var writers =
                    Stream.of(1, 2)
                            .map(seed ->
                                    CompletableFuture.runAsync(
                                            () -> write(plain, seed, isDone), threads))
                            .toList();
            try {
                for (int version = 1; version <= 3; version++) {
                    var busy =
                            db.bucket(
                                    "busy",
                                    KEYS,
                                    VALUES,
                                    List.of(BY_EMAIL.version(version), BY_TAG));
                    assertThat(busy.verifyIndexes()).isEmpty();
                    busy.load(Users.numbered(MANY / 2));
                    assertThat(busy.verifyIndexes()).isEmpty();
                }
            } finally {
                isDone.set(true);
            }
            writers.forEach(CompletableFuture::join);
        }
    }

    @Test
    void query_afterARebuildAndAnOwnWrite_conflictsInsteadOfMissingTheWrite() {
        var attempts = new AtomicInteger();
        List<Integer> found =
                db.transact(transaction -> {
                    if (attempts.incrementAndGet() == 1) {
                        CompletableFuture.runAsync(
                                        () -> users.rebuildIndexes(ProgressListener.NONE))
                                .join();
                    }
                    TypedBucket<Integer, User> own = users.in(transaction);
                    assertThat(own.query(BY_EMAIL).count()).isEqualTo(3);
                    own.put(7, user("new"));
                    List<Integer> keys = own.query(BY_EMAIL).stream().map(TypedEntry::key).toList();
                    assertThat(keys).containsExactly(7, 0, 1, 2);
                    return keys;
                });

        assertThat(attempts).hasValue(2);
        assertThat(found).contains(7);
    }

    private static void write(TypedBucket<Integer, User> bucket, int seed, AtomicBoolean isDone) {
        var random = new SplittableRandom(seed);
        while (!isDone.get()) {
            int key = random.nextInt(MANY);
            try {
                if (random.nextInt(4) == 0) {
                    bucket.delete(key);
                } else {
                    bucket.put(key, user(key + "/" + random.nextInt(3), "t" + random.nextInt(3)));
                }
            } catch (LogKVException.Conflict e) {
                // a starved write has changed nothing
            }
        }
    }
}
