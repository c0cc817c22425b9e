package dev.logkv.server.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.build.DiskUse;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.Compressed;
import dev.logkv.testkit.RespClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EvictionTest {
    private static final long BOUND = 32 << 20;
    private static final int VALUE_BYTES = 64 << 10;
    private static final int KEYS_PER_BOUND = (int) (BOUND / VALUE_BYTES);

    @TempDir Path directory;

    @Test
    @Tag("slow")
    @Tag("long")
    void writes_atTheLimit_areRefusedUntilAPolicyEvicts() {
        ServerOptions options = ServerOptions.builder().port(0).diskBytesMax(BOUND).build();
        try (var disk = new DiskUse(directory);
                LogKVServer server = LogKVServer.start(directory, options);
                var client = new RespClient(server.address());
                var subscriber = new RespClient(server.address())) {
            client.run("KV.PUT bucket key kept");
            client.run("SET hot kept");
            int count = 0;
            String reply;
            do {
                reply = client.call("SET", count++, Compressed.noise(count, VALUE_BYTES));
            } while (reply.equals("+OK"));
            assertThat(reply).startsWith("-OOM command not allowed");
            assertThat(count).isBetween(KEYS_PER_BOUND * 4 / 10, KEYS_PER_BOUND * 6 / 10);
            assertThat(client.run("INFO")).contains("evicted_keys:0", "max_disk_bytes:" + BOUND);
            assertThat(client.run("TOUCH hot")).isEqualTo(":1");
            assertThat(client.run("DEL 0")).isEqualTo(":1");

            subscriber.run("SUBSCRIBE __keyevent@0__:evicted");
            client.run("CONFIG SET notify-keyspace-events Ee maxmemory-policy allkeys-lru");
            for (int i = 0; i < KEYS_PER_BOUND; i++) {
                assertThat(client.call("SET", count++, Compressed.noise(count, VALUE_BYTES)))
                        .isEqualTo("+OK");
                assertThat(client.run("GET hot")).isEqualTo("kept");
            }
            assertThat(subscriber.read()).startsWith("[message, __keyevent@0__:evicted");
            assertThat(client.run("INFO"))
                    .contains("maxmemory_policy:allkeys-lru")
                    .doesNotContain("evicted_keys:0");
            assertThat(client.list("KEYS", "*")).hasSizeGreaterThan(KEYS_PER_BOUND / 3);
            assertThat(client.run("KV.GET bucket key")).isEqualTo("kept");
            assertThat(disk.peakBytes()).isLessThanOrEqualTo(BOUND);
        }
    }

    @Test
    void eviction_whileGarbageTakesTheRoom_waitsForCompactions() throws InterruptedException {
        long bytesMax = 256 << 10;
        var isFull = new AtomicBoolean();
        var garbageChecks = new Semaphore(0);
        ServerOptions options = ServerOptions.builder().port(0).diskBytesMax(BOUND).build();
        try (LogKV store = LogKV.inMemory()) {
            InvocationHandler small =
                    (_, method, arguments) ->
                            switch (method.getName()) {
                                case "diskBytesMax" -> bytesMax;
                                case "headroomBytes" -> isFull.get() ? 0 : Long.MAX_VALUE;
                                case "liveBytes" -> isFull.get() ? bytesMax / 2 + 4096 : 0;
                                case "stats" -> {
                                    garbageChecks.release();
                                    yield store.stats();
                                }
                                default -> method.invoke(store, arguments);
                            };
            LogKV bounded = proxy(small);
            try (LogKVServer server = DecoratedServer.startWithRoom(bounded, options, () -> true);
                    var client = new RespClient(server.address())) {
                for (int i = 0; i < 200; i++) {
                    assertThat(client.call("SET", i, "v".repeat(1000))).isEqualTo("+OK");
                }
                garbageChecks.drainPermits();

                isFull.set(true);
                client.run("CONFIG SET maxmemory-policy allkeys-random");
                assertThat(garbageChecks.tryAcquire(2, 1, TimeUnit.MINUTES)).isTrue();
                assertThat(client.run("DBSIZE")).isEqualTo(":200");

                isFull.set(false);
                client.runUntil("DBSIZE", size -> !size.equals(":200"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, BOUND})
    @Timeout(60)
    void slowReaders_whoseSnapshotsTakeTheRoom_areClosedWhileWritersWait(long bytesMax) {
        var millis = new AtomicLong();
        var isScarce = new AtomicBoolean();
        ServerOptions.Builder options =
                ServerOptions.builder()
                        .port(0)
                        .memoryBytes(16 << 20)
                        .clock(() -> Instant.ofEpochMilli(millis.get()));
        if (bytesMax > 0) {
            options.diskBytesMax(bytesMax);
        }
        try (LogKV store = LogKV.inMemory()) {
            InvocationHandler full =
                    (_, method, arguments) ->
                            switch (method.getName()) {
                                case "diskBytesMax" -> bytesMax;
                                case "headroomBytes" -> isScarce.get() ? BOUND / 16 : BOUND;
                                case "liveBytes" -> 0L;
                                default -> method.invoke(store, arguments);
                            };
            try (LogKVServer server = LogKVServer.start(proxy(full), options.build());
                    var first = new RespClient(server.address());
                    var second = new RespClient(server.address());
                    var client = new RespClient(server.address());
                    var writer = new RespClient(server.address())) {
                client.run("SETRANGE long 100000000 x");
                first.send("GET", "long").flush();
                second.send("GET", "long").flush();
                client.runUntil("PING", _ -> store.stats().snapshots() == 2);
                client.run("DEL long");
                isScarce.set(true);
                if (bytesMax > 0) {
                    client.runUntil(
                            "INFO clients",
                            info -> {
                                writer.send("SET", "k", "v").flush();
                                return info.contains("parked_clients:1");
                            });
                }

                client.runUntil(
                        "INFO stats",
                        info -> {
                            millis.set(millis.get() == 0 ? 1000 : 0); // too little for a stall
                            return info.contains("evicted_clients:2");
                        });
                assertThat(store.stats().snapshots()).isZero();
                assertThat(writer.run("SET k v")).isEqualTo("+OK");
            }
        }
    }

    @Test
    void options_thatCannotWork_areRefused() {
        assertThatThrownBy(() -> ServerOptions.builder().diskBytesMax(BOUND - 1))
                .hasMessageContaining("at least 32 MiB");
        assertThatThrownBy(() -> ServerOptions.builder().evictionPolicy("volatile-lfu"))
                .hasMessageContaining("use volatile-lru");
        assertThatThrownBy(() -> ServerOptions.builder().evictionPolicy("allkeys-lru").build())
                .hasMessageContaining("--max-disk");
        ServerOptions bounded = ServerOptions.builder().port(0).diskBytesMax(BOUND).build();
        try (LogKV unbounded = LogKV.inMemory()) {
            assertThatThrownBy(() -> LogKVServer.start(unbounded, bounded))
                    .hasMessageContaining("storeOptions()");
        }
    }

    private static LogKV proxy(InvocationHandler handler) {
        Class<?>[] type = {LogKV.class};
        return (LogKV) Proxy.newProxyInstance(type[0].getClassLoader(), type, handler);
    }
}
