package dev.logkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.Bucket;
import dev.logkv.LogKVException;
import dev.logkv.build.GoldenArchive;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the layout of docs/format/server.md. The golden store of a version is never replaced;
 * {@link #main} writes one for a new version.
 */
@Tag("slow")
@Tag("portable")
class LayoutTest {
    private static final long NOW = TestServer.START_MILLIS;
    private static final String LONG = "n".repeat(600);
    private static final String PAGES = "0123456789".repeat(2000);
    private static final int LARGE = 3000;

    @TempDir Path directory;

    public static void main(String[] args) throws IOException {
        Path store = Files.createTempDirectory("golden");
        try (LogKVServer server = start(store, NOW);
                RespClient client = new RespClient(server.address())) {
            fill(client);
            server.store().flush();
            client.run("SET unflushed in-the-log");
        }
        GoldenArchive.pack(store, Path.of(args[0]));
    }

    @Test
    void goldenStore_ofVersion1_hasEveryValue() throws IOException {
        GoldenArchive.unpack("server-1.zip", directory);

        try (LogKVServer server = start(directory, NOW);
                RespClient client = new RespClient(server.address())) {
            assertThat(client.run("DBSIZE")).isEqualTo(":14");
            assertThat(client.list("MGET", "string", "unflushed", LONG, "pages"))
                    .containsExactly("4411.99", "in-the-log", "long", PAGES);
            assertThat(client.run("PEXPIRETIME session")).isEqualTo(":" + (NOW + 1000));
            assertThat(client.run("BITCOUNT sparse 12499999 -1")).isEqualTo(":1");
            assertThat(client.run("HGETALL small-hash")).isEqualTo("[b, 1, a, 2]");
            assertThat(client.run("SMEMBERS small-set")).isEqualTo("[1, 2]");
            assertThat(client.run("ZRANGE small-zset 0 -1 WITHSCORES"))
                    .isEqualTo("[b, -1.5, a, inf]");
            assertThat(client.run("LRANGE small-list 0 -1")).isEqualTo("[b, a]");
            assertThat(client.list("LRANGE", "list", 0, -1)).isEqualTo(members());
            assertThat(client.list("ZRANGE", "zset", 0, -1)).isEqualTo(members());
            assertThat(client.list("HKEYS", "hash"))
                    .hasSameSizeAs(members())
                    .hasSameElementsAs(members());
            assertThat(client.call("HGET", "hash", LONG)).isEqualTo(Integer.toString(LARGE));
            assertThat(client.call("ZSCORE", "zset", "m0")).isEqualTo("-1000");
            assertThat(client.call("SISMEMBER", "set", LONG)).isEqualTo(":1");
            assertThat(client.list("SPOP", "set", LARGE))
                    .doesNotHaveDuplicates()
                    .hasSize(LARGE)
                    .isSubsetOf(new HashSet<>(members()));
            client.run("SELECT 7");
            assertThat(client.run("KEYS *")).isEqualTo("[swapped]");
        }
    }

    @Test
    void goldenStore_ofVersion1_acceptsWritesAndExpiresItsKeys() throws IOException {
        GoldenArchive.unpack("server-1.zip", directory);

        try (LogKVServer server = start(directory, NOW + 2000);
                RespClient client = new RespClient(server.address())) {
            client.runUntil("DBSIZE", ":13"::equals);
            client.call("SET", "new-pages", "x".repeat(PAGES.length()));
            assertThat(client.run("GET pages")).isEqualTo(PAGES);
            assertThat(client.run("DEL pages new-pages sparse hash set zset list")).isEqualTo(":7");
            assertThat(server.store().bucket(Layout.ELEMENTS).first()).isNull();
            assertThat(server.store().bucket(Layout.SCORES).first()).isNull();
        }
    }

    @Test
    void entry_ofAString_hasTheDocumentedBytes() {
        try (LogKVServer server = start(directory, NOW)) {
            server.execute("SET", "foo", "bar", "PXAT", Long.toString(0x1_0000_0000_00ffL));

            var entry = server.store().bucket(Layout.KEYS).first();
            assertThat(ByteBuffer.wrap(entry.key()).getLong() >>> 39)
                    .as("partition and slot")
                    .isEqualTo(12_182);
            assertThat(Text.of(entry.key())).hasSize(11).endsWith("foo");
            assertThat(HexFormat.of().formatHex(entry.value()))
                    .isEqualTo("11" + "00010000000000ff" + "03" + "626172");
        }
    }

    @Test
    void start_onANewerLayout_isRefused() {
        try (LogKVServer server = start(directory, NOW)) {
            Bucket state = server.store().bucket(Layout.STATE);
            state.put(
                    Text.bytes("layout"),
                    ByteBuffer.wrap(state.get(Text.bytes("layout"))).putInt(8, 6).array());
        }

        assertThatThrownBy(() -> start(directory, NOW))
                .isInstanceOf(LogKVException.UnsupportedFormat.class)
                .hasMessageContaining("version 6");
    }

    private static void fill(RespClient client) {
        List.of(
                        "SET string 4411.99",
                        "SET session s PX 1000",
                        "SET pages " + PAGES,
                        "SET " + LONG + " long",
                        "SETBIT sparse 99999999 1",
                        "HSET small-hash b 1 a 2",
                        "SADD small-set 2 1",
                        "ZADD small-zset inf a -1.5 b",
                        "LPUSH small-list a b",
                        "SELECT 3",
                        "SET swapped s",
                        "SWAPDB 3 7",
                        "SELECT 0")
                .forEach(client::run);
        List<String> members = members();
        for (int i = 0; i < members.size(); i++) {
            client.call("HSET", "hash", members.get(i), i);
            client.call("SADD", "set", members.get(i));
            client.call("ZADD", "zset", i - 1000, members.get(i));
        }
        members.subList(0, LARGE / 2)
                .reversed()
                .forEach(member -> client.call("LPUSH", "list", member));
        members.subList(LARGE / 2, members.size())
                .forEach(member -> client.call("RPUSH", "list", member));
    }

    private static List<String> members() {
        return Stream.concat(
                        IntStream.range(0, LARGE).mapToObj(i -> "m" + i + ".".repeat(i % 20)),
                        Stream.of(LONG))
                .toList();
    }

    static LogKVServer start(Path store, long millis) {
        return LogKVServer.start(
                store,
                ServerOptions.builder().port(0).clock(() -> Instant.ofEpochMilli(millis)).build());
    }
}
