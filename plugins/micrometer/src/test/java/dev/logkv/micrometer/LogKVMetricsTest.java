package dev.logkv.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Micrometer meters of open, failed, closed and reopened stores. */
@Tag("slow")
@Tag("portable")
class LogKVMetricsTest {

    private static final byte[] KEY = {1};

    private final MockClock clock = new MockClock();
    private final SimpleMeterRegistry registry =
            new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private final LogKV db = LogKV.inMemory();
    private final LogKVMetrics metrics = new LogKVMetrics(db, "prices", Tags.of("region", "eu"));

    @AfterEach
    void close() {
        db.close();
        registry.close();
    }

    @Test
    void bindTo_openStore_countsItsOperations() {
        metrics.bindTo(registry);
        db.put(KEY, KEY);
        db.put(KEY, KEY, Durability.SYNC);
        db.get(KEY);
        db.get(KEY);
        clock.add(Duration.ofSeconds(1));

        assertThat(timer("logkv.get").count()).isEqualTo(2);
        assertThat(timer("logkv.get").totalTime(TimeUnit.NANOSECONDS)).isPositive();
        assertThat(timer("logkv.put").count()).isEqualTo(1);
        assertThat(timer("logkv.commit").count()).isEqualTo(1);
        assertThat(registry.get("logkv.stalls").tag("cause", "memory").functionTimer().count())
                .isZero();
        assertThat(registry.get("logkv.syncs").functionCounter().count()).isPositive();
        assertThat(gauge("logkv.disk")).isPositive();
        assertThat(gauge("logkv.disk.reclaimable")).isBetween(0.0, gauge("logkv.disk"));
        assertThat(gauge("logkv.corrupt")).isZero();
        assertThat(gauge("logkv.writable")).isEqualTo(1);
    }

    @Test
    void compressionRatio_isThatOfTheTables() {
        db.put(new byte[1], new byte[900]);
        db.flush();
        metrics.bindTo(registry);

        assertThat(gauge("logkv.compression.ratio"))
                .isPositive()
                .isEqualTo(db.stats().tree().compressionRatio());
    }

    @Test
    void cacheMeters_areThoseOfTheStats() {
        metrics.bindTo(registry);
        var cache = db.stats().cache();

        assertThat(registry.get("logkv.cache.hits").functionCounter().count())
                .isEqualTo(cache.hits());
        assertThat(registry.get("logkv.cache.misses").functionCounter().count())
                .isEqualTo(cache.misses());
        assertThat(gauge("logkv.cache")).isBetween(0.0, gauge("logkv.cache.max"));
        assertThat(gauge("logkv.disk.reads.active")).isZero();
        assertThat(timer("logkv.disk.reads").count()).isEqualTo(cache.diskReads().count());
        assertThat(registry.get("logkv.disk.reads.percentile").timeGauges()).hasSize(3);
    }

    @Test
    void bindTo_allMeters_haveTheTags() {
        metrics.bindTo(registry);

        assertThat(registry.getMeters())
                .isNotEmpty()
                .allSatisfy(meter -> {
                    assertThat(meter.getId().getTag("store")).isEqualTo("prices");
                    assertThat(meter.getId().getTag("region")).isEqualTo("eu");
                });
    }

    @Test
    void percentiles_ofOperationsLongAgo_areForgotten() {
        metrics.bindTo(registry);
        TimeGauge median = registry.get("logkv.get.percentile").tag("phi", "0.5").timeGauge();
        assertThat(median.value()).isNaN();

        db.get(KEY);
        clock.add(Duration.ofSeconds(1));
        assertThat(median.value()).isPositive();

        clock.add(Duration.ofMinutes(1));
        assertThat(median.value()).isPositive();
        clock.add(Duration.ofMinutes(1));
        assertThat(median.value()).isNaN();
    }

    @Test
    void closedStore_countersStay_andGaugesAreNaN() {
        metrics.bindTo(registry);
        db.get(KEY);
        clock.add(Duration.ofSeconds(1));
        assertThat(timer("logkv.get").count()).isEqualTo(1);

        db.close();
        clock.add(Duration.ofSeconds(1));

        assertThat(timer("logkv.get").count()).isEqualTo(1);
        assertThat(gauge("logkv.disk")).isNaN();
        assertThat(registry.get("logkv.get.percentile").gauges())
                .isNotEmpty()
                .allSatisfy(median -> assertThat(median.value()).isNaN());
    }

    @Test
    void close_removesAllMeters_andNoOthers() {
        Meter other = registry.counter("other");
        metrics.bindTo(registry);

        metrics.close();

        assertThat(registry.getMeters()).containsExactly(other);
        assertThat(db.get(KEY)).as("the store is open").isNull();
    }

    @Test
    void percentiles_readShortlyBeforeTheTimer_stillCoverNinetySeconds() {
        var timer = new ArrayDeque<Runnable>();
        metrics.bindTo(registry, timer::add);
        for (int second = 1; second <= 141; second++) {
            clock.addSeconds(1);
            if (second % RecentLatencies.TIMER_SECONDS == 0) {
                timer.remove().run();
            } else if (second == 20) {
                assertThat(median("put")).isNaN();
            } else if (second == 52) {
                db.put(KEY, KEY);
            }
        }

        assertThat(median("put")).isPositive();
    }

