package dev.logkv.tests.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.logkv.Durability;
import dev.logkv.Latencies.Cause;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Resources;
import dev.logkv.build.Effort;
import dev.logkv.engine.base.fs.DiskFileSystem;
import dev.logkv.engine.base.task.ThreadScheduler;
import dev.logkv.engine.serving.ServingBatch;
import dev.logkv.engine.serving.ServingBucket;
import dev.logkv.engine.store.Environment;
import dev.logkv.engine.store.StoreAccess;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.testkit.SimulatedStore;
import dev.logkv.testkit.VirtualClock;
import dev.logkv.testkit.fs.SimulatedFileSystem;
import dev.logkv.tests.support.SlowFileSystem;
import dev.logkv.tests.support.TreeStore;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests write stalls on a slow disk. Writers are first throttled, then stalled at the memory
 * budget, and fail after the stall timeout. No data is lost, and reads are unaffected.
 */
@Tag("slow")
class StoreSlowDeviceTest {

    private static final long BUDGET_BYTES = Effort.of(2, 4) << 20;
    private static final int ENDLESS = 1_000_000;

    @TempDir private Path directory;
    private final SlowFileSystem device = new SlowFileSystem();
    private LogKV db;
    private int written;

    @BeforeEach
    void open() {
        Options options =
                Options.builder()
                        .segmentBytes(64 << 10)
                        .memoryBudget(BUDGET_BYTES)
                        .stallTimeout(Duration.ofMillis(20))
                        .build();
        Environment environment =
                new Environment(
                        device.over(new DiskFileSystem()),
                        new ThreadScheduler("slow-"),
                        InstantSource.system(),
                        new SplittableRandom(1),
                        Arena::allocate);
        db = StoreOpener.open(environment, directory.resolve("store"), options);
    }

    @AfterEach
    void close() {
        device.permit(ENDLESS);
        db.close();
    }

    @Test
    @Tag("long")
    void put_deviceHangs_isRefusedAfterTheTimeoutAndGoesOnWhenItWorksAgain() {
        assertThatThrownBy(this::putForEver)
                .isInstanceOf(LogKVException.Io.class)
                .hasMessageContaining("no flush freed memory within PT0.02S")
                .hasMessageContaining("stallTimeout");
        assertThatThrownBy(() -> db.put(key(-1), value(-1), Durability.SYNC))
                .isInstanceOf(LogKVException.Io.class)
                .hasMessageContaining("stallTimeout");
        assertThat(db.get(key(-1))).as("nothing was written").isNull();
        assertThat(db.stats().readOnlyReason()).isEmpty();
        assertThat(db.stats().refusedWrites()).isEqualTo(2);
        assertThat(db.stats().tree().stopMicrosMax()).isGreaterThanOrEqualTo(19_000);
        assertThat(db.latencies().stalls(Cause.MEMORY).count()).isPositive();
        assertThat(db.stats().indexBytes()).isLessThan(BUDGET_BYTES + BUDGET_BYTES / 4);
        checkAll();

        device.permit(ENDLESS);
        db.flush();
        put();
        checkAll();
    }

    @Test
    @Tag("long")
    void write_defersThrottling_isToldToWaitAndThenRefusedAtOnce() {
        assertThat(((ServingBucket) db).writeDelay()).isZero();
        boolean[] wasDelayed = {false};

        assertThatThrownBy(
                        () -> {
                            for (; written < ENDLESS; written++) {
                                while (((ServingBucket) db).writeDelay().isPositive()) {
                                    wasDelayed[0] = true;
                                    Thread.yield();
                                }
                                db.write(b ->
                                        ((ServingBatch) b)
                                                .deferThrottling()
                                                .put(key(written), value(written)));
                            }
                        })
                .isInstanceOf(LogKVException.Io.class)
                .hasMessageContaining("stallTimeout");

        assertThat(wasDelayed[0]).isTrue();
        assertThat(((ServingBucket) db).writeDelay()).as("after the timeout").isZero();
        assertThat(db.stats().tree().pausedMicros()).isPositive();
        device.permit(ENDLESS);
        db.flush();
        assertThat(db.latencies().stalls(Cause.MEMORY).count()).isPositive();
        checkAll();
    }

