package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.DecoratedServer;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests layout 2's rank tree and undo records, in a golden store that {@link #main} has written.
 * Only releases up to 0.4.0 store the tree.
 */
class LargeKeyLayoutTest {
    private static final int MEMBERS = 2000;

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path path = Files.createTempDirectory("golden");
        var commitsLeft = new AtomicLong(Long.MAX_VALUE);
        try (LogKV store = LogKV.open(path);
                LogKVServer server =
                        DecoratedServer.start(
                                store,
                                ServerOptions.builder().port(0).build(),
                                60_000,
                                (effects, real) ->
                                        effects.buckets().isEmpty()
                                                        || commitsLeft.getAndDecrement() > 0
                                                ? real.commit(effects)
                                                : CompletableFuture.failedFuture(
                                                        new IOException("injected")));
                var client = new RespClient(server.address())) {
            IntStream.range(0, MEMBERS).forEach(i -> client.call("ZADD", "z", i, "m" + i));
            client.run("ZRANK z m950");
            client.run("ZRANK z m500"); // adds a key list
            commitsLeft.set(3);
            client.run("ZREMRANGEBYSCORE z 100 1200");
            store.flush();
        }
        GoldenArchive.pack(path, Path.of(args[0]));
    }

    @Test
    void goldenStore_withAnUnfinishedTrim_hasEveryMemberAtItsRank() throws IOException {
        GoldenArchive.unpack("server-2-large-keys.zip", directory);
        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.bucket(Layout.STATE).last().key()).startsWith(Text.bytes("undo"));
            assertThat(store.bucket(Layout.ELEMENTS).last().key()[Long.BYTES]).isEqualTo((byte) 3);
        }

        try (LogKVServer server = LayoutTest.start(directory, TestServer.START_MILLIS);
                var client = new RespClient(server.address())) {
            IntStream.range(0, MEMBERS).forEach(i -> client.send("ZRANK", "z", "m" + i));
            IntStream.range(0, MEMBERS).forEach(i -> assertThat(client.read()).isEqualTo(":" + i));

            client.run("ZADD z -1 m1000");
            assertThat(client.run("ZRANK z m950")).isEqualTo(":951");
        }

        // An earlier release must not find the outdated tree.
        try (LogKV store = LogKV.open(directory)) {
            assertThat(store.bucket(Layout.ELEMENTS).last().key()[Long.BYTES]).isZero();
            var keyspace = new Keyspace(new Overlay(store, Long.MAX_VALUE), 0);
            assertThat(keyspace.database(0).peek(Text.bytes("z")).body()).isEmpty();
        }
    }
}