    @Test
    void percentiles_readSeldom_areOfTheLastTwoMinutes() {
        var timer = new ArrayDeque<Runnable>();
        metrics.bindTo(registry, timer::add);
        db.get(KEY);
        for (int tick = 0; tick < 20; tick++) {
            if (tick == 18) {
                db.put(KEY, KEY);
            }
            clock.addSeconds(RecentLatencies.TIMER_SECONDS);
            timer.remove().run();
        }

        assertThat(median("put")).isPositive();
        assertThat(median("get")).isNaN();
        clock.add(Duration.ofHours(5)); // the process was suspended
        assertThat(median("put")).isNaN();
        db.close();
        timer.remove().run();
        assertThat(timer).isEmpty();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void directoryGone_raisesTheAlerts(@TempDir Path temp) throws IOException {
        LogKV store = LogKV.open(temp.resolve("store"));
        new LogKVMetrics(store, "gone").bindTo(registry);
        Files.move(temp.resolve("store"), temp.resolve("gone"));
        clock.addSeconds(1);
        assertThat(gauge("logkv.disk.free")).isZero();

        // The task counts a failure before it serves the next writer.
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> store.put(KEY, new byte[1 << 20]))
                    .isInstanceOf(LogKVException.class);
        }
        clock.addSeconds(1);
        assertThat(counter("logkv.task.failures")).isPositive();
        Files.move(temp.resolve("gone"), temp.resolve("store"));
        store.close();
    }

    @Test
    void writeRefusedForSpace_isCounted(@TempDir Path temp) throws IOException {
        LogKV.open(temp).close();
        long floor = Files.getFileStore(temp).getTotalSpace();
        try (LogKV store = LogKV.open(temp, Options.builder().freeSpaceFloor(floor).build())) {
            new LogKVMetrics(store, "full").bindTo(registry);

            assertThatThrownBy(() -> store.put(KEY, new byte[1 << 20]))
                    .isInstanceOf(LogKVException.OutOfSpace.class);

            assertThatThrownBy(() -> store.load(load -> load.put(KEY, KEY)))
                    .isInstanceOf(LogKVException.OutOfSpace.class);

            clock.addSeconds(1);
            assertThat(counter("logkv.writes.refused")).isEqualTo(2);
            assertThat(gauge("logkv.writable")).isEqualTo(1);
        }
    }

    @Test
    void storeBoundUnderAnOldName_takesOver_andOutlivesTheOldBinder() {
        registry.config()
                .commonTags("app", "shop")
                .meterFilter(MeterFilter.renameTag("logkv", "store", "db"));
        var composite = new CompositeMeterRegistry(clock, List.of(registry));
        composite.config().commonTags("host", "a");
        var second = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
        metrics.bindTo(composite);
        metrics.bindTo(second);
        int meters = registry.getMeters().size();
        db.close();

        try (LogKV again = LogKV.inMemory();
                var next = new LogKVMetrics(again, "prices", Tags.of("region", "eu"))) {
            next.bindTo(composite);
            next.bindTo(second);
            metrics.close();
            again.get(KEY);
            clock.addSeconds(1);

            for (var read : List.of(registry, second)) {
                assertThat(read.getMeters()).hasSize(meters);
                assertThat(read.get("logkv.writable").gauge().value()).isEqualTo(1);
                assertThat(read.get("logkv.get").functionTimer().count()).isEqualTo(1);
            }
        }
        assertThat(List.of(composite, registry, second))
                .allSatisfy(read -> assertThat(read.getMeters()).isEmpty());
    }

    @Test
    void filterThatDeniesAllGauges_leavesCountersAlive() {
        registry.config().meterFilter(MeterFilter.deny(id -> id.getType() == Meter.Type.GAUGE));
        new LogKVMetrics(db, "prices").bindTo(registry);
        System.gc();
        db.put(KEY, KEY, Durability.SYNC);
        clock.addSeconds(1);

        assertThat(timer("logkv.commit").count()).isEqualTo(1);
        assertThat(counter("logkv.syncs")).isPositive();
    }

    @Test
    void filterMergesTwoStores_theMetersOfAClosedOneAreReplaced() {
        registry.config().meterFilter(MeterFilter.ignoreTags("store", "region"));
        metrics.bindTo(registry);
        int meters = registry.getMeters().size();
        db.close();

        try (LogKV successor = LogKV.inMemory();
                var next = new LogKVMetrics(successor, "successor")) {
            next.bindTo(registry);
            metrics.close();
            clock.addSeconds(1);

            assertThat(gauge("logkv.writable")).isEqualTo(1);
            assertThat(registry.getMeters()).hasSize(meters);
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void closedStore_keepsItsMeters_besideAStoreWithOtherIds() {
        metrics.bindTo(registry);
        db.close();

        try (LogKV other = LogKV.inMemory()) {
            new LogKVMetrics(other, "other").bindTo(registry);

            assertThat(registry.get("logkv.writable").gauges()).hasSize(2);
        }
    }

    @Test
    void close_filterMergesTwoStores_leavesTheMetersOfTheOther() {
        registry.config().meterFilter(MeterFilter.ignoreTags("store", "region"));
        metrics.bindTo(registry);
        List<Meter> first = registry.getMeters();

        try (LogKV other = LogKV.inMemory();
                var merged = new LogKVMetrics(other, "other")) {
            merged.bindTo(registry);
        }

        assertThat(registry.getMeters()).containsExactlyInAnyOrderElementsOf(first);
        metrics.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    private double median(String operation) {
        return registry.get("logkv." + operation + ".percentile")
                .tag("phi", "0.5")
                .timeGauge()
                .value();
    }

    private double counter(String name) {
        return registry.get(name).functionCounter().count();
    }

    private FunctionTimer timer(String name) {
        return registry.get(name).functionTimer();
    }

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }
}
