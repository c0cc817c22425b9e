package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the reads that the body of {@code transact} makes without naming its transaction. */
class DirectReadsTest {

    private record Account(String owner, long balance) {}

    private static final KeyCodec<Integer> KEYS = KeyCodec.ofInt();
    private static final Codec<Account> VALUES =
            Codec.ofRecord(MethodHandles.lookup(), Account.class);
    private static final Index<Account, String> BY_OWNER =
            Index.of("owner", KeyCodec.ofString(), Account::owner).unique();
    private static final byte[] KEY = KEYS.encode(5);

    /** The ways to read the account with the key 5, which is the first. */
    enum Read {
        GET(test -> VALUES.decode(test.raw.get(KEY))),
        ENTRY(test -> VALUES.decode(test.raw.entry(KEY).value())),
        GET_ALL(test -> VALUES.decode(test.raw.getAll(List.of(KEY)).getFirst())),
        ZERO_COPY(test -> VALUES.decode(test.raw.read(KEY, v -> v.toArray(ValueLayout.JAVA_BYTE)))),
        SCAN(test -> VALUES.decode(test.raw.first().value())),
        REVERSE_SCAN(test -> VALUES.decode(test.raw.floor(KEY).value())),
        MAP(test -> test.map.get(5)),
        MAP_ITERATOR(test -> test.map.values().iterator().next()),
        TYPED_GET(test -> test.accounts.get(5)),
        TYPED_ENTRY(test -> test.accounts.entry(5).value()),
        QUERY(test -> test.accounts.query().values().findFirst().orElseThrow()),
        UNIQUE_GET(test -> test.accounts.get(BY_OWNER, "ada")),
        INDEX_QUERY(test -> test.accounts.query(BY_OWNER).values().findFirst().orElseThrow());

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final Function<DirectReadsTest, Account> of;

        Read(Function<DirectReadsTest, Account> of) {
            this.of = of;
        }
    }

    private final LogKV db = LogKV.inMemory();
    private final TypedBucket<Integer, Account> accounts =
            db.bucket("accounts", KEYS, VALUES, List.of(BY_OWNER));
    private final Bucket raw = db.bucket("accounts");
    private final ConcurrentNavigableMap<Integer, Account> map = raw.asMap(KEYS, VALUES);

    @BeforeEach
    void fill() {
        accounts.put(5, new Account("ada", 100));
        accounts.put(6, new Account("bob", 0));
    }

    @AfterEach
    void close() {
        db.close();
    }

    @ParameterizedTest
    @EnumSource
    void read_seesTheSnapshot_andAConflictRepeatsTheBody(Read read) {
        var seen = new ArrayList<Long>();

        db.update(tx -> {
            if (seen.isEmpty()) {
                concurrently(() -> accounts.put(5, new Account("ada", 150)));
            }
            seen.add(read.of.apply(this).balance());
            accounts.in(tx).put(6, new Account("bob", seen.getLast()));
        });

        assertThat(seen).containsExactly(100L, 150L);
        assertThat(accounts.get(6).balance()).isEqualTo(150);
    }

    @ParameterizedTest
    @EnumSource
    void read_ofTheTransactionsOwnWrite_throws(Read read) {
        List<Consumer<Transaction>> writes =
                List.of(
                        tx -> accounts.in(tx).put(5, new Account("ada", 0)),
                        tx -> accounts.in(tx).delete(5),
                        tx -> accounts.in(tx).query().delete());
        for (Consumer<Transaction> write : writes) {
            assertThatIllegalStateException()
                    .isThrownBy(() ->
                            db.update(tx -> {
                                write.accept(tx);
                                var _ = read.of.apply(this);
                            }))
                    .withMessageContaining("bucket.in(tx)");
        }
        assertThat(accounts.get(5).balance()).isEqualTo(100);
    }

    @ParameterizedTest
    @EnumSource
    void read_besideTheTransactionsOwnWrite_succeeds(Read read) {
        Account found =
                db.transact(tx -> {
                    accounts.in(tx).put(6, new Account("bob", 1));
                    return read.of.apply(this);
                });

        assertThat(found.balance()).isEqualTo(100);
    }

    @Test
    void scan_thatReachesAnOwnInsert_throws() {
        db.update(tx -> {
            accounts.in(tx).put(7, new Account("eve", 0));
            try (Cursor cursor = raw.scan(Range.all())) {
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.next()).isTrue();
                assertThatIllegalStateException().isThrownBy(cursor::next);
            }
            assertThatIllegalStateException().isThrownBy(() -> accounts.query(BY_OWNER).count());
        });
    }

    @Test
    void scan_conflictsWithAnInsertIntoItsRange() {
        var counts = new ArrayList<Long>();

        db.update(tx -> {
            counts.add(accounts.query().count());
            if (counts.size() == 1) {
                concurrently(() -> accounts.put(7, new Account("eve", 0)));
            }
            tx.put(KEY, KEY);
        });

        assertThat(counts).containsExactly(2L, 3L);
    }

    @Test
    void loop_thatWritesEachRecordItHasRead_succeeds() {
        db.update(tx ->
                map.forEach((key, old) ->
                        accounts.in(tx).put(key, new Account(old.owner(), old.balance() + 1))));
        db.update(tx ->
                accounts.query(BY_OWNER)
                        .keys()
                        .forEach(key ->
                                accounts.in(tx)
                                        .compute(
                                                key,
                                                old ->
                                                        new Account(
                                                                old.owner(), old.balance() + 1))));

        assertThat(map.values()).extracting(Account::balance).containsExactly(102L, 2L);
    }

    @Test
    void bucket_thatTheBodyOpens_isRead() {
        Long rate = db.transact(_ -> db.bucket("rates", KEYS, Codec.ofLong()).get(1));

        assertThat(rate).isNull();
    }

    @Test
    void snapshotOrOtherTransaction_readsOutsideOnPurpose() {
        db.update(tx -> {
            accounts.in(tx).delete(5);
            try (Snapshot snapshot = db.snapshot();
                    Transaction other = db.begin()) {
                assertThat(accounts.in(snapshot).get(5)).isNotNull();
                assertThat(accounts.in(other).get(5)).isNotNull();
            }
            tx.close();
            assertThat(accounts.get(5)).isNotNull();
        });
    }

    @Test
    void read_ofAnotherStoreOrThreadOrByCompute_doesNotJoin() {
        try (LogKV other = LogKV.inMemory()) {
            other.put(KEY, KEY);
            db.update(tx -> {
                tx.put(KEY, KEY);
                assertThat(other.get(KEY)).isEqualTo(KEY);
                concurrently(() -> assertThat(db.get(KEY)).isNull());
            });
        }
        assertThat(db.compute(KEY, _ -> db.get(KEY))).isEqualTo(KEY);
    }

    private static void concurrently(Runnable write) {
        CompletableFuture.runAsync(write, Thread::startVirtualThread).join();
    }
}
