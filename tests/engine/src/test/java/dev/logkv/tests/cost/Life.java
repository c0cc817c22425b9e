package dev.logkv.tests.cost;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedScheduler;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The life of a store with the default options on a {@link MeteredDisk}: the runs of a program that
 * opens it, writes and closes it. It has one thread, virtual time and a fixed seed, so its counts
 * are the same everywhere. Background tasks run after each put, and take no time.
 */
final class Life implements AutoCloseable {

    /** The names of the {@link #counts}. */
    static final List<String> COLUMNS =
            List.of("bytes put", "write calls", "fsyncs", "bytes written", "bytes on disk");

    private static final long SEED = 1;
    private static final String CACHE = "cache";

    /** The time of a put without its system calls. */
    private static final long PUT_MICROS = 1;

    /** Every value is a slice of these incompressible bytes, at an offset derived from its key. */
    private static final byte[] NOISE = new byte[1 << 20];

    static {
        new SplittableRandom(SEED).nextBytes(NOISE);
    }

    private final VirtualClock clock = new VirtualClock();
    private final SimulatedScheduler scheduler = new SimulatedScheduler(SEED, clock);
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final MeteredDisk disk = new MeteredDisk(clock);
    private final Options options;

    /** The length of the value of each key that the store must have. */
    private final Map<Long, Integer> expected = new HashMap<>();

    private @Nullable LogKV db;
    private MeteredDisk.Work uncounted = disk.settle();
    private long putBytes;
    private long callMillis;

    /** The time that the writer has spent, and the scheduler has not yet advanced by. */
    private long busyMicros;

    /** The disk's calls when the current put began, or -1 between puts. */
    private long callsBeforePut = -1;

    /** The time at which the last put ended. */
    private long putEndMillis;

    Life(Durability durability) {
        this.options = Options.builder().durability(durability).build();
    }

    /** Opens the store, runs a program, and closes the store. */
    void run(Runnable program) {
        Environment environment =
                new Environment(
                        disk.fileSystem(), scheduler, this::now, random.split(), Arena::allocate);
        try (LogKV opened = StoreOpener.open(environment, SimulatedStore.PATH, options)) {
            db = opened;
            scheduler.runUntilIdle();
            program.run();
        } finally {
            db = null;
        }
    }

    /** Makes a put wait this long for each of its write calls and fsyncs. */
    Life withSlowCalls(long millis) {
        callMillis = millis;
        disk.beNetworkMount();
        return this;
    }

    /** Puts a key that is greater than those of the earlier calls. */
    void append(int valueBytes) {
        put(expected.size(), valueBytes);
    }

    /** Puts a new key at a random place. */
    void insert(int valueBytes) {
        put(random.nextLong(), valueBytes);
    }

    void put(long key, int valueBytes) {
        callsBeforePut = disk.calls();
        db().put(key(key), value(key, valueBytes));
        putEndMillis = now().toEpochMilli();
        callsBeforePut = -1;
        expected.put(key, valueBytes);
        putBytes += Long.BYTES + valueBytes;
        busyMicros += PUT_MICROS;
        pause(putEndMillis - clock.millis() + busyMicros / 1_000);
        busyMicros %= 1_000;
    }

    /** Puts a value that must have expired by the end of the life. */
    void putExpiring(long key, int valueBytes, Duration timeToLive) {
        db().put(key(key), value(key, valueBytes), timeToLive);
        scheduler.runUntilIdle();
    }

    /** Puts a value into a bucket that must be dropped by the end of the life. */
    void putIntoCache(long key, int valueBytes) {
        db().bucket(CACHE).put(key(key), value(key, valueBytes));
        scheduler.runUntilIdle();
    }

    void dropCache() {
        assertThat(db().dropBucket(CACHE)).isTrue();
    }

    void pause(long millis) {
        scheduler.advance(millis);
    }

    /** Omits the work so far from the counts. */
    void startCounting() {
        uncounted = disk.settle();
        putBytes = 0;
    }

    /** Returns a count for each of the {@link #COLUMNS}. */
    long[] counts() {
        MeteredDisk.Work work = disk.settle().minus(uncounted);
        return new long[] {
            putBytes, work.writeCalls(), work.fsyncs(), work.writtenBytes(), disk.usedBytes()
        };
    }

    /** Reopens the store, and checks that it has the last value of each key and nothing else. */
    void checkContent() {
        run(() -> {
            int entries = 0;
            try (Cursor cursor = db().scan(Range.all())) {
                for (; cursor.next(); entries++) {
                    checkEntry(ByteBuffer.wrap(cursor.key()).getLong(), cursor.value());
                }
            }
            assertThat(entries).as("entries").isEqualTo(expected.size());
            assertThat(db().bucketNames()).doesNotContain(CACHE);
        });
    }

    @Override
    public void close() {
        disk.close();
    }

    private void checkEntry(long key, byte[] value) {
        Integer bytes = expected.get(key);
        if (bytes == null || !Arrays.equals(value, value(key, bytes))) {
            throw new AssertionError("the key " + key + " has a wrong value, or must be absent");
        }
    }

    /**
     * Returns the wall clock's time, which includes the slow calls of the current put. The
     * scheduler catches up after the put, because tasks on this thread would not respect the write
     * lock.
     */
    private Instant now() {
        long waitedMillis = callsBeforePut < 0 ? 0 : (disk.calls() - callsBeforePut) * callMillis;
        return Instant.ofEpochMilli(Math.max(putEndMillis, clock.millis() + waitedMillis));
    }

    private LogKV db() {
        return requireNonNull(db, "the store is open only during a run");
    }

    private static byte[] key(long key) {
        return ByteBuffer.allocate(Long.BYTES).putLong(key).array();
    }

    private static byte[] value(long key, int bytes) {
        int from = Math.floorMod(key, NOISE.length - bytes);
        return Arrays.copyOfRange(NOISE, from, from + bytes);
    }
}
