package dev.logkv.tests.transaction;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Transaction;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import java.lang.foreign.Arena;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the priority of starved transactions, with real threads and a clock that tests advance. */
final class SlowTransactionTest {

    private static final byte[] KEY = bytes("key");
    private static final byte[] RESULT = bytes("result");

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger runs = new AtomicInteger();
    private final List<Writer> writers = new CopyOnWriteArrayList<>();
    private LogKV db;

    @BeforeEach
    void open() {
        Options options = Options.builder().segmentBytes(64 << 10).freeSpaceFloor(0).build();
        Environment real = Environment.real(SimulatedFileSystem.inMemory(), "slow", options);
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    if (method.getName().equals("millis")) {
                        return now.get();
                    } else if (method.getName().equals("pause")) {
                        return null;
                    } else if (Thread.currentThread() instanceof Writer writer
                            && awaitsGrant()
                            && arguments.length == 2) {
                        writer.checks.release();
                        return real.scheduler().await((CompletableFuture<?>) arguments[0], 1);
                    }
                    return method.invoke(real.scheduler(), arguments);
                };
        var scheduler =
                (Scheduler)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Scheduler.class},
                                handler);
        db =
                StoreOpener.open(
                        new Environment(
                                real.fileSystem(),
                                scheduler,
                                real.clock(),
                                real.random(),
                                Arena::allocate),
                        SimulatedStore.PATH,
                        options);
    }

    @AfterEach
    void close() throws InterruptedException {
        db.close();
        for (Writer writer : writers) {
            writer.join();
        }
    }

    @ParameterizedTest
    @CsvSource({"150, BUFFERED", "150, SYNC", "20000, BUFFERED", "20000, SYNC"})
    void transact_slowAgainstPuts_commits(long millis, Durability durability) {
        db.transact(
                transaction -> {
                    transaction.get(KEY);
                    contend(() -> db.put(KEY, KEY, durability), millis);
                    return transaction.put(RESULT, KEY);
                },
                durability);

        assertThat(db.get(RESULT)).isEqualTo(KEY);
        assertThat(runs).hasValue(millis == 150 ? 9 : 3);
    }

    @Test
    void compute_becomesSlowerInItsGrant_commitsInTheNext() {
        db.compute(
                KEY,
                old -> {
                    contend(() -> db.put(KEY, KEY), StoreAccess.hasPriority(db) ? 5_000 : 0);
                    return RESULT;
                });

        assertThat(runs).hasValue(10);
    }

    @Test
    void transact_readsAnotherContendedKeyInEachAttempt_commits() {
        db.update(transaction -> {
            byte[] key = bytes("key " + runs);
            transaction.get(key);
            contend(() -> db.put(key, key), 150);
            transaction.put(RESULT, KEY);
        });

        assertThat(db.get(RESULT)).isEqualTo(KEY);
    }

    @Test
    void poll_decodesSlowly_succeedsInItsGrant() {
        var plain = db.asMap(KeyCodec.ofLong(), Codec.ofLong());
        plain.put(0L, 0L);
        Codec<Long> slow =
                Codec.of(
                        Codec.ofLong()::encode,
                        value -> {
                            long next = runs.get() + 1;
                            contend(() -> plain.put(next, next), 500);
                            return Codec.ofLong().decode(value);
                        });

        assertThat(db.asMap(KeyCodec.ofLong(), slow).pollLastEntry().getKey()).isEqualTo(2);
    }

    @Test
    void transact_waitsForAConflictingWriter_failsAfterThreeGrants() {
        assertThatThrownBy(() ->
                        db.update(transaction -> {
                            transaction.get(KEY);
                            Writer writer = contend(() -> db.put(KEY, KEY), 0);
                            while (writer.isHeldBack()) {
                                now.addAndGet(100);
                            }
                            transaction.put(RESULT, KEY);
                        }))
                .isInstanceOf(LogKVException.Conflict.class);

        assertThat(runs).hasValue(8 + 3);
        assertThat(db.get(RESULT)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "1000, 4100", "3600000, 60000"})
    void put_functionHangs_proceedsAtTheTimeout(long attemptMillis, long timeoutMillis) {
        withPriority(
                KEY,
                attemptMillis,
                transaction -> {
                    Writer writer =
                            contend(
                                    () -> db.write(batch -> batch.put(RESULT, KEY).delete(KEY)),
                                    timeoutMillis - 1);
                    assertThat(writer.isHeldBack()).isTrue();
                    now.incrementAndGet();
                    assertThat(writer.isHeldBack()).isFalse();
                });
    }

    @Test
    void close_duringAGrant_releasesTheWriters() {
        withPriority(
                KEY,
                0,
                transaction -> {
                    Writer writer = contend(() -> db.put(KEY, KEY), 0);
                    contend(db::close, 0).result.join();
                    assertThat(writer.isHeldBack()).isFalse();
                    assertThatThrownBy(writer.result::join).hasMessageContaining("closed");
                });
    }

    @Test
    void transact_starvedOnAnotherKey_doesNotWaitForTheGrant() {
        withPriority(
                KEY,
                0,
                transaction -> {
                    Writer other = contend(() -> withPriority(RESULT, 0, ignored -> {}), 0);
                    assertThat(other.result).isCompleted();
                });
    }

    @Test
    void transact_starvedOnAKeyThatTheOwnerWrites_waitsInLine() {
        byte[] read = bytes("read");
        var hasBegun = new CompletableFuture<Boolean>();
        withPriority(
                KEY,
                0,
                transaction -> {
                    contend(
                            () ->
                                    withPriority(
                                            read,
                                            0,
                                            other -> other.get(KEY),
                                            ignored -> hasBegun.complete(true)),
                            0);
                    assertThat(hasBegun).isNotDone();
                });

        assertThat(hasBegun.join()).isTrue();
    }

    /** An insert that waited would hold the lock of the ids, which the grant's owner needs. */
    @Test
    void insert_duringTheGrantOfAnotherInsert_doesNotWait() {
        var orders = db.bucket("orders", KeyCodec.ofLong(), Codec.ofString());
        withPriority(
                KEY,
                0,
                transaction -> orders.in(transaction).insert("slow"),
                transaction ->
                        assertThat(contend(() -> orders.insert("quick"), 0).result).isCompleted());
    }

    /**
     * An open that waited would hold the bucket's metadata lock, which the grant's owner may need.
     */
    @Test
    void newIndex_duringTheGrantOfATypedWrite_doesNotWait() {
        var orders = db.bucket("orders", KeyCodec.ofLong(), Codec.ofString());
        Index<String, String> index = Index.of("text", KeyCodec.ofString(), text -> text);
        Runnable open =
                () -> db.bucket("orders", KeyCodec.ofLong(), Codec.ofString(), List.of(index));
        withPriority(
                KEY,
                0,
                transaction -> orders.in(transaction).put(1L, "slow"),
                transaction -> assertThat(contend(open, 0).result).isCompleted());
    }

    private void withPriority(byte[] key, long millis, Consumer<Transaction> inGrant) {
        withPriority(key, millis, transaction -> {}, inGrant);
    }

    /** Starves a transaction on a key, runs an action in its grant, and rolls it back. */
    private void withPriority(
            byte[] key, long millis, Consumer<Transaction> always, Consumer<Transaction> inGrant) {
        db.update(transaction -> {
            transaction.get(key);
            transaction.put(key, key);
            always.accept(transaction);
            if (StoreAccess.hasPriority(db)) {
                inGrant.accept(transaction);
                transaction.close();
            } else {
                contend(() -> db.put(key, key), millis);
            }
        });
    }

    /** Starts a write, advances the clock, and returns when the write is done or held back. */
    private Writer contend(Runnable write, long millis) {
        assertThat(runs.incrementAndGet()).isLessThan(50);
        Writer writer = new Writer(write);
        writers.add(writer);
        writer.start();
        writer.isHeldBack();
        now.addAndGet(millis);
        writer.isHeldBack();
        return writer;
    }

    private static boolean awaitsGrant() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith("$Grant")));
    }

    private static final class Writer extends Thread {
        private final CompletableFuture<Boolean> result = new CompletableFuture<>();

        /** Gets a permit whenever this writer finds that it must wait, and two at its end. */
        private final Semaphore checks = new Semaphore(0);

        Writer(Runnable write) {
            super(write);
        }

        @Override
        public void run() {
            try {
                super.run();
                result.complete(true);
            } catch (RuntimeException | AssertionError e) {
                result.completeExceptionally(e);
            }
            checks.release(2);
        }

        /** Waits until this writer has ended, or still waits after it has seen the present time. */
        boolean isHeldBack() {
            checks.drainPermits();
            if (!result.isDone()) {
                checks.acquireUninterruptibly(2);
            }
            return !result.isDone();
        }
    }
}
