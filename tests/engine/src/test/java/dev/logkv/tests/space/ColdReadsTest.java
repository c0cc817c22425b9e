package dev.logkv.tests.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.logkv.Compression;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Resources;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.Transaction;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.engine.serving.Peek;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.serving.ServingSnapshot;
import dev.logkv.testkit.fs.SlowDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reads of stores that exceed memory: what they cost, and when they wait. */
@Tag("slow")
@Tag("portable")
class ColdReadsTest {

    private static final int KEYS = 8_000;
    private static final int SMALL = 200;

    /** Leaves a page cache of 1 MiB and a block cache of as much, beside 1.7 MB of tables. */
    private static final long MEMORY_BYTES = 8 << 20;

    @TempDir private Path directory;

    private final SlowDisk disk = new SlowDisk(new DiskFileSystem());
    private Resources resources = Resources.own(32 << 20);

    @Test
    void get_coldKey_takesOneReadAndThenNoSystemCall() {
        disk.memory(MEMORY_BYTES);
        try (LogKV db = filled("a", KEYS, SMALL, Compression.NONE)) {
            IntStream.range(0, 100).forEach(n -> db.get(key(n * 10))); // the index
            disk.evictAll();
            Stats.Cache before = db.stats().cache();

            db.get(key(1_100));
            long calls = disk.ownCalls();
            for (int i = 0; i < 9; i++) {
                assertThat(db.get(key(1_100))).isEqualTo(value(1_100, SMALL));
            }

            Stats.Cache after = db.stats().cache();
            assertThat(disk.ownCalls()).isEqualTo(calls);
            assertThat(after.misses() - before.misses()).isOne();
            assertThat(after.hits() - before.hits()).isEqualTo(9);
            assertThat(after.diskReads().count() - before.diskReads().count()).isOne();
        }
    }

    @Test
    void get_blockThatIsReadAgain_entersThePageCacheAtItsSecondRead() {
        resources = Resources.own(2 << 20);
        disk.memory(MEMORY_BYTES);
        try (LogKV db = filled("a", KEYS, SMALL, Compression.NONE)) {
            disk.evictAll();
            List<Long> reads = new ArrayList<>();
            for (int pass = 0; pass < 3; pass++) { // each pass overflows the block cache
                long before = disk.ownDiskReads();
                IntStream.range(0, 100).forEach(n -> db.get(key(n * 70)));
                reads.add(disk.ownDiskReads() - before);
            }
            assertThat(reads.get(1)).isGreaterThan(reads.getFirst() / 2);
            // The doorkeeper forgets the blocks of an overfull set: up to a third, depending on the
            // file's id, and so on the tests that ran before.
            assertThat(reads.getLast()).isLessThan(reads.getFirst() / 2);
        }
    }

    @Test
    void get_mostKeysAbsent_readsNoBlock() {
        disk.memory(MEMORY_BYTES);
        try (LogKV db = filled("a", KEYS, SMALL, Compression.NONE)) {
            Runnable absent = () -> IntStream.range(0, KEYS).forEach(n -> db.get(key(n, (byte) 1)));
            absent.run();
            Stats.Cache before = db.stats().cache();
            long calls = disk.ownCalls();

            absent.run();

            // A few keys may have the tag of another.
            Stats.Cache after = db.stats().cache();
            assertThat(after.hits() + after.misses() - before.hits() - before.misses())
                    .isLessThan(10);
            assertThat(disk.ownCalls() - calls).isLessThan(100);
        }
    }

    @ParameterizedTest
    @CsvSource({"NONE, 200", "LZ4, 200", "NONE, 5000", "LZ4, 20000", "NONE, 100000"})
    void cacheOnly_anyRead_missesInsteadOfWaitingAndSucceedsAfterLoads(
            Compression compression, int valueBytes) {
        int keys = 400_000 / valueBytes;
        try (LogKV db = filled("a", keys, valueBytes, compression)) {
            List<byte[]> some = IntStream.range(0, 4).mapToObj(n -> key(n * keys / 4)).toList();
            int last = keys - 1;
            List<Runnable> reads =
                    List.of(
                            () -> assertThat(db.get(key(last))).isEqualTo(value(last, valueBytes)),
                            () -> assertThat(db.getAll(some)).doesNotContainNull(),
                            () ->
                                    assertThat(db.<Long>read(key(1), v -> v.byteSize()))
                                            .isEqualTo(valueBytes),
                            () -> assertThat(scan(db, Range.all(), valueBytes)).isEqualTo(keys),
                            () ->
                                    assertThat(scan(db, Range.all().reversed(), valueBytes))
                                            .isEqualTo(keys));
            for (Runnable read : reads) {
                disk.evictAll();
                assertThat(missesUntilDone(read)).isPositive();
            }
            assertThat(db.stats().cursors()).isZero();
            assertThat(db.stats().corruptFiles()).isEmpty();
        }
    }

