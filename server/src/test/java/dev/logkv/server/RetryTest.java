package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.ColdStore;
import dev.logkv.server.testing.AclFiles;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests whose reads miss in every attempt, until they are read inline. */
@Timeout(120)
class RetryTest {
    private final LogKV store = LogKV.inMemory();
    private volatile boolean isCold;
    private volatile CompletableFuture<Boolean> mayLoad = CompletableFuture.completedFuture(true);
    private LogKVServer server;
    private RespClient client;

    @BeforeEach
    void start(@TempDir Path directory) {
        server =
                LogKVServer.start(
                        ColdStore.of(store, () -> isCold, () -> mayLoad.join()),
                        ServerOptions.builder()
                                .port(0)
                                .memoryBytes(16 << 20)
                                .aclFile(
                                        AclFiles.write(
                                                directory,
                                                "user default on nopass +@all -time ~* &*"))
                                .interpreter(_ -> new LineInterpreter())
                                .build());
        client = new RespClient(server.address());
    }

    @AfterEach
    void stop() {
        mayLoad.complete(true);
        client.close();
        server.close();
        store.close();
    }

    @Test
    void request_thatAlwaysMisses_parksAFewTimesAndIsCountedOnce() {
        client.run("SET k v");
        isCold = true;

        assertThat(client.run("GET k")).isEqualTo("v");

        assertThat(client.run("INFO all"))
                .containsPattern("total_parks:[1-4]\r")
                .doesNotContain("total_inline_reads:0\r")
                .contains("cmdstat_get:calls=1,", "keyspace_hits:1\r");
    }

    @Test
    void script_thatParks_leavesNoTraceOfItsAttempts() {
        client.run("CONFIG SET slowlog-log-slower-than 0");
        try (var subscriber = new RespClient(server.address())) {
            subscriber.run("SUBSCRIBE c");
            isCold = true;

            String script = "PUBLISH c once\nSELECT 99\nTIME\nSELECT 1\nINCR n";
            assertThat(client.call("EVAL", script, 0)).isEqualTo(":1");

            client.run("PUBLISH c end");
            assertThat(subscriber.read()).isEqualTo("[message, c, once]");
            assertThat(subscriber.read()).isEqualTo("[message, c, end]");
        }
        assertThat(client.run("INFO all"))
                .doesNotContain("total_parks:0\r")
                .contains("cmdstat_eval:calls=1,", "cmdstat_select:calls=2,", "failed_calls=1")
                .contains("cmdstat_incr:calls=1,", "errorstat_ERR:count=2\r", "db1:keys=1,");
        assertThat(client.run("ACL LOG")).startsWith("[[count, :1,");
        assertThat(client.run("SLOWLOG GET -1")).containsOnlyOnce("[SELECT, 99]");
    }

    @Test
    void exec_afterACommandThatCannotBeUndone_readsInline() {
        String sha = client.run("SCRIPT LOAD PING");
        List.of("MULTI", "SCRIPT EXISTS " + sha, "SCRIPT FLUSH", "INCR n", "INFO commandstats")
                .forEach(client::run);
        isCold = true;

        assertThat(client.run("EXEC")).startsWith("[[:1], +OK, :1,").contains("incr:calls=1,");

        assertThat(client.run("INFO stats")).contains("total_parks:0\r");
    }

    @Test
    void blockedClient_whoseCommandMisses_isServedBeforeTheNextCommand() {
        try (var blocked = new RespClient(server.address())) {
            blocked.send("BLMOVE", "from", "to", "LEFT", "LEFT", 0).flush();
            client.runUntil("INFO clients", info -> info.contains("blocked_clients:1\r"));
            isCold = true;

            client.send("MULTI").send("RPUSH", "from", "x").send("EXEC").send("LPOP", "from");

            assertThat(IntStream.range(0, 4).mapToObj(_ -> client.read()))
                    .containsExactly("+OK", "+QUEUED", "[:1]", "nil");
            assertThat(blocked.read()).isEqualTo("x");
        }
    }

    @Test
    void swap_withAWatchedKeyThatMisses_failsTheTransaction() {
        List.of("SELECT 1", "SET k v", "SELECT 0", "WATCH k").forEach(client::run);
        isCold = true;

        List.of("SWAPDB 0 1", "MULTI").forEach(client::run);

        assertThat(client.run("EXEC")).isEqualTo("*nil");
    }

    @Test
    void pipeline_beyondTheInputLimit_isSlowedDownWhileParked() {
        int count = 2000;
        mayLoad = new CompletableFuture<>();
        isCold = true;
        try (var writer = new RespClient(server.address())) {
            String value = "x".repeat(2000);
            var sending =
                    CompletableFuture.runAsync(() -> {
                        IntStream.range(0, count).forEach(_ -> writer.send("SET", "k", value));
                        writer.flush();
                    });
            client.runUntil("INFO clients", info -> info.contains("parked_clients:1\r"));
            IntStream.range(0, 200).forEach(_ -> client.run("PING")); // the loop polls each time
            isCold = false;
            mayLoad.complete(true);

            sending.join();
            assertThat(IntStream.range(0, count).mapToObj(_ -> writer.read())).containsOnly("+OK");
        }
    }

    @Test
    void lookAhead_stopsAtACommandThatChangesTheLimits() {
        client.run("CONFIG SET proto-max-bulk-len 1048576");
        isCold = true;

        client.send("GET", "k").send("CONFIG", "SET", "proto-max-bulk-len", 1_100_000);
        client.send("STRLEN", "x".repeat(1_050_000));

        assertThat(List.of(client.read(), client.read(), client.read()))
                .containsExactly("nil", "+OK", ":0");
    }
}
