package dev.logkv.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Durability;
import dev.logkv.LogKV;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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
        assertThat(gauge("logkv.corrupt")).isZero();
        assertThat(gauge("logkv.writable")).isEqualTo(1);
    }

    @Test
    void bindTo_allMeters_haveTheTags() {
        metrics.bindTo(registry);

        assertThat(registry.getMeters())
                .isNotEmpty()
                .allSatisfy(
                        meter -> {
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

    private FunctionTimer timer(String name) {
        return registry.get(name).functionTimer();
    }

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }
}
