package dev.logkv.tests.space;

import static dev.logkv.Durability.BUFFERED;
import static dev.logkv.Durability.SYNC;
import static dev.logkv.testkit.fs.FileOperation.ALLOCATE;
import static dev.logkv.testkit.fs.FileOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.log.retention.Holds;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.tree.compaction.TreeShape;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.StoreFiles;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.crash.Change;
import dev.logkv.testkit.fs.CrashOptions;
import dev.logkv.testkit.fs.Faults;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.QuietLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests disk space use on the simulated file system: reclaiming obsolete files, space amplification
 * of the value log, and flushes, compactions and recovery on a full disk.
 */
@Tag("slow")
class StoreSpaceTest {

    private static final long SEED = 17;
    private static final int KEYS = 60;
    private static final TreeShape SHAPE = new TreeShape(4 << 10, 2, 2, 512);

    private static final Options OPTIONS =
            Compressed.never()
                    .segmentBytes(Options.SEGMENT_BYTES_MIN)
                    .syncInterval(Duration.ZERO)
                    .freeSpaceFloor(0)
                    .build();

    private final SimulatedFileSystem fs = SimulatedFileSystem.inMemory();
    private final VirtualClock clock = new VirtualClock();
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final TreeMap<String, String> expected = new TreeMap<>();
    private final QuietLog quiet = new QuietLog();

    @AfterEach
    void logAgain() {
        quiet.close();
    }

    private SimulatedStore open() {
        return SimulatedStore.open(fs, OPTIONS, SHAPE, SEED, clock);
    }

    @Test
    void close_afterManyFlushesMergesAndCursors_leavesOnlyWhatIsNeeded() {
        for (int opened = 0; opened < 4; opened++) {
            SimulatedStore store = open();
            for (int round = 0; round < 12; round++) {
                Snapshot snapshot = store.db().snapshot();
                Cursor cursor = store.db().scan(Range.all());
                cursor.next();
                put(store.db(), 20);
                if (round % 3 == 0) {
                    store.db().flush();
                }
                if (round % 4 == 1) {
                    store.db().compact();
                }
                cursor.close();
                snapshot.close();
            }
            checkAll(store.db());
            store.db().close();
            fs.assertNothingLeaked();
            StoreFiles.assertAllNeeded(fs);
        }
    }

    /** A deleted file uses space while it is mapped, so this also detects leaked mappings. */
    @Test
    void compact_withoutReaders_givesTheSpaceBackWhileTheStoreIsOpen() {
        fs.limit(1 << 20);
        SimulatedStore store = open();
        put(store.db(), 50);
        store.db().compact();
        store.scheduler().advance(5_000);
        long before = fs.freeBytes();
        Snapshot snapshot = store.db().snapshot();
        Cursor cursor = store.db().scan(Range.all());
        put(store.db(), 500);
        store.db().compact();
        store.scheduler().advance(5_000);
        long held = fs.freeBytes();
        assertThat(held).isLessThan(before - (8 << 10));

        cursor.close();
        snapshot.close();
        store.db().compact();
        store.scheduler().advance(5_000);
        assertThat(fs.freeBytes()).isGreaterThan(held);
        // Allows for the new keys and a preallocated segment.
        assertThat(fs.freeBytes()).isGreaterThan(before - (40 << 10));
        assertThat(store.db().stats().tree().releasableBytes()).isZero();

        store.db().deleteRange(Range.all());
        expected.clear();
        store.db().compact();
        store.scheduler().advance(5_000);
        assertThat(store.db().stats().tree().bytes()).isZero();
        checkAll(store.db());
        store.db().close();
        fs.assertNothingLeaked();
        StoreFiles.assertAllNeeded(fs);
    }

    /**
     * If the manifest edit fails, the output of a flush or compaction is garbage and must not pile
     * up.
     */
    @ParameterizedTest
    @ValueSource(strings = {".*.manifest.tmp", ".*.manifest.*"})
    void deviceFull_forTheManifestAlone_noAttemptLeavesMore(String names) throws IOException {
        SimulatedStore store = open();
        put(store.db(), 50);
        fs.faults().failFrom(EnumSet.of(WRITE, ALLOCATE), names, 1, Faults.Kind.NO_SPACE);
        List<Integer> tables = new ArrayList<>();
        for (int attempt = 0; attempt < 20; attempt++) {
            tryTo(() -> put(store.db(), 30));
            tryTo(store.db()::compact);
            store.scheduler().advance(2_000);
            tables.add(tables());
        }
        assertThat(tables.getLast()).as("%s", tables).isLessThanOrEqualTo(tables.get(2));
        fs.faults().clear();
        store.scheduler().advance(2_000);
        store.db().compact();
        checkAll(store.db());
        store.db().close();
        fs.assertNothingLeaked();
        StoreFiles.assertAllNeeded(fs);
    }

