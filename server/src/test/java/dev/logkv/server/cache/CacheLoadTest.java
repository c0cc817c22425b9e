package dev.logkv.server.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.DiskUse;
import dev.logkv.build.Effort;
import dev.logkv.build.InSuite;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.conformance.RedisProcess;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes many times a cache's bound, and watches its directory. */
@InSuite("cache")
class CacheLoadTest {
    private static final long BOUND = 32 << 20;
    private static final int TIMES = Effort.of(2, 10);
    private static final int VALUE_BYTES = 900;

    @TempDir Path directory;

    @Test
    void zipf_manyTimesTheBound_hitsAboutAsOftenAsRedis(@TempDir Path scratch) throws IOException {
        int valuesPerBound = (int) (BOUND / VALUE_BYTES);
        var load = new ZipfLoad(10 * valuesPerBound, 2L * valuesPerBound);
        ZipfLoad.Result own;
        try (var disk = new DiskUse(directory);
                LogKVServer server = start(BOUND);
                var client = new RespClient(server.address())) {
            own = load.run(client, VALUE_BYTES, 0, (long) TIMES * valuesPerBound);
            check("zipf", disk, server);
        }
        try (var redis = new RedisProcess(scratch, "--maxmemory-policy", "allkeys-lru");
                var client = new RespClient(redis.address())) {
            write(client, "SET", VALUE_BYTES, 1, own.keys() * VALUE_BYTES);
            String used =
                    client.run("INFO memory").split("used_memory:")[1].lines().toList().getFirst();
            client.run("FLUSHALL");
            client.run("CONFIG SET maxmemory " + used);
            ZipfLoad.Result reference = load.run(client, VALUE_BYTES, own.batches(), 0);
            // Redis's LRU clock counts seconds, which is coarse for a short run.
            double exact = load.exactHitPercent(own);
            System.out.println("LogKV " + own + ", Redis " + reference + ", exact LRU " + exact);
            assertThat((double) reference.keys() / own.keys()).isBetween(0.95, 1.05);
            assertThat(own.hitPercent()).isGreaterThan(Math.max(reference.hitPercent(), exact) - 5);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SET, 1000000, 1",
        "HSET, 1000000, 1",
        "SET, 4000, 1",
        "HSET, 500, 40",
        "RPUSH, 400, 5000",
        "SADD, 300, 100",
        "ZADD, 300, 100",
        "XADD, 2000, 50",
        "SET, 100, 1"
    })
    void writes_ofAnyTypeAndSize_areAcceptedWithinTheBound(
            String command, int valueBytes, int perKey) {
        try (var disk = new DiskUse(directory);
                LogKVServer server = start(BOUND);
                var client = new RespClient(server.address())) {
            Budget budget = Budget.startShare(TIMES, 9);
            write(client, command, valueBytes, perKey, written -> budget.allows(written / BOUND));
            check(command + " of " + valueBytes, disk, server);
        }
    }

    @ParameterizedTest
    @CsvSource({"4000, 90", "4000, 300", "900, 200", "900, 45"})
    void start_existingStore_shrinksAndStaysWithinTheBound(int valueBytes, int percentOfBound) {
        try (LogKVServer server = start(0);
                var client = new RespClient(server.address())) {
            write(client, "SET", valueBytes, 1, BOUND * percentOfBound / 100);
            server.store().compact();
        }
        for (String command : List.of("HSET", "RPUSH")) {
            try (LogKVServer server = start(BOUND);
                    var client = new RespClient(server.address())) {
                server.execute("SET", "first", "write"); // waits until the store fits
                try (var disk = new DiskUse(directory)) {
                    check("after a start at " + percentOfBound + "%", disk, server);
                    write(client, command, valueBytes, 1, BOUND / 2);
                    check("after further writes", disk, server);
                }
            }
        }
    }

    private LogKVServer start(long bound) {
        return LogKVServer.start(
                directory,
                ServerOptions.builder()
                        .port(0)
                        .diskBytesMax(bound)
                        .evictionPolicy(bound == 0 ? "noeviction" : "allkeys-lru")
                        .build());
    }

    private static void write(
            RespClient client, String command, int valueBytes, int perKey, long bytes) {
        write(client, command, valueBytes, perKey, written -> written + valueBytes <= bytes);
    }

    private static void write(
            RespClient client,
            String command,
            int valueBytes,
            int perKey,
            LongPredicate continuesAfterBytes) {
        int pipeline = Math.clamp((4 << 20) / valueBytes, 1, 256);
        for (long i = 0; continuesAfterBytes.test(i * valueBytes); ) {
            for (int sent = 0; sent < pipeline; sent++, i++) {
                String key = command + i / perKey;
                String value = Compressed.noise(i, valueBytes);
                switch (command) {
                    case "HSET", "ZADD" -> client.send(command, key, i, i + value);
                    case "XADD" -> client.send(command, key, "*", i, value);
                    default -> client.send(command, key, i + value);
                }
            }
            IntStream.range(0, pipeline)
                    .forEach(_ -> assertThat(client.read()).doesNotStartWith("-"));
        }
    }

    private static void check(String load, DiskUse disk, LogKVServer server) {
        long live = server.store().liveBytes();
        System.out.println(
                String.format(
                        Locale.ROOT,
                        "%s: peak %d%% of the bound, live data %d%%, write amplification %.1f",
                        load,
                        100 * disk.peakBytes() / BOUND,
                        100 * live / BOUND,
                        server.store().stats().tree().writeAmplification()));
        assertThat(disk.peakBytes()).isLessThanOrEqualTo(BOUND);
        assertThat(live).isGreaterThan(BOUND / 3);
    }
}
