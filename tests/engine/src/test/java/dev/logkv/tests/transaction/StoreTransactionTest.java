package dev.logkv.tests.transaction;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.SlowFileSystem;
import dev.logkv.tests.support.TreeStore;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the transaction API case by case: snapshot reads, reading own writes, conflict detection,
 * expiry, retries in {@code transact}, and use after the transaction ends.
 */
@Tag("slow")
@Tag("portable")
class StoreTransactionTest {

    @TempDir private Path temp;

    private final VirtualClock clock = new VirtualClock();
    private LogKV db;

    @BeforeEach
    void open() {
        db = TreeStore.open(temp, new ConcurrentLinkedQueue<>(), clock);
        for (String key : List.of("a", "c", "e", "g")) {
            db.put(bytes(key), bytes(key.toUpperCase(Locale.ROOT)));
        }
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static @Nullable String text(byte @Nullable [] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    private static String entries(Cursor cursor) {
        StringBuilder text = new StringBuilder();
        try (cursor) {
            while (cursor.next()) {
                text.append(text(cursor.key())).append(text(cursor.value())).append(' ');
            }
        }
        return text.toString().trim();
    }

    @Test
    void reads_ownWritesLieOverTheStateOfTheBeginning() {
        Bucket other = db.bucket("other");
        other.put(bytes("a"), bytes("1"));
        try (Transaction transaction = db.begin()) {
            db.put(bytes("a"), bytes("later"));
            db.put(bytes("b"), bytes("later"));
            assertThat(text(transaction.get(bytes("a")))).isEqualTo("A");
            assertThat(transaction.get(bytes("b"))).isNull();

            transaction
                    .put(bytes("c"), bytes("own"))
                    .put(bytes("d"), bytes("own"))
                    .delete(bytes("e"))
                    .put(other, bytes("b"), bytes("2"));
            assertThat(transaction.count()).isEqualTo(4);
            assertThat(entries(transaction.scan(Range.all()))).isEqualTo("aA cown down gG");
            assertThat(entries(transaction.scan(Range.all().reversed())))
                    .isEqualTo("gG down cown aA");
            assertThat(entries(transaction.scan(Range.from(bytes("b")).limit(2))))
                    .isEqualTo("cown down");
            assertThat(entries(transaction.scan(other, Range.all()))).isEqualTo("a1 b2");
            List<byte @Nullable []> values =
                    transaction.getAll(db, List.of(bytes("c"), bytes("e"), bytes("g")));
            assertThat(values.stream().map(StoreTransactionTest::text))
                    .containsExactly("own", null, "G");
            assertThat(transaction.<Long>read(db, bytes("d"), value -> value.byteSize()))
                    .isEqualTo(3);

            transaction.deleteRange(Range.of(bytes("c"), bytes("f"))).put(bytes("e"), bytes("new"));
            assertThat(transaction.get(bytes("d"))).isNull();
            assertThat(entries(transaction.scan(Range.all()))).isEqualTo("aA enew gG");
            assertThat(entries(transaction.scan(Range.all().reversed()))).isEqualTo("gG enew aA");
        }
        assertThat(entries(db.scan(Range.all())))
                .as("nothing was committed")
                .isEqualTo("alater blater cC eE gG");
    }

    @Test
    void scan_showsWhatWasWrittenBeforeItWasOpened() {
        try (Transaction transaction = db.begin()) {
            transaction.put(bytes("b"), bytes("1")).put(bytes("c"), bytes("1"));
            Cursor before = transaction.scan(Range.all());
            transaction
                    .put(bytes("b"), bytes("2"))
                    .delete(bytes("c"))
                    .put(bytes("f"), bytes("2"))
                    .deleteRange(Range.from(bytes("g")));
            Cursor between = transaction.scan(Range.all());
            transaction.put(bytes("b"), bytes("3")).put(bytes("g"), bytes("3"));
            assertThat(entries(before)).isEqualTo("aA b1 c1 eE gG");
            assertThat(entries(between)).isEqualTo("aA b2 eE f2");
            assertThat(entries(transaction.scan(Range.all()))).isEqualTo("aA b3 eE f2 g3");
        }
    }

    @ParameterizedTest
    @EnumSource
    void commit_readSetChanged_isRefused(Durability durability) {
        assertConflict(durability, transaction -> transaction.get(bytes("a")), "a");
        assertConflict(durability, transaction -> transaction.get(bytes("b")), "b");
        assertConflict(durability, transaction -> entries(transaction.scan(Range.all())), "zz");
        assertConflict(durability, transaction -> move(transaction, Range.all(), 1), "Z");
        assertConflict(
                durability, transaction -> move(transaction, Range.all().reversed(), 1), "h");
        assertNoConflict(durability, transaction -> transaction.get(bytes("a")), "c");
        assertNoConflict(durability, transaction -> move(transaction, Range.all(), 0), "a");
        assertNoConflict(durability, transaction -> move(transaction, Range.all(), 1), "d");
        assertNoConflict(
                durability, transaction -> move(transaction, Range.all().reversed(), 1), "a");
        assertNoConflict(durability, transaction -> transaction.delete(bytes("a")), "a");
    }

    private static void move(Transaction transaction, Range range, int steps) {
        Cursor cursor = transaction.scan(range); // the commit closes it
        for (int i = 0; i < steps; i++) {
            assertThat(cursor.next()).isTrue();
        }
    }

    private void assertConflict(Durability durability, Reads reads, String changed) {
        for (boolean flushed : new boolean[] {false, true}) {
            assertThatExceptionOfType(LogKVException.Conflict.class)
                    .isThrownBy(() -> commitAfter(durability, reads, changed, flushed));
            assertThat(db.get(bytes("mark"))).isNull();
        }
    }

    private void assertNoConflict(Durability durability, Reads reads, String changed) {
        for (boolean flushed : new boolean[] {false, true}) {
            commitAfter(durability, reads, changed, flushed);
            assertThat(db.get(bytes("mark"))).isNotNull();
            db.delete(bytes("mark"));
        }
    }

    private void commitAfter(Durability durability, Reads reads, String changed, boolean flushed) {
        List.of("h", "Z", "zz").forEach(key -> db.delete(bytes(key)));
        try (Transaction transaction = db.begin()) {
            reads.read(transaction);
            transaction.put(bytes("mark"), bytes("1"));
            db.put(bytes(changed), bytes("changed"));
            if (flushed) {
                db.compact();
            }
            transaction.commit(durability);
        }
    }

    private interface Reads {
        void read(Transaction transaction);
    }

    @Test
    void commit_rangeWasDeletedOrBucketDropped_isRefused() {
        Bucket bucket = db.bucket("bucket");
        for (boolean flushed : new boolean[] {false, true}) {
            Transaction deleted = db.begin();
            deleted.get(bytes("d"));
            deleted.put(bytes("x"), bytes("1"));
            Transaction untouched = db.begin();
            untouched.get(bytes("e"));
            untouched.put(bytes("y"), bytes("1"));
            db.deleteRange(Range.of(bytes("c"), bytes("e")));
            if (flushed) {
                db.compact();
            }
            assertThatExceptionOfType(LogKVException.Conflict.class).isThrownBy(deleted::commit);
            untouched.commit();
            assertThat(db.get(bytes("x"))).isNull();
            assertThat(db.get(bytes("y"))).isNotNull();
        }
        Transaction dropped = db.begin();
        dropped.get(bucket, bytes("d"));
        dropped.put(bytes("x"), bytes("1"));
        Transaction writing = db.begin();
        writing.put(bucket, bytes("x"), bytes("1"));
        db.dropBucket("bucket");
        assertThatExceptionOfType(LogKVException.Conflict.class).isThrownBy(dropped::commit);
        assertThatThrownBy(writing::commit)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("bucket 'bucket' was dropped");
    }

    @Test
    void commit_valueHasExpired_isAConflictForWritersOnly() {
        db.put(bytes("t"), bytes("1"), Duration.ofSeconds(1));
        Transaction reading = db.begin();
        assertThat(text(reading.get(bytes("t")))).isEqualTo("1");
        Transaction scanning = db.begin();
        assertThat(entries(scanning.scan(Range.from(bytes("t"))))).isEqualTo("t1");
        scanning.put(bytes("x"), bytes("1"));
        Transaction other = db.begin();
        other.get(bytes("a"));
        Transaction passing = db.begin();
        passing.get(bytes("t"));
        passing.commit();
        clock.advance(1_000);
        assertThat(text(reading.get(bytes("t")))).isEqualTo("1");
        reading.commit();
        assertThatExceptionOfType(LogKVException.Conflict.class).isThrownBy(scanning::commit);
        other.commit();
        assertThat(db.get(bytes("x"))).isNull();
    }

    /** The old value has expired, and the new one was written after the transaction began. */
    @Test
    void get_valueWasRenewedSince_isNotAbsent() {
        db.put(bytes("t"), bytes("old"), Duration.ofSeconds(1));
        Transaction reading = db.begin();
        db.put(bytes("t"), bytes("new"), Duration.ofHours(1));
        clock.advance(1_500);
        db.compact();
        assertThat(text(reading.get(bytes("t")))).isEqualTo("old");
        reading.close();
        assertThat(text(db.transact(transaction -> transaction.get(bytes("t"))))).isEqualTo("new");
    }

    @Test
    void next_afterAConflict_isNoEnd() {
        db.put(bytes("t"), bytes("1"), Duration.ofSeconds(1));
        db.put(bytes("u"), bytes("1"));
        try (Transaction transaction = db.begin();
                Cursor cursor = transaction.scan(Range.from(bytes("t")))) {
            transaction.delete(bytes("a"));
            clock.advance(1_000);
            for (int i = 0; i < 2; i++) {
                assertThatExceptionOfType(LogKVException.Conflict.class).isThrownBy(cursor::next);
            }
        }
    }

    /** An exception that the body throws because of a stale view must not reach the caller. */
    @Test
    void transact_valueExpiresInTheBody_runsAgainWhateverTheBodyThrows() {
        db.put(bytes("t"), bytes("1"), Duration.ofSeconds(1));
        AtomicInteger runs = new AtomicInteger();
        String seen =
                db.transact(transaction -> {
                    runs.incrementAndGet();
                    String first = text(transaction.get(bytes("t")));
                    transaction.delete(bytes("c"));
                    clock.advance(1_000);
                    try {
                        transaction.get(bytes("a"));
                    } catch (LogKVException.Conflict e) {
                        throw new IllegalStateException("the body's own words", e);
                    }
                    return first;
                });
        assertThat(seen).isNull();
        assertThat(runs).hasValue(2);
    }

    @Test
    void put_valueExpires_countsFromThePut() {
        try (Transaction transaction = db.begin()) {
            clock.advance(5_000);
            transaction.put(bytes("t"), bytes("1"), Duration.ofSeconds(2));
            transaction.commit();
        }
        clock.advance(1_999);
        assertThat(db.get(bytes("t"))).isNotNull();
        clock.advance(1);
        assertThat(db.get(bytes("t"))).isNull();
    }

    @Test
    void transact_conflicts_runsAgainAndReturnsWhatTheLastRunDid() {
        AtomicInteger runs = new AtomicInteger();
        String result =
                db.transact(transaction -> {
                    String read = text(transaction.get(bytes("a")));
                    if (runs.incrementAndGet() < 4) {
                        inAnotherThread(() -> db.put(bytes("a"), bytes("run " + runs.get())));
                    }
                    transaction.put(bytes("b"), bytes("after " + read));
                    return read;
                });
        assertThat(result).isEqualTo("run 3");
        assertThat(text(db.get(bytes("b")))).isEqualTo("after run 3");
        assertThat(runs).hasValue(4);
    }

    @ParameterizedTest
    @EnumSource
    void transact_othersAreAlwaysFaster_theyWaitForItAfterAWhile(Durability durability) {
        AtomicInteger runs = new AtomicInteger();
        List<Thread> writers = new ArrayList<>();
        db.transact(
                transaction -> {
                    transaction.get(bytes("a"));
                    int run = runs.incrementAndGet();
                    Thread writer =
                            Thread.startVirtualThread(
                                    () -> db.put(bytes("a"), bytes("run " + run), durability));
                    writers.add(writer);
                    if (run <= 8) {
                        join(writer);
                    }
                    transaction.put(bytes("b"), bytes("done"));
                    return null;
                },
                durability);
        assertThat(runs.get()).isGreaterThan(8);
        writers.forEach(StoreTransactionTest::join);
        assertThat(text(db.get(bytes("b")))).isEqualTo("done");
    }

    /**
     * When the transaction gets priority, some conflicting writes are already queued for a sync.
     */
    @Test
    void transact_eachSyncTakesLong_isNotRefusedForThat() {
        List<SimulatedScheduler> scheduler = new ArrayList<>();
        SlowFileSystem device =
                new SlowFileSystem(
                        name -> name.contains(".log"),
                        () -> scheduler.forEach(time -> time.pause(60_000_000)));
        SimulatedStore slow =
                SimulatedStore.open(
                        device.over(SimulatedFileSystem.inMemory()),
                        SimulatedStore.PATH,
                        Options.defaults(),
                        TreeStore.SHAPE,
                        1,
                        new VirtualClock(),
                        Arena::allocate);
        scheduler.add(slow.scheduler());
        AtomicInteger runs = new AtomicInteger();
        slow.db()
                .transact(
                        transaction -> {
                            if (runs.incrementAndGet() <= 10) {
                                StoreAccess.submit(
                                        slow.db(), batch -> batch.put(bytes("a"), bytes("other")));
                            }
                            transaction.get(bytes("a"));
                            return transaction.put(bytes("b"), bytes("done"));
                        },
                        Durability.SYNC);
        assertThat(runs).hasValue(11);
        assertThat(text(slow.db().get(bytes("b")))).isEqualTo("done");
        slow.db().close();
    }

    private static void inAnotherThread(Runnable action) {
        join(Thread.startVirtualThread(action));
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void transact_bodyThrows_nothingIsWrittenAndTheCallerGetsIt() {
        IOException reason = new IOException("no");
        assertThatThrownBy(() ->
                        db.transact(transaction -> {
                            transaction.put(bytes("b"), bytes("1"));
                            throw reason;
                        }))
                .isSameAs(reason);
        assertThat(db.get(bytes("b"))).isNull();
        db.put(bytes("b"), bytes("this thread may write again"));
    }

    @Test
    void transact_bodyClosesIt_nothingIsWritten() {
        boolean done =
                db.transact(transaction -> {
                    transaction.put(bytes("b"), bytes("1"));
                    transaction.close();
                    return false;
                });
        assertThat(done).isFalse();
        assertThat(db.get(bytes("b"))).isNull();
    }

    @Test
    void transact_writesByAnotherWay_areRefused() {
        db.transact(transaction -> {
            List<Runnable> writes =
                    Arrays.asList(
                            () -> db.put(bytes("b"), bytes("1")),
                            () -> db.bucket("new").delete(bytes("b")),
                            () -> db.add(bytes("b"), 1),
                            () -> db.deleteRange(Range.all()),
                            () -> db.write(batch -> batch.delete(bytes("b"))),
                            () -> db.dropBucket("new"),
                            () -> db.transact(inner -> 1),
                            () -> db.takeFirst(Range.all()),
                            () -> db.compute(bytes("b"), old -> old),
                            () -> commit(db.begin()),
                            transaction::commit);
            for (Runnable write : writes) {
                assertThatThrownBy(write::run)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("transact");
            }
            return transaction.put(bytes("own"), bytes("1"));
        });
        assertThat(db.get(bytes("b"))).isNull();
        assertThat(db.get(bytes("own"))).isNotNull();
    }

    private static void commit(Transaction transaction) {
        try (transaction) {
            transaction.put(bytes("b"), bytes("1")).commit();
        }
    }

    @Test
    void ended_nothingWorksAnyMore() {
        Transaction transaction = db.begin();
        Cursor cursor = transaction.scan(Range.all());
        transaction.put(bytes("b"), bytes("1"));
        transaction.commit();
        assertThat(db.get(bytes("b"))).isNotNull();
        for (Runnable call :
                List.<Runnable>of(
                        () -> transaction.get(bytes("a")),
                        () -> transaction.put(bytes("a"), bytes("1")),
                        () -> transaction.scan(Range.all()),
                        transaction::commit)) {
            assertThatThrownBy(call::run)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("the transaction has ended");
        }
        assertThatThrownBy(cursor::next)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("the cursor is closed");
        transaction.close();
        cursor.close();
    }

    @Test
    void close_storeWasClosedBefore_works() {
        try (Transaction transaction = db.begin();
                Cursor cursor = transaction.scan(Range.all())) {
            assertThat(cursor.next()).isTrue();
            db.close();
            assertThatThrownBy(() -> transaction.get(bytes("a")))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("closed");
        }
    }
}