    private int tables() throws IOException {
        try (Directory directory = fs.openDirectory(SimulatedStore.PATH)) {
            return (int) directory.list().stream().filter(name -> name.endsWith(".table")).count();
        }
    }

    /** Sweeps the disk size in small steps, from barely enough to plenty. */
    @Test
    @Tag("long")
    void deviceFull_anywhereInAFlushOrMerge_readsGoOnAndWritesResume() {
        int refused = 0;
        for (long room = 88 << 10; room < 168 << 10; room += 1_000 + random.nextInt(800)) {
            try (SimulatedFileSystem small = SimulatedFileSystem.inMemory()) {
                refused += fill(small, room) ? 1 : 0;
            }
        }
        assertThat(refused).isGreaterThan(20);
    }

    /** Runs a workload on a disk of the given size, and returns whether it ran out of space. */
    private boolean fill(SimulatedFileSystem small, long room) {
        expected.clear();
        small.limit(room);
        SimulatedStore store;
        try {
            store = SimulatedStore.open(small, OPTIONS, SHAPE, SEED, clock);
        } catch (LogKVException.OutOfSpace | LogKVException.Io e) {
            small.assertNothingLeaked();
            return true;
        }
        boolean refused = false;
        for (int round = 0; round < 30; round++) {
            refused |= !tryTo(() -> put(store.db(), 8));
            if (round % 3 == 0) {
                refused |= !tryTo(store.db()::flush);
            }
            if (round % 7 == 0) {
                refused |= !tryTo(store.db()::compact);
            }
            checkAll(store.db());
        }
        assertThat(store.db().stats().readOnlyReason()).as("room of %d", room).isEmpty();
        small.limit(room * 4);
        store.scheduler().advance(5_000);
        put(store.db(), 20);
        store.db().compact();
        checkAll(store.db());
        store.db().close();
        small.assertNothingLeaked();
        StoreFiles.assertAllNeeded(small);
        return refused;
    }

    private static boolean tryTo(Runnable call) {
        try {
            call.run();
            return true;
        } catch (LogKVException.OutOfSpace e) {
            return false;
        }
    }

    /**
     * Like {@link #flush_storeHasFilledTheDevice_makesRoom}, but with enough space above the floor
     * to always reclaim overwritten data.
     */
    @Test
    void put_storeHasFilledTheDeviceWithOldVersions_goesOn() {
        long floor = 512 << 10;
        Options options =
                Compressed.never().syncInterval(Duration.ZERO).freeSpaceFloor(floor).build();
        fs.limit(4 * floor);
        SimulatedStore store = SimulatedStore.open(fs, options, SEED, clock);
        fs.limit(4 * floor - fs.freeBytes() + 3 * floor / 2); // leaves little space
        for (int i = 0; i < 10_000; i++) {
            put(store.db(), 1);
        }
        checkAll(store.db());
        assertNoFault(store.db(), 0);
        store.db().close();
        fs.assertNothingLeaked();
    }

