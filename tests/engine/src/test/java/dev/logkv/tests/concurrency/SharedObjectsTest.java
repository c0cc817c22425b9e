package dev.logkv.tests.concurrency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.KeyCodec;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests batches, bulk loads, transactions, cursors and iterators that several threads share.
 * Concurrent use must either work correctly or fail with an exception.
 */
@Tag("slow")
class SharedObjectsTest {

    private static final int THREADS = 4;
    private static final int ENTRIES = 8_000;
    private static final KeyCodec<Integer> INTS = KeyCodec.ofInt();

    /** The calls that pass an object to a callback, which puts keys with themselves as values. */
    enum Writer {
        BATCH,
        LOAD,
        TRANSACTION;

        void fill(LogKV db, Consumer<Consumer<byte[]>> callback) {
            switch (this) {
                case BATCH -> db.write(batch -> callback.accept(key -> batch.put(db, key, key)));
                case LOAD -> db.load(load -> callback.accept(key -> load.put(key, key)));
                case TRANSACTION ->
                        db.transact(t -> {
                            callback.accept(key -> t.put(key, key));
                            return t;
                        });
            }
        }
    }

    @TempDir private Path temp;
    private LogKV db;

    @BeforeEach
    void open() {
        db = LogKV.open(temp);
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static CompletableFuture<Void> start(Runnable work) {
        return CompletableFuture.runAsync(work, Thread.ofPlatform()::start);
    }

    /** Runs an action once for each number below a count. */
    private static void inParallel(int count, IntConsumer action) {
        AtomicInteger next = new AtomicInteger();
        Runnable work =
                () ->
                        IntStream.generate(next::getAndIncrement)
                                .takeWhile(i -> i < count)
                                .forEach(action);
        CompletableFuture.allOf(
                        Stream.generate(() -> start(work))
                                .limit(THREADS)
                                .toArray(CompletableFuture[]::new))
                .join();
    }

    private void store(int count) {
        Writer.BATCH.fill(db, put -> IntStream.range(0, count).mapToObj(INTS::encode).forEach(put));
    }

    private void assertStoredAfterReopening(int count) {
        close();
        open();
        var map = db.asMap(INTS, INTS);
        List<Integer> expected = IntStream.range(0, count).boxed().toList();
        assertThat(map.keySet().stream().toList()).isEqualTo(expected);
        assertThat(map.values().stream().toList()).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void fill_inParallel_storesEverything(Writer writer) {
        writer.fill(db, put -> inParallel(ENTRIES, i -> put.accept(INTS.encode(i))));
        assertStoredAfterReopening(ENTRIES);
    }

    /** A worker of the common pool may run its queued tasks while it waits inside a put. */
    @Test
    void load_filledByTasksOfTheCommonPool_storesEverything() {
        byte[] value = new byte[64 << 10];
        long count = db.load(load -> inCommonPool(200, i -> load.put(INTS.encode(-i), value)));
        assertThat(count).isEqualTo(200);
    }

    @Test
    void put_byTasksOfTheCommonPool_storesEverything() {
        byte[] value = new byte[64 << 10];
        inCommonPool(40, i -> db.put(INTS.encode(i), value));
        close();
        open();
        assertThat(db.asMap(INTS, Codec.ofBytes()).size()).isEqualTo(40);
    }

    private static void inCommonPool(int count, IntConsumer action) {
        CompletableFuture.supplyAsync(() ->
                        IntStream.range(0, count)
                                .mapToObj(i -> CompletableFuture.runAsync(() -> action.accept(i)))
                                .toArray(CompletableFuture[]::new))
                .thenCompose(CompletableFuture::allOf)
                .join();
    }

    @ParameterizedTest
    @EnumSource
    void fill_threadOutlivesTheCallback_storesExactlyThePutsThatReturned(Writer writer) {
        AtomicInteger returned = new AtomicInteger();
        CompletableFuture<Consumer<byte[]>> handed = new CompletableFuture<>();
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        var straggler =
                start(() -> {
                    for (int i = 0; i <= ENTRIES; i++) {
                        if (i == ENTRIES) {
                            committed.join();
                        }
                        handed.join().accept(INTS.encode(i));
                        returned.incrementAndGet();
                        running.complete(true);
                    }
                });
        writer.fill(
                db,
                put -> {
                    handed.complete(put);
                    running.join();
                });
        committed.complete(true);
        assertThatThrownBy(straggler::join).hasCauseInstanceOf(IllegalStateException.class);
        assertStoredAfterReopening(returned.get());
    }

    @ParameterizedTest
    @EnumSource
    void put_afterTheCallbackHasThrown_isRefused(Writer writer) {
        List<Consumer<byte[]>> leaked = new ArrayList<>();
        Consumer<Consumer<byte[]>> failing =
                put -> {
                    leaked.add(put);
                    throw new ArithmeticException();
                };
        assertThatThrownBy(() -> writer.fill(db, failing)).isInstanceOf(ArithmeticException.class);
        assertThatIllegalStateException()
                .isThrownBy(() -> leaked.getFirst().accept(INTS.encode(0)));
    }

    @ParameterizedTest
    @EnumSource
    void fill_refusedPutIsCaught_storesTheOthers(Writer writer) {
        writer.fill(
                db,
                put -> {
                    put.accept(INTS.encode(0));
                    assertThatIllegalArgumentException()
                            .isThrownBy(() -> put.accept(new byte[LogKV.KEY_BYTES_MAX + 1]));
                    put.accept(INTS.encode(1));
                });
        assertStoredAfterReopening(2);
    }

    @ParameterizedTest
    @EnumSource
    void fill_threadsShareOneKeyArray_storesOrderedReadableKeys(Writer writer) {
        ByteBuffer key = ByteBuffer.allocate(Integer.BYTES);
        writer.fill(db, put -> inParallel(ENTRIES / 4, i -> put.accept(key.putInt(0, i).array())));
        close();
        open();
        var map = db.asMap(INTS, INTS);
        assertThat(map.keySet().stream().toList())
                .isNotEmpty()
                .isSorted()
                .allMatch(map::containsKey);
    }

    @Test
    void transaction_mapSharedByThreads_losesNoUpdate() {
        db.transact(t -> {
            var map = t.asMap(db, INTS, INTS);
            inParallel(2_000, i -> map.merge(i / 4, 1, Integer::sum));
            return t;
        });
        assertThat(db.asMap(INTS, INTS).values()).hasSize(500).containsOnly(4);
    }

    @Test
    void transaction_committedByManyThreads_isWrittenOnce() {
        long before = db.stats().sequence();
        List<Optional<Throwable>> outcomes = new CopyOnWriteArrayList<>();
        try (Transaction t = db.begin().put(INTS.encode(0), INTS.encode(0))) {
            inParallel(
                    THREADS,
                    ignored ->
                            outcomes.add(
                                    Optional.ofNullable(
                                            catchThrowable(() -> t.commit(Durability.SYNC)))));
        }
        assertThat(outcomes).containsOnlyOnce(Optional.empty());
        assertThat(db.stats().sequence()).isEqualTo(before + 1);
    }

    @Test
    void objects_handedOverOrSynchronizedExternally_work() {
        store(100);
        Iterator<Integer> keys = db.asMap(INTS, INTS).keySet().iterator();
        try (Transaction t = db.begin();
                Cursor plain = db.scan(Range.all());
                Cursor own = t.scan(Range.all())) {
            inParallel(
                    100,
                    ignored -> {
                        synchronized (t) {
                            start(() -> assertThat(plain.next() && own.next()).isTrue()).join();
                            assertThat(plain.key())
                                    .isEqualTo(own.key())
                                    .isEqualTo(INTS.encode(keys.next()));
                        }
                    });
            byte[] last = own.key();
            t.read(db, last, ignored -> start(() -> t.delete(last)).join());
            start(t::commit).join();
        }
        assertStoredAfterReopening(99);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cursor_movedByManyThreads_visitsEachEntryOnceOrStaysFailed(boolean isInTransaction) {
        store(ENTRIES);
        try (Transaction t = db.begin();
                Cursor cursor = isInTransaction ? t.scan(Range.all()) : db.scan(Range.all())) {
            Throwable thrown =
                    catchThrowable(() ->
                            inParallel(
                                    ENTRIES,
                                    ignored -> {
                                        assertThat(cursor.next()).isTrue();
                                        assertThat(INTS.decode(cursor.value()))
                                                .isBetween(0, ENTRIES);
                                    }));
            if (thrown == null) { // the threads happened to take turns
                assertThat(cursor.next()).isFalse();
                return;
            }
            assertThat(thrown).hasMessageContaining("two threads at once");
            assertThatThrownBy(cursor::next).hasMessageContaining("two threads at once");
            if (isInTransaction) {
                assertThatThrownBy(t::commit).hasMessageContaining("two threads at once");
            }
        }
    }

    @Test
    void cursorAndSnapshot_closedDuringReads_areReleased() {
        store(ENTRIES);
        try (Snapshot snapshot = db.snapshot();
                Cursor cursor = snapshot.scan(Range.all())) {
            var closer = start(() -> inParallel(THREADS, ignored -> closeBoth(snapshot, cursor)));
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; cursor.next(); i++) {
                                    assertThat(snapshot.get(cursor.key()))
                                            .isEqualTo(INTS.encode(i));
                                }
                                closer.join();
                                cursor.next();
                            })
                    .hasMessageContaining("is closed");
            closer.join();
        }
        assertThat(db.stats().cursors()).isZero();
        assertThat(db.stats().snapshots()).isZero();
    }

    private static void closeBoth(Snapshot snapshot, Cursor cursor) {
        snapshot.close();
        cursor.close();
    }

    @Test
    void iterator_overlapIsCaught_removesNothing() {
        store(2);
        List<Iterator<Integer>> shared = new ArrayList<>();
        Codec<Integer> overlapping =
                Codec.of(
                        INTS::encode,
                        value -> {
                            assertThatThrownBy(start(shared.getFirst()::remove)::join)
                                    .hasMessageContaining("two threads at once");
                            return INTS.decode(value);
                        });
        shared.add(db.asMap(INTS, overlapping).values().iterator());
        assertThat(shared.getFirst().next()).isZero();
        assertThatIllegalStateException().isThrownBy(shared.getFirst()::remove);
        assertStoredAfterReopening(2);
    }
}