    /** Opens read-only, because a writer's garbage survey would load the table before the read. */
    @Test
    void cacheOnly_afterOpeningWithPlentyOfMemory_misses() {
        disk.memory(Long.MAX_VALUE);
        filled("a", KEYS, SMALL, Compression.NONE).close();
        disk.evictAll();
        try (LogKV db = disk.openReadOnly(directory.resolve("a"), Options.defaults())) {
            Runnable get = () -> assertThat(db.get(key(5_000))).isEqualTo(value(5_000, SMALL));
            assertThat(missesUntilDone(get)).isPositive();
            assertThat(missesUntilDone(get)).isZero();
        }
    }

    @Test
    void suspend_insideCacheOnly_readsTheDisk() {
        try (LogKV db = filled("a", 100, SMALL, Compression.NONE)) {
            disk.evictAll();
            long reads = disk.ownDiskReads();
            CacheOnly.run(() -> CacheOnly.suspend(() -> db.get(key(7))));
            assertThat(disk.ownDiskReads()).isGreaterThan(reads);
        }
    }

    @Test
    void commit_insideCacheOnly_waitsForItsConflictCheck() {
        try (LogKV db = filled("a", 100, SMALL, Compression.NONE);
                Transaction transaction = db.begin()) {
            assertThat(transaction.get(db, key(7))).isNotNull();
            transaction.put(db, key(7), value(8, SMALL));
            db.put(key(6), value(6, SMALL));
            db.put(key(8), value(8, SMALL));
            db.flush();
            disk.evictAll();

            CacheOnly.run(transaction::commit);

            assertThat(db.get(key(7))).isEqualTo(value(8, SMALL));
        }
    }

    @Test
    void load_afterClose_doesNothing() {
        CacheMiss miss;
        try (LogKV db = filled("a", 100, SMALL, Compression.NONE)) {
            disk.evictAll();
            miss = catchThrowableOfType(CacheMiss.class, () -> CacheOnly.run(() -> db.get(key(7))));
        }
        long calls = disk.ownCalls();
        miss.load();
        assertThat(disk.ownCalls()).isEqualTo(calls);
    }

