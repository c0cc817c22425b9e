package dev.logkv.lua;

import static dev.logkv.build.Needs.Capability.LUA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.Compression;
import dev.logkv.LogKV;
import dev.logkv.build.Needs;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests scripts that write more than a commit takes, and those on a full store. */
@Tag("slow")
@Needs(LUA)
class LargeScriptTest {
    private static final String FILL =
            "for i = 1, ARGV[1] do redis.call('set', ARGV[2] .. i, i) end";

    @RegisterExtension
    final TestServer server = new TestServer(options -> options.scripts(true).memoryBytes(4 << 20));

    @Test
    void script_pastTheLimitForWrites_isAppliedOrUndoneAsAWhole() {
        RespClient client = server.client();
        RespClient watcher = server.connect();
        watcher.run("WATCH k9000");
        assertThat(client.call("EVAL", FILL, 0, 10_000, "k")).isEqualTo("nil");
        watcher.run("MULTI");
        assertThat(watcher.run("EXEC")).isEqualTo("*nil");

        String clear = "for i = 1, 10000 do redis.call('del', 'k' .. i) end ";
        assertThat(client.call("EVAL", clear + "return string.rep('x', 1000000)", 0))
                .startsWith("-");
        server.expect("DBSIZE", ":10000");
        server.expect("GET k7", "7");

        assertThat(client.call("EVAL", clear, 0)).isEqualTo("nil");
        server.expect("DBSIZE", ":0");
    }

    @Test
    void transaction_ofManyScripts_passesTheLimitTogether() {
        server.run("MULTI");
        IntStream.range(0, 20)
                .forEach(i -> server.client().call("EVAL", FILL, 0, 200 * i, i + ":"));

        assertThat(server.client().list("EXEC")).hasSize(20).containsOnly("nil");
        server.expect("DBSIZE", ":38000");
    }

    @Test
    void script_atTheDiskBound_runsIfItDeletesFirstOrAllowsThat(@TempDir Path directory) {
        ServerOptions options =
                ServerOptions.builder()
                        .port(0)
                        .compression(Compression.NONE)
                        .diskBytesMax(32 << 20)
                        .build();
        try (LogKVServer bounded = LogKVServer.start(directory, options);
                var client = new RespClient(bounded.address())) {
            String value = "v".repeat(64 << 10);
            int count = 0;
            while (client.call("SET", count, value).equals("+OK")) {
                count++;
            }
            String add = "return redis.call('incr', 'n')";

            assertThat(client.call("EVAL", add, 0)).startsWith("-OOM");
            assertThat(client.call("EVAL", "#!lua flags=allow-oom\n" + add, 0)).isEqualTo(":1");
            assertThat(client.call("EVAL", "redis.call('rename', 0, 'x') " + add, 0))
                    .isEqualTo(":2");
            assertThat(client.call("EVAL", "redis.call('del', 1) " + add, 0)).isEqualTo(":3");
        }
    }

    @Test
    void script_onAFullDisk_addsOnlyALittleAndOnlyIfItLeavesFewerKeys() {
        var isFull = new AtomicBoolean();
        try (LogKV store = LogKV.inMemory();
                LogKVServer full =
                        DecoratedServer.startWithRoom(
                                store,
                                ServerOptions.builder().port(0).scripts(true).build(),
                                () -> !isFull.get());
                var client = new RespClient(full.address())) {
            client.run("MSET a 1 b 2 n 0");
            isFull.set(true);
            String replace = "redis.call('del', 'a') return redis.call('set', KEYS[1], ARGV[1])";

            assertThat(client.call("EVAL", replace, 1, "new", 1)).startsWith("-DISKFULL");
            assertThat(client.call("EVAL", replace, 1, "n", "v".repeat(5000)))
                    .startsWith("-DISKFULL");
            assertThat(client.call("EVAL", replace, 1, "n", 1)).isEqualTo("+OK");
        }
    }
}