    /**
     * There is too little space for a compaction, but a range deletion reclaims space without one.
     */
    @Test
    void deleteRange_othersHaveTakenWhatMergesNeed_makesRoom() {
        long device = 1 << 20;
        fs.limit(device);
        LogKV db = open().db();
        int count = 0;
        try {
            for (; ; count++) {
                db.put(key(count), new byte[400]);
            }
        } catch (LogKVException.OutOfSpace full) {
            assertThat(count).isGreaterThan(500);
            assertThat(db.stats().refusedWrites()).isEqualTo(1);
        }
        long full = device - fs.freeBytes();
        fs.limit(full + (288 << 10));
        db.deleteRange(Range.all());
        db.compact();
        for (int i = 0; i < count / 2; i++) {
            db.put(key(i), new byte[400]);
        }
        db.close();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /**
     * Most of the log is obsolete. The flush that reclaims it needs space, which the floor
     * reserves.
     */
    @Test
    void flush_storeHasFilledTheDevice_makesRoom() {
        long segmentBytes = 256 << 10;
        Options options =
                Compressed.never()
                        .segmentBytes(segmentBytes)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(2 * segmentBytes)
                        .build();
        fs.limit(8 * segmentBytes);
        SimulatedStore store = SimulatedStore.open(fs, options, TreeShape.of(1 << 20), SEED, clock);
        LogKV db = store.db();
        fs.limit(8 * segmentBytes - fs.freeBytes() + 2 * segmentBytes); // leaves little space
        int puts = 0;
        while (tryTo(() -> put(db, 1)) && puts < 10_000) {
            puts++;
        }
        assertThat(puts).isBetween(50, 9_999);
        db.flush();
        checkAll(db);
        assertNoFault(db, 0);
        assertThat(tryTo(() -> put(db, 1_000))).as("the floor is held").isFalse();
        db.flush();
        db.compact();
        checkAll(db);
        db.close();
        fs.assertNothingLeaked();
        StoreFiles.assertAllNeeded(fs);
    }

    /** Space amplification stays below 1.5 once idle, even after repeated random overwrites. */
    @Test
    void largeValues_whenNobodyWrites_takeHalfMoreThanWhatIsAliveAtMost() {
        long segmentBytes = 64 << 10;
        Options options =
                Compressed.never().segmentBytes(segmentBytes).syncInterval(Duration.ZERO).build();
        TreeShape shape = TreeShape.of(64 << 10);
        SimulatedStore store = SimulatedStore.open(fs, options, shape, SEED, clock);
        LogKV db = store.db();
        int keys = 500;
        long[] bytes = new long[keys];
        long written = 0;
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < keys; i++) {
                int key = round == 0 ? i : random.nextInt(keys);
                byte[] value = new byte[random.nextInt(600, 8_000)];
                random.nextBytes(value);
                db.put(Change.bytes(String.format(Locale.ROOT, "key%03d", key)), value);
                bytes[key] = 6L + value.length;
                written += bytes[key];
            }
            store.scheduler().advance(200);
        }
        store.scheduler().advance(60_000);

