package dev.logkv.tests.corruption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.Expiry;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.build.Effort;
import dev.logkv.testkit.Compressed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bits that flip after a first read. */
@Tag("slow")
final class VerifiedReadsTest {

    private static final int KEYS = 120;
    private static final int FLIPS = Effort.of(100, 2_000);
    private static final byte[] KEY = key(1);
    private static final byte[] COUNTER = {0, 0, 0, 0, 0x55, 0x66, 0x77, 0x44};

    private final SplittableRandom random = new SplittableRandom(1);
    private final NavigableMap<Integer, byte[]> model = new TreeMap<>();
    private int refused;

    @ParameterizedTest
    @EnumSource(Compression.class)
    void reads_bitFlippedAfterFirstRead_areRightOrThrow(Compression compression)
            throws IOException {
        try (FlippableStore store =
                new FlippableStore(Options.builder().compression(compression))) {
            LogKV db = store.db();
            write(db, KEYS);
            db.compact();
            write(db, KEYS / 2);
            db.flush();
            write(db, KEYS / 4);
            readAll(db);
            assertThat(refused).isZero();

            for (Map.Entry<String, byte[]> file : store.files().entrySet()) {
                int used = usedBytes(file.getValue());
                for (int i = 0; i < FLIPS; i++) {
                    // The end of a table has its locator, index and range tombstones.
                    int offset =
                            used - 1 - random.nextInt(i % 2 == 0 ? used : Math.min(used, 2_500));
                    int bit = 1 << random.nextInt(Byte.SIZE);
                    store.flip(file.getKey(), offset, bit);
                    readAll(db);
                    store.flip(file.getKey(), offset, bit);
                }
            }
            assertThat(refused).isGreaterThan(FLIPS);
        }
    }

