package dev.logkv.tests.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.base.task.Scheduler;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.QueuedWrite;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.FileOperation;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.lang.foreign.Arena;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests updates and transactions that build on synced writes which are not durable yet. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PendingGroupTest {

    private static final byte[] KEY = {1};
    private static final int THREADS = 8;

    private static final Options OPTIONS =
            Options.builder()
                    .durability(Durability.SYNC)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void close() {
        quiet.close();
        fs.assertNothingLeaked();
    }

    private SimulatedStore open() {
        return SimulatedStore.open(fs, OPTIONS, 1, new VirtualClock());
    }

    private static byte[] longer(byte @Nullable [] value) {
        return new byte[value == null ? 1 : value.length + 1];
    }

    private void failNextFsync() {
        fs.faults().failOnce(Set.of(FileOperation.FSYNC), ".*", 1, Faults.Kind.IO_ERROR);
    }

    @Test
    void updatesAndTakes_inOneGroup_shareAnFsyncAndAreInvisibleBeforeIt() {
        SimulatedStore store = open();
        try (LogKV db = store.db()) {
            db.write(batch ->
                    IntStream.range(2, 100).forEach(i -> batch.put(new byte[] {(byte) i}, KEY)));
            long syncs = db.stats().syncs();
            List<Byte> taken = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                StoreAccess.submitTake(
                        db,
                        entry -> {
                            taken.add(entry.key()[0]);
                            assertThat(db.first(Range.all()))
                                    .extracting(Entry::key)
                                    .isEqualTo(new byte[] {2});
                        });
            }
            for (int i = 0; i < 60; i++) {
                StoreAccess.submitUpdate(db, KEY, PendingGroupTest::longer);
            }

            store.scheduler().runUntilIdle();

            assertThat(taken).hasSize(60).doesNotHaveDuplicates().isSorted();
            assertThat(db.get(new byte[] {61})).isNull();
            assertThat(db.get(KEY)).hasSize(60);
            assertThat(db.stats().syncs()).isEqualTo(syncs + 1);
        }
    }

    @Test
    void fsync_fails_noResultThatRestsOnTheGroupIsReturned() {
        SimulatedStore store = open();
        try (LogKV db = store.db()) {
            db.put(KEY, new byte[1]);
            List<QueuedWrite> writes =
                    List.of(
                            StoreAccess.submitUpdate(db, KEY, PendingGroupTest::longer),
                            StoreAccess.submitUpdate(db, KEY, unchanged -> unchanged),
                            StoreAccess.submitUpdate(
                                    db,
                                    KEY,
                                    seen -> {
                                        throw new ArithmeticException(Arrays.toString(seen));
                                    }),
                            StoreAccess.submitTake(db, ignored -> {}));
            failNextFsync();

            store.scheduler().runUntilIdle();

            assertThat(writes)
                    .allMatch(write ->
                            write.acknowledged().exceptionNow() instanceof LogKVException.Io);
            assertThat(db.get(KEY)).hasSize(1);
        }
    }

    @Test
    void group_diskIsFullAfterItsStartWasRead_keepsTheStartOnly() {
        SimulatedStore store = open();
        try (LogKV db = store.db()) {
            db.put(KEY, new byte[1]);
            QueuedWrite first = StoreAccess.submitUpdate(db, KEY, PendingGroupTest::longer);
            QueuedWrite second = StoreAccess.submitUpdate(db, KEY, PendingGroupTest::longer);
            fs.faults().failOnce(Set.of(FileOperation.WRITE), ".*", 2, Faults.Kind.NO_SPACE);

            store.scheduler().runUntilIdle();

            assertThat(first.acknowledged()).isCompleted();
            assertThat(second.acknowledged().exceptionNow())
                    .isInstanceOf(LogKVException.OutOfSpace.class);
            assertThat(db.compute(KEY, PendingGroupTest::longer)).hasSize(3);
        }
    }

    @Test
    void transactions_contendForOneKey_shareFsyncs() throws Exception {
        try (LogKV db = openPatient()) {
            long syncs = db.stats().syncs();

            List<Integer> lengths = contend(db, ignored -> {});

            assertThat(lengths)
                    .containsExactlyInAnyOrder(
                            IntStream.rangeClosed(1, THREADS).boxed().toArray(Integer[]::new));
            assertThat(db.stats().syncs() - syncs).isLessThanOrEqualTo(2);
        }
    }

    /** The last transaction only reads, so nothing but the group's fsync holds its result back. */
    @Test
    void transactions_fsyncFailsAfterTheyHaveReadTheGroup_returnNothing() throws Exception {
        try (LogKV db = openPatient()) {
            List<Integer> lengths =
                    contend(
                            db,
                            transaction -> {
                                if (Objects.requireNonNull(transaction.get(KEY)).length
                                        == THREADS) {
                                    failNextFsync();
                                    transaction.close();
                                }
                            });

            assertThat(db.stats().readOnlyReason()).isPresent();
            assertThat(lengths).isEmpty();
            assertThat(db.get(KEY)).isNull();
        }
    }

    /**
     * Lengthens the value in several transactions, whose first attempts are queued for one group.
     *
     * @return the lengths that {@code transact} has returned
     */
    private static List<Integer> contend(LogKV db, Consumer<Transaction> last)
            throws InterruptedException {
        CompletableFuture<Boolean> release = holdSyncTask(db);
        List<Integer> lengths = new CopyOnWriteArrayList<>();
        Transaction.Body<Integer, RuntimeException> body =
                transaction -> {
                    byte[] value = longer(transaction.get(KEY));
                    last.accept(transaction.put(KEY, value));
                    return value.length;
                };
        List<Thread> threads = new ArrayList<>();
        while (threads.size() < THREADS) {
            Thread thread =
                    Thread.ofPlatform()
                            .uncaughtExceptionHandler((ignored, unused) -> {})
                            .start(() -> lengths.add(db.transact(body)));
            threads.add(thread);
            while (thread.getState() != Thread.State.TIMED_WAITING) {
                Thread.yield();
            }
        }
        release.complete(true);
        for (Thread thread : threads) {
            thread.join();
        }
        return lengths;
    }

    private static CompletableFuture<Boolean> holdSyncTask(LogKV db) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        StoreAccess.submitUpdate(
                db,
                KEY,
                unchanged -> {
                    held.complete(true);
                    release.join();
                    return unchanged;
                });
        held.join();
        return release;
    }

    /** Opens a store on real threads, for which no time passes. */
    private LogKV openPatient() {
        Scheduler real = new ThreadScheduler("logkv-patient-");
        InvocationHandler timeless =
                (ignored, method, arguments) -> {
                    if (method.getName().equals("millis")) {
                        return 0L;
                    }
                    if (method.getName().equals("await")
                            && arguments[arguments.length - 1] instanceof Long) {
                        return real.await((CompletableFuture<?>) arguments[0], Long.MAX_VALUE);
                    }
                    try {
                        return method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                };
        Scheduler scheduler =
                (Scheduler)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Scheduler.class},
                                timeless);
        return StoreOpener.open(
                new Environment(
                        fs,
                        scheduler,
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate),
                SimulatedStore.PATH,
                OPTIONS);
    }
}