        long live = Arrays.stream(bytes).sum();
        Stats stats = db.stats();
        // Exclude the active and the preallocated segment, which always exist.
        assertThat(stats.diskBytes() - 2 * segmentBytes).isLessThan(live * 3 / 2);
        assertThat(stats.tree().valueBytes()).isGreaterThan(live / 2);
        long moved = stats.tree().flushedBytes() + stats.tree().mergeWrittenBytes();
        System.out.printf(
                Locale.ROOT,
                "large values: %d bytes alive, %d on the device, %.2f written for each\n",
                live,
                stats.diskBytes(),
                (double) (written + moved) / written);
        db.close();
        fs.assertNothingLeaked();
        StoreFiles.assertAllNeeded(fs);
    }

    /**
     * One value in twelve is overwritten. Compacting the tables is cheap compared with those
     * values.
     */
    @Test
    void largeValues_fewOverwrittenAndNobodyWrites_areKnownToBeDead() {
        int keys = 1_000;
        Options options =
                Compressed.never().segmentBytes(256 << 10).syncInterval(Duration.ZERO).build();
        SimulatedStore store = SimulatedStore.open(fs, options, TreeShape.of(1 << 20), SEED, clock);
        LogKV db = store.db();
        byte[] value = new byte[4_000];
        for (int i = 0; i < keys; i++) {
            db.put(Change.bytes(String.format(Locale.ROOT, "key%03d", i)), value);
        }
        store.scheduler().advance(60_000);
        long alive = liveValueBytes(db);
        assertThat(alive).isGreaterThan((long) keys * value.length * 9 / 10);

        for (int i = 0; i < keys; i += 12) {
            db.put(Change.bytes(String.format(Locale.ROOT, "key%03d", i)), value);
        }
        store.scheduler().advance(60_000);

        assertThat(liveValueBytes(db)).isLessThanOrEqualTo(alive * 103 / 100);
        db.close();
    }

    private static long liveValueBytes(LogKV db) {
        return db.stats().tree().valueSegments().stream()
                .mapToLong(Stats.ValueSegmentStats::liveBytes)
                .sum();
    }

    /** Only compaction finds dead values, and it is cheap when most bytes are in the value log. */
    @Test
    void largeValues_underLoad_giveTheirSegmentsBack() {
        int keys = 150;
        int segmentBytes = 64 << 10;
        Options options =
                Compressed.never()
                        .segmentBytes(segmentBytes)
                        .syncInterval(Duration.ZERO)
                        .freeSpaceFloor(0)
                        .build();
        SimulatedStore store = SimulatedStore.open(fs, options, TreeShape.of(1 << 20), SEED, clock);
        LogKV db = store.db();
        byte[] value = new byte[2_000];
        long live = (long) keys * value.length;
        long most = 0;
        for (int n = 0; n < 20 * keys; n++) {
            db.put(Change.bytes("key" + (n < keys ? n : random.nextInt(keys))), value);
            if (n % 30 == 0) {
                store.scheduler().advance(10); // too short to become idle
            }
            most = Math.max(most, db.stats().tree().valueBytes());
        }
        assertThat(most).isLessThan(3 * live);
        db.close();
    }

    /** A compaction step writes at least one value, even if that far exceeds the step size. */
    @Test
    void deviceFull_inAMergeOfLargeValues_waitsForSpace() {
        for (long room = 40 << 10; room < 1_200 << 10; room += 40 << 10) {
            try (SimulatedFileSystem small = SimulatedFileSystem.inMemory()) {
                mergeLargeValues(small, room);
            }
        }
    }

    private void mergeLargeValues(SimulatedFileSystem small, long room) {
        long plenty = 64 << 20;
        small.limit(plenty);
        SimulatedStore store = SimulatedStore.open(small, OPTIONS, SHAPE, SEED, clock);
        LogKV db = store.db();
        db.put(Change.bytes("a"), new byte[400 << 10]);
        db.put(Change.bytes("c"), new byte[10]);
        db.flush();
        store.scheduler().advance(100);
        db.put(Change.bytes("b"), new byte[10]);
        db.put(Change.bytes("c"), new byte[400 << 10]);
        db.flush();
        small.limit(plenty - small.freeBytes() + room);
        tryTo(() -> db.put(Change.bytes("b"), new byte[20]));
        tryTo(db::compact);
        store.scheduler().advance(60_000);
        assertNoFault(db, room);

        small.limit(plenty);
        db.compact();
        assertThat(db.get(Change.bytes("a"))).hasSize(400 << 10);
        assertThat(db.get(Change.bytes("c"))).hasSize(400 << 10);
        db.close();
        small.assertNothingLeaked();
        StoreFiles.assertAllNeeded(small);
    }

    /** With short keys and empty values, a table is larger than the log it is flushed from. */
    @Test
    void deviceFull_inAFlushOfShortKeys_waitsForSpace() {
        for (long room = 300 << 10; room < 2_400 << 10; room += Effort.of(1_200, 300) << 10) {
            try (SimulatedFileSystem small = SimulatedFileSystem.inMemory()) {
                flushShortKeys(small, room);
            }
        }
    }

    private void flushShortKeys(SimulatedFileSystem small, long room) {
        int keys = 60_000;
        long plenty = 64 << 20;
        small.limit(plenty);
        SimulatedStore store =
                SimulatedStore.open(small, OPTIONS, TreeShape.of(4 << 20), SEED, clock);
        LogKV db = store.db();
        db.write(batch -> {
            for (int i = 0; i < keys; i++) {
                batch.put(shortKey(i), new byte[0]);
            }
        });
        small.limit(plenty - small.freeBytes() + room);
        tryTo(db::flush);
        store.scheduler().advance(60_000);
        assertNoFault(db, room);

        small.limit(plenty);
        db.flush();
        assertThat(db.get(shortKey(keys - 1))).isEmpty();
        assertThat(db.stats().tree().levels().stream().mapToLong(Stats.LevelStats::entries).sum())
                .isEqualTo(keys);
        db.close();
        small.assertNothingLeaked();
        StoreFiles.assertAllNeeded(small);
    }

    private static byte[] shortKey(int i) {
        return new byte[] {(byte) (i >> 16), (byte) (i >> 8), (byte) i};
    }

    private static void assertNoFault(LogKV db, long room) {
        assertThat(db.stats().readOnlyReason()).as("room of %,d", room).isEmpty();
        assertThat(db.stats().tasks())
                .as("room of %,d", room)
                .allSatisfy(task -> assertThat(task.failures()).as(task.name()).isZero());
    }

    /** The disk filled up while the store was closed. */
    @Test
    void open_deviceFull_canBeReadAndTakesWritesWhenSpaceReturns() {
        SimulatedStore store = open();
        put(store.db(), 100);
        store.db().compact();
        put(store.db(), 3);
        store.db().close();
        fs.limit(1);
        SimulatedStore full = open();
        checkAll(full.db());
        assertThatThrownBy(full.db()::compact).isInstanceOf(LogKVException.class);
        checkAll(full.db());
        fs.limit(4 << 20);
        full.scheduler().advance(5_000);
        put(full.db(), 100);
        full.db().compact();
        checkAll(full.db());
        full.db().close();
        fs.assertNothingLeaked();
        StoreFiles.assertAllNeeded(fs);
    }

    /**
     * Files that cursors pinned, and partial compaction output, are garbage after a crash. Open
     * must delete them to make room.
     */
    @Test
    void open_deviceIsFullOfWhatAKilledProcessHasLeft_givesThatBack() {
        SimulatedFileSystem killed = SimulatedFileSystem.crashable(CrashOptions.of(SEED, 3));
        SimulatedStore store = SimulatedStore.open(killed, OPTIONS, SHAPE, SEED, clock);
        List<Cursor> cursors = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            put(store.db(), 100);
            store.db().compact();
            cursors.add(store.db().scan(Range.all()));
        }
        SimulatedFileSystem left = killed.boundary("killed").processDeath().open();
        cursors.forEach(Cursor::close);
        store.db().close();
        checkFull(left);
        StoreFiles.assertAllNeeded(left);
    }

    /**
     * The tables of a bulk load have extra hard links for consumers of the log, which also use
     * space.
     */
    @Test
    void open_deviceIsFullOfALoadThatWasMergedSince_givesThatBack() {
        SimulatedFileSystem killed = SimulatedFileSystem.crashable(CrashOptions.of(SEED, 3));
        SimulatedStore store = SimulatedStore.open(killed, OPTIONS, SHAPE, SEED, clock);
        put(store.db(), 10);
        store.db()
                .load(load -> {
                    for (int i = 0; i < 2_000; i++) {
                        load.put(ByteBuffer.allocate(4).putInt(i).array(), new byte[50]);
                    }
                });
        store.db().deleteRange(Range.to(new byte[] {1}));
        store.db().compact();
        SimulatedFileSystem left = killed.boundary("killed").processDeath().open();
        store.db().close();
        checkFull(left);
        StoreFiles.assertAllNeeded(left);
    }

    /** On a full disk, the writer takes priority over consumers that hold the log. */
    @Test
    void open_deviceIsFullOfALogThatIsHeld_letsGoOfThat() throws IOException {
        SimulatedFileSystem killed = SimulatedFileSystem.crashable(CrashOptions.of(SEED, 3));
        SimulatedStore store = SimulatedStore.open(killed, OPTIONS, SHAPE, SEED, clock);
        try (Directory directory = killed.openDirectory(SimulatedStore.PATH)) {
            new Holds(directory).put(StoreAccess.holdOnLog(store.db(), "reader"));
        }
        for (int i = 0; i < 10; i++) {
            put(store.db(), 100);
            store.db().compact();
        }
        SimulatedFileSystem left = killed.boundary("killed").processDeath().open();
        store.db().close();
        checkFull(left);
    }

    /** Opens a killed process's files on a completely full disk, and checks reads and writes. */
    private void checkFull(SimulatedFileSystem left) {
        long plenty = 64 << 20;
        left.limit(plenty);
        left.limit(plenty - left.freeBytes());
        SimulatedStore full = SimulatedStore.open(left, OPTIONS, SHAPE, SEED, clock);
        checkAll(full.db());
        put(full.db(), 100);
        full.db().compact();
        checkAll(full.db());
        full.db().close();
        left.assertNothingLeaked();
    }

    private void put(LogKV db, int count) {
        for (int i = 0; i < count; i++) {
            String key = String.format(Locale.ROOT, "key%02d", random.nextInt(KEYS));
            String value = "%s".formatted(random.nextLong()).repeat(1 + random.nextInt(20));
            Durability durability = random.nextInt(8) == 0 ? SYNC : BUFFERED;
            db.put(Change.bytes(key), Change.bytes(value), durability);
            expected.put(key, value);
        }
    }

    private void checkAll(LogKV db) {
        List<String> found = new ArrayList<>();
        try (Cursor cursor = db.scan(Range.all())) {
            while (cursor.next()) {
                found.add(Change.text(cursor.key()) + "=" + Change.text(cursor.value()));
            }
        }
        List<String> entries = new ArrayList<>();
        expected.forEach((key, value) -> entries.add(key + "=" + value));
        assertThat(found).isEqualTo(entries);
        expected.forEach((key, value) ->
                assertThat(db.get(Change.bytes(key))).isEqualTo(Change.bytes(value)));
    }
}