    @Test
    void put_deviceIsSlow_isSlowedAndNothingIsLost() {
        int refused = 0;
        while (written < 40_000) {
            try {
                put();
            } catch (LogKVException.Io e) {
                assertThat(e).hasMessageContaining("stallTimeout");
                refused++;
                device.permit(1);
            }
            if (written % 2_000 == 0) {
                device.permit(1); // allow one table sync
            }
        }
        assertThat(db.stats().tree().pausedMicros()).isPositive();
        assertThat(db.latencies().stalls(Cause.BACKLOG).count()).isPositive();
        assertThat(refused).isLessThan(written / 100);
        checkAll();
        device.permit(ENDLESS);
        db.compact();
        assertThat(db.stats().tree().debt()).isZero();
        checkAll();
    }

    /**
     * Sync must not wait for a write stall, because earlier writes are not durable until it runs.
     */
    @Test
    void sync_writersWaitForMemory_doesNotWaitWithThem() {
        List<SimulatedStore> stores = new ArrayList<>();
        List<Long> waitedMillis = new ArrayList<>();
        SlowFileSystem tables =
                new SlowFileSystem(
                        name -> name.endsWith(".table"),
                        () -> {
                            if (!stores.isEmpty()) {
                                waitedMillis.add(syncWhileFull(stores.removeFirst()));
                            }
                        });
        Options options =
                Options.builder()
                        .segmentBytes(64 << 10)
                        .memoryBudget(Resources.MEMORY_BUDGET_MIN)
                        .stallTimeout(Duration.ofSeconds(10))
                        .build();
        SimulatedStore store =
                SimulatedStore.open(
                        tables.over(SimulatedFileSystem.inMemory()),
                        SimulatedStore.PATH,
                        options,
                        TreeStore.SHAPE,
                        1,
                        new VirtualClock(),
                        Arena::allocate);
        stores.add(store);
        store.db().put(key(0), value(0));
        store.db().flush();
        assertThat(waitedMillis).containsExactly(0L);
        store.db().close();
    }

    /**
     * Writes during each fsync of a table, so that the load's first flush leaves work for its
     * second, which runs while writers are stalled. The manifest's fsync would not do: it holds a
     * lock, which excludes no other task in a simulation.
     */
    @Test
    void put_timesOutWhileALoadIsInstalled_namesTheLoad() {
        List<Runnable> duringSync = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        SlowFileSystem tables =
                new SlowFileSystem(
                        name -> name.endsWith(".table"), () -> duringSync.forEach(Runnable::run));
        Options options = Options.builder().stallTimeout(Duration.ZERO).build();
        try (LogKV store =
                SimulatedStore.open(
                                tables.over(SimulatedFileSystem.inMemory()),
                                SimulatedStore.PATH,
                                options,
                                TreeStore.SHAPE,
                                1,
                                new VirtualClock(),
                                Arena::allocate)
                        .db()) {
            duringSync.add(() -> {
                Throwable refusal = catchThrowable(() -> store.put(key(0), value(0)));
                if (refusal != null) {
                    refusals.add(refusal.getMessage());
                }
            });
            store.load(load -> load.put(key(1), value(1)));
            duringSync.clear();
        }
        assertThat(refusals).isNotEmpty().allMatch(message -> message.contains("bulk load"));
    }

    /**
     * Stalls the writers and returns how long a sync takes. Runs inside a flush, which it blocks.
     */
    private static long syncWhileFull(SimulatedStore store) {
        assertThatThrownBy(
                        () -> {
                            for (int n = 0; n < ENDLESS; n++) {
                                store.db().put(key(n), value(n));
                            }
                        })
                .hasMessageContaining("stallTimeout");
        StoreAccess.submit(store.db(), batch -> batch.put(key(0), value(0)));
        long before = store.scheduler().millis();
        store.db().sync();
        return store.scheduler().millis() - before;
    }

    private void putForEver() {
        while (written < ENDLESS) {
            put();
        }
    }

    private void put() {
        db.put(key(written), value(written));
        written++;
    }

    private void checkAll() {
        for (int n = 0; n < written; n++) {
            assertThat(db.get(key(n))).as("key %d", n).isEqualTo(value(n));
        }
        assertThat(db.get(key(written))).isNull();
    }

    private static byte[] key(int n) {
        return ByteBuffer.allocate(4).putInt(n).array();
    }

    private static byte[] value(int n) {
        return ByteBuffer.allocate(40).putInt(n).array();
    }
}