    /** Repeated scans would find their blocks in the cache, so each flip follows a new open. */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "LZ4"})
    void scans_bitFlippedInAnUncachedTable_areRightOrThrow(Compression compression)
            throws IOException {
        try (FlippableStore store =
                new FlippableStore(Options.builder().compression(compression))) {
            write(store.db(), KEYS);
            store.db().compact();
            List<Map.Entry<String, byte[]>> tables =
                    store.files().entrySet().stream()
                            .filter(file -> file.getKey().endsWith(".table"))
                            .toList();

            for (int i = 0; i < FLIPS; i++) {
                store.reopen();
                LogKV db = store.db();
                assertThat(entries(db.scan(Range.all()))).isEqualTo(entries(model));
                Map.Entry<String, byte[]> table = tables.get(random.nextInt(tables.size()));
                int size = table.getValue().length;
                int offset = size - 1 - random.nextInt(i % 2 == 0 ? size : Math.min(size, 600));
                int bit = 1 << random.nextInt(Byte.SIZE);
                int from = random.nextInt(KEYS);
                Range range = Range.from(key(from));

                store.flip(table.getKey(), offset, bit);
                expect(entries(model.tailMap(from)), () -> entries(db.scan(range)));
                expect(
                        entries(model.tailMap(from, true).descendingMap()),
                        () -> entries(db.scan(range.reversed())));
                store.flip(table.getKey(), offset, bit);
            }
            assertThat(refused).isGreaterThan(FLIPS / 5);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void cursor_bitFlippedWhileItIsOpen_keepsItsVerifiedCopy(boolean flushed) throws IOException {
        try (FlippableStore store = new FlippableStore(Options.builder())) {
            putCounter(store, flushed);
            try (Cursor cursor = store.db().scan(Range.all())) {
                cursor.next();
                store.flipIn(COUNTER);

                assertThat(cursor.value()).isEqualTo(COUNTER);
            }
        }
    }

    /** A reverse scan meets a key's old versions first. A new store has no block in the cache. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7, 13, 20, 26, 33, 38, 39})
    void reverseScan_newestVersionFlipped_neverReturnsAnOlderOne(int flipped) throws IOException {
        try (FlippableStore store = new FlippableStore(Compressed.never())) {
            LogKV db = store.db();
            List<Snapshot> snapshots = new ArrayList<>();
            for (int version = 0; version < 3; version++) {
                snapshots.add(db.snapshot());
                for (int i = 0; i < 40; i++) {
                    db.put(key(i), versioned(i, version));
                }
            }
            db.flush(); // the sampling after a compaction would cache so small a table
            assertThat(entries(db.scan(Range.all()))).hasSize(80);

            store.flipIn(versioned(flipped, 2));

            try (Cursor cursor = db.scan(Range.all().reversed())) {
                assertThatThrownBy(
                                () -> {
                                    for (int next = 39; cursor.next(); next--) {
                                        assertThat(cursor.value()).isEqualTo(versioned(next, 2));
                                    }
                                })
                        .isInstanceOf(LogKVException.Corruption.class);
            }
            snapshots.forEach(Snapshot::close);
        }
    }

    private static byte[] versioned(int number, int version) {
        return ByteBuffer.allocate(16).put(COUNTER).putInt(number).putInt(version << 1).array();
    }

    /** The larger batch has more operations than one read takes fingerprints of. */
    @ParameterizedTest
    @ValueSource(ints = {300, 530_000})
    void get_bitFlippedInALongBatch_failsOnlyForItsOperation(int count) throws IOException {
        Options.Builder options = Options.builder().segmentBytes(16 << 20);
        try (FlippableStore store = new FlippableStore(options)) {
            LogKV db = store.db();
            db.write(batch -> {
                for (int i = 0; i < count; i++) {
                    batch.put(
                            ByteBuffer.allocate(4).putInt(i).array(),
                            i == count - 2 ? COUNTER : new byte[0]);
                }
            });
            byte[] flipped = ByteBuffer.allocate(4).putInt(count - 2).array();
            assertThat(db.get(new byte[4])).isEmpty();
            assertThat(db.get(flipped)).isEqualTo(COUNTER);

            store.flipIn(COUNTER);

            assertThat(db.get(new byte[4])).isEmpty();
            assertThat(db.get(ByteBuffer.allocate(4).putInt(count - 1).array())).isEmpty();
            assertThatThrownBy(() -> db.get(flipped)).isInstanceOf(LogKVException.Corruption.class);
        }
    }

    /** The order is kept, so it must never be built from a corrupt key. */
    @Test
    void scan_keyFlippedBeforeTheMemtableIsSorted_throws() throws IOException {
        try (FlippableStore store = new FlippableStore(Options.builder())) {
            IntStream.range(0, 100).forEach(i -> store.db().put(key(i), KEY));
            store.db().put(COUNTER, KEY);
            store.flipIn(COUNTER);

            assertThatThrownBy(() -> store.db().first())
                    .isInstanceOf(LogKVException.Corruption.class);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readModifyWrite_bitFlippedAfterFirstRead_throws(boolean flushed) throws IOException {
        try (FlippableStore store =
                new FlippableStore(Options.builder().compression(Compression.NONE))) {
            LogKV db = store.db();
            putCounter(store, flushed);
            assertThat(db.add(key(2), 0)).isZero();
            assertThat(db.get(KEY)).isEqualTo(COUNTER);
            store.flipIn(COUNTER);
            Expiry later = Expiry.after(Duration.ofDays(1));

            List<Runnable> updates =
                    List.of(
                            () -> db.add(KEY, 1),
                            () -> db.compute(KEY, value -> value, later),
                            () -> db.compareAndSet(KEY, COUNTER, COUNTER, later),
                            () -> db.putIfAbsent(KEY, KEY),
                            () -> db.takeFirst(Range.all()),
                            () -> inTransaction(db, transaction -> transaction.get(db, KEY)),
                            () ->
                                    inTransaction(
                                            db,
                                            transaction ->
                                                    entries(transaction.scan(db, Range.all()))));
            for (Runnable update : updates) {
                assertThatThrownBy(update::run).isInstanceOf(LogKVException.Corruption.class);
            }
        }
    }

    @Test
    void flush_bitFlippedInAYoungSegment_neverStoresIt() throws IOException {
        try (FlippableStore store = new FlippableStore(Options.builder())) {
            putCounter(store, false);
            store.flipIn(COUNTER);
            assertThatThrownBy(store.db()::flush).isInstanceOf(LogKVException.class);
        }
    }

    @Test
    void compact_bitFlippedAfterFirstRead_neverStoresIt() throws IOException {
        for (int round = 0; round < 40; round++) {
            try (FlippableStore store = new FlippableStore(Options.builder())) {
                LogKV db = store.db();
                model.clear();
                write(db, KEYS / 2);
                db.compact();
                readAll(db);
                List<Map.Entry<String, byte[]>> files =
                        store.files().entrySet().stream()
                                .filter(file -> !file.getKey().endsWith(".log"))
                                .toList();
                Map.Entry<String, byte[]> file = files.get(random.nextInt(files.size()));
                write(db, KEYS / 2);
                int size = file.getValue().length;
                store.flip(
                        file.getKey(),
                        size - 1 - random.nextInt(round % 2 == 0 ? size : Math.min(size, 500)),
                        1 << random.nextInt(Byte.SIZE));

                try {
                    db.compact();
                } catch (LogKVException ignored) {
                    // the catalog or a lost range is in the way
                }

                inTransaction(
                        db,
                        transaction ->
                                IntStream.range(0, KEYS)
                                        .forEach(i ->
                                                expect(
                                                        model.get(i),
                                                        () -> transaction.get(db, key(i)))));
            }
        }
    }

    private static void putCounter(FlippableStore store, boolean flushed) {
        store.db().put(KEY, COUNTER);
        if (flushed) {
            store.db().flush();
        }
    }

    private static void inTransaction(LogKV db, Consumer<Transaction> body) {
        try (Transaction transaction = db.begin()) {
            body.accept(transaction);
        }
    }

    /** Writes values of all sizes, alone and in batches, and deletions of both kinds. */
    private void write(LogKV db, int count) {
        int first = random.nextInt(KEYS - 3);
        db.deleteRange(Range.of(key(first), key(first + 3)));
        model.subMap(first, first + 3).clear();
        db.write(batch -> IntStream.range(0, count).forEach(ignored -> put(batch::put)));
        for (int i = 0; i < count / 2; i++) {
            put(db::put);
        }
        int deleted = random.nextInt(KEYS);
        db.delete(key(deleted));
        model.remove(deleted);
    }

    private void put(BiConsumer<byte[], byte[]> target) {
        int number = random.nextInt(KEYS);
        int kind = random.nextInt(40);
        int length = kind == 0 ? 9_000 : kind < 5 ? 1_100 : random.nextInt(60);
        byte[] value = Compressed.mixedValue(random.nextLong(), length);
        target.accept(key(number), value);
        model.put(number, value);
    }

    private void readAll(LogKV db) {
        for (int i = 0; i < KEYS; i++) {
            byte[] key = key(i);
            expect(model.get(i), () -> db.get(key));
        }
        int from = random.nextInt(KEYS);
        int to = from + random.nextInt(KEYS / 2);
        Range range = Range.of(key(from), key(to));
        Map<Integer, byte[]> inRange = model.subMap(from, to);
        List<byte[]> keys = inRange.keySet().stream().map(VerifiedReadsTest::key).toList();
        expect(inRange.values().toArray(), () -> db.getAll(keys).toArray());
        expect(entries(model), () -> entries(db.scan(Range.all())));
        try (Snapshot snapshot = db.snapshot()) {
            expect(model.get(from), () -> snapshot.get(key(from)));
            expect(
                    entries(model.subMap(from, true, to, false).descendingMap()),
                    () -> entries(snapshot.scan(range.reversed())));
        }
        inTransaction(
                db,
                transaction ->
                        expect(entries(inRange), () -> entries(transaction.scan(db, range))));
    }

    private void expect(@Nullable Object expected, Supplier<@Nullable Object> read) {
        try {
            Object actual = read.get();
            if (!Objects.deepEquals(actual, expected)) {
                assertThat(actual).isEqualTo(expected);
            }
        } catch (LogKVException.Corruption ignored) {
            refused++;
        }
    }

    private static Object[] entries(Map<Integer, byte[]> map) {
        List<byte[]> all = new ArrayList<>();
        map.forEach((number, value) -> all.addAll(List.of(key(number), value)));
        return all.toArray();
    }

    private static Object[] entries(Cursor cursor) {
        try (cursor) {
            List<byte[]> all = new ArrayList<>();
            while (cursor.next()) {
                all.addAll(List.of(cursor.key(), cursor.value()));
            }
            return all.toArray();
        }
    }

    private static int usedBytes(byte[] file) {
        int used = file.length;
        while (used > 1 && file[used - 1] == 0) {
            used--;
        }
        return used;
    }

    /** Neighbors share their first eight bytes, so a search of the index reads separators too. */
    private static byte[] key(int number) {
        return ByteBuffer.allocate(12).putLong(number / 50).putInt(number).array();
    }
}