    @Test
    void getAll_coldKeys_readsThemAtOnce() throws InterruptedException {
        disk.memory(MEMORY_BYTES);
        try (LogKV db = filled("a", KEYS, SMALL, Compression.NONE)) {
            List<byte[]> keys = IntStream.range(0, 32).mapToObj(n -> key(n * 200 + 3)).toList();
            disk.evictAll();
            disk.hold();
            var values = CompletableFuture.supplyAsync(() -> db.getAll(keys));
            try {
                disk.awaitOutstanding(32);
            } finally {
                disk.release();
            }
            for (int n = 0; n < 32; n++) {
                assertThat(values.join().get(n)).isEqualTo(value(n * 200 + 3, SMALL));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, 20 * SMALL})
    void peekAll_tellsWhatIsOnDisk_withoutReadingIt(int valueBytes) {
        disk.memory(MEMORY_BYTES);
        int count = KEYS * SMALL / valueBytes;
        try (LogKV db = filled("a", count, valueBytes, Compression.NONE)) {
            byte[] absent = key(count + 1);
            db.delete(absent);
            List<byte[]> keys = List.of(key(3), key(count / 2), absent);
            disk.evictAll();
            db.get(key(3));
            long reads = disk.diskReads();

            List<Peek> peeks = ((ServingBucket) db).peekAll(keys, valueBytes);

            assertThat(peeks)
                    .map(Peek::status)
                    .containsExactly(Peek.Status.FOUND, Peek.Status.ON_DISK, Peek.Status.ABSENT);
            assertThat(peeks.getFirst().value()).isEqualTo(value(3, valueBytes));
            try (Snapshot snapshot = db.snapshot()) {
                db.delete(key(3));
                assertThat(((ServingSnapshot) snapshot).peekAll(db, keys, valueBytes - 1))
                        .map(Peek::status)
                        .containsExactly(
                                Peek.Status.TOO_LONG, Peek.Status.ON_DISK, Peek.Status.ABSENT);
            }
            assertThat(disk.diskReads()).isEqualTo(reads);
        }
    }

    @Test
    void get_interruptedThread_closesNothingAndKeepsTheFlag() {
        try (LogKV db = filled("a", KEYS, SMALL, Compression.NONE)) {
            Thread.currentThread().interrupt();
            for (int n = 0; n < KEYS; n += 100) {
                assertThat(db.get(key(n))).isEqualTo(value(n, SMALL));
            }
            assertThat(Thread.interrupted()).isTrue();
            disk.evictAll();
            long calls = db.stats().cache().diskReads().count();
            assertThat(missesUntilDone(() -> db.get(key(50)))).isPositive();
            assertThat(db.stats().cache().diskReads().count()).isGreaterThan(calls);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void compactAndClose_afterColdReads_leaveNoDescriptor() throws IOException {
        try (LogKV db = filled("a", 100, 5_000, Compression.NONE)) {
            assertThat(db.get(key(1))).isNotNull();
            assertThat(openFiles()).anyMatch(name -> name.endsWith(".table"));
            db.put(key(1), value(1, SMALL));
            db.compact();
            assertThat(db.get(key(2))).isNotNull();
        }
        assertThat(openFiles()).isEmpty();
    }

    @Test
    void memory_storesThatFitOnlyAlone_isScarceForAll() {
        disk.memory(MEMORY_BYTES);
        try (LogKV first = filled("a", KEYS / 2, SMALL, Compression.NONE)) {
            assertThat(usesCache(first)).isFalse();
            try (LogKV second = filled("b", KEYS / 2, SMALL, Compression.NONE)) {
                assertThat(usesCache(first)).isTrue();
                assertThat(usesCache(second)).isTrue();
            }
            assertThat(usesCache(first)).isFalse();
        }
    }

    @Test
    void get_zstandardTableThatFits_isCachedWithinTheBudget() {
        disk.memory(Long.MAX_VALUE);
        Resources small = Resources.own(2 << 20);
        Options options = Options.builder().compression(Compression.ZSTD).resources(small).build();
        try (LogKV db = fill(disk.open(directory, options), KEYS, SMALL)) {
            db.get(key(1));
            db.get(key(2));
            db.get(key(3));
            assertThat(db.stats().cache().hits()).isPositive();
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 0; i < 20_000; i++) {
                int n = random.nextInt(KEYS);
                assertThat(db.get(key(n))).isEqualTo(value(n, SMALL));
            }
            assertThat(db.stats().cache().bytes()).isBetween(512L << 10, 1L << 20);
        }
    }

    private static boolean usesCache(LogKV db) {
        Stats.Cache before = db.stats().cache();
        assertThat(db.get(key(5))).isEqualTo(value(5, SMALL));
        return !db.stats().cache().equals(before);
    }

    private List<String> openFiles() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    names.add(Files.readSymbolicLink(descriptor).toString());
                } catch (IOException ignored) {
                    // closed meanwhile
                }
            }
        }
        String prefix = directory.toRealPath().toString();
        return names.stream().filter(name -> name.startsWith(prefix)).toList();
    }

    /** Retries a read after each miss, and checks that only the loads read the disk. */
    private int missesUntilDone(Runnable read) {
        AtomicInteger misses = new AtomicInteger();
        while (misses.get() < 1_000) {
            long reads = disk.ownDiskReads();
            try {
                CacheOnly.run(read);
                assertThat(disk.ownDiskReads()).isEqualTo(reads);
                return misses.get();
            } catch (CacheMiss miss) {
                assertThat(disk.ownDiskReads()).isEqualTo(reads);
                misses.incrementAndGet();
                miss.load();
            }
        }
        throw new AssertionError("the read makes no progress");
    }

    private static int scan(LogKV db, Range range, int valueBytes) {
        int count = 0;
        try (Cursor cursor = db.scan(range)) {
            for (; cursor.next(); count++) {
                int n = ByteBuffer.wrap(cursor.key()).getInt();
                assertThat(cursor.value()).isEqualTo(value(n, valueBytes));
            }
        }
        return count;
    }

    private LogKV filled(String name, int keys, int valueBytes, Compression compression) {
        Options options =
                Options.builder()
                        .compression(compression)
                        .resources(resources)
                        .scrubBytesPerSecond(0)
                        .build();
        return fill(disk.open(directory.resolve(name), options), keys, valueBytes);
    }

    private static LogKV fill(LogKV db, int keys, int valueBytes) {
        for (int n = 0; n < keys; n++) {
            db.put(key(n), value(n, valueBytes));
        }
        db.flush();
        db.compact();
        return db;
    }

    private static byte[] value(int n, int bytes) {
        byte[] half = new byte[bytes / 2];
        new SplittableRandom(n).nextBytes(half);
        return Arrays.copyOf(half, bytes);
    }

    private static byte[] key(int n) {
        return key(n, (byte) 0);
    }

    private static byte[] key(int n, byte suffix) {
        return ByteBuffer.allocate(5).putInt(n).put(suffix).array();
    }
}
