package dev.logkv.server.type.generic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.string.StringValue;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the commands on keys and databases, and expiry. */
@Tag("slow")
@Tag("portable")
class KeyCommandsTest {
    private static final String LARGE = "x".repeat(40 * StringValue.PAGE_BYTES);

    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void key_afterItsDeadline_staysGoneWhenTheClockGoesBack() {
        server.run("SET k v PX 100");
        server.advance(100);
        server.expect("GET k", "v");
        server.advance(1);
        server.expect("GET k", "nil");

        server.advance(-50);
        server.restart();

        server.expect("GET k", "nil");
        server.expect("DBSIZE", ":0");
    }

    @Test
    void time_afterAReadingFarInTheFuture_followsTheClockAgain() {
        server.advance(1_000_000_000);
        server.run("PING");
        server.advance(-1_000_000_000);

        server.run("SET k v PX 100");
        server.expect("PEXPIRETIME k", ":" + (TestServer.START_MILLIS + 100));
        server.advance(101);
        server.expect("EXISTS k", ":0");
    }

    @Test
    void sweep_ofKeysThatNoCommandTouches_deletesThemInEveryDatabase() {
        RespClient client = server.client();
        int keys = 5000;
        for (int i = 0; i < keys; i++) {
            client.send("SET", "k" + i, "v", "PX", 10 + i % 7);
        }
        IntStream.range(0, keys).forEach(_ -> client.read());
        server.run("SET later v PX 1000");
        server.run("SELECT 3");
        client.call("SET", "n".repeat(100_000), LARGE, "PX", 10);

        server.advance(100);

        client.runUntil("DBSIZE", ":0"::equals);
        server.run("SELECT 0");
        client.runUntil("DBSIZE", ":1"::equals);
        assertThat(server.entries("redis.keys")).isEqualTo(1);
        assertThat(server.entries("redis.expiry")).isEqualTo(1);
        assertThat(server.elements()).isZero();
    }

    @Test
    void expire_withConditions_comparesWithTheCurrentDeadline() {
        server.run("SET k v");
        server.expect("EXPIRE k 100 GT", ":0");
        server.expect("EXPIRE k 100 XX", ":0");
        server.expect("EXPIRE k 100 LT", ":1");
        server.expect("EXPIRE k 50 NX", ":0");
        server.expect("EXPIRE k 200 GT", ":1");
        server.expect("TTL k", ":200");
        server.expect("PERSIST k", ":1");
        assertThat(server.entries("redis.expiry")).isZero();
        server.expect("EXPIRE k -1", ":1");
        server.expect("TTL k", ":-2");
    }

    @Test
    void renameCopyAndMove_ofALargeValue_keepValueAndDeadlineAndLeakNothing() {
        server.client().call("SET", "a", LARGE, "EX", 100);
        server.client().call("SET", "b", LARGE + "b");
        server.expect("RENAMENX a b", ":0");
        server.expect("RENAME a b", "+OK");
        server.expect("COPY b c", ":1");
        server.expect("MOVE b 2", ":1");
        server.expect("KEYS *", "[c]");
        assertThat(server.elements()).isEqualTo(80);

        server.expect("FLUSHDB", "+OK");
        server.expect("SWAPDB 0 2", "+OK");
        server.restart();

        server.expect("GET b", LARGE);
        server.expect("TTL b", ":100");
        server.expect("DBSIZE", ":1");
        assertThat(server.elements()).isEqualTo(40);
        assertThat(server.entries("redis.expiry")).isEqualTo(1);
    }

    @Test
    void names_longerThanTheStoresKeys_areKeptApartAndListedInFull() {
        List<String> names =
                Stream.of(511, 512, 513, 70_000)
                        .flatMap(length ->
                                Stream.of("a", "b").map(end -> "n".repeat(length - 1) + end))
                        .toList();
        names.forEach(name ->
                server.client()
                        .call("SET", name, name.length() + name.substring(name.length() - 1)));

        assertThat(server.client().list("KEYS", "*")).containsExactlyInAnyOrderElementsOf(names);
        assertThat(server.client().call("GET", names.getLast())).isEqualTo("70000b");
    }

    @Test
    void scan_acrossRestartsAndWrites_returnsEveryStableKeyOnce() {
        Set<String> stable =
                IntStream.range(0, 500)
                        .mapToObj(i -> (i % 2 == 0 ? "{tag}s" : "s") + i)
                        .collect(Collectors.toSet());
        stable.forEach(name -> server.run("SET " + name + " v"));

        var found = new ArrayList<Object>();
        String cursor = "0";
        for (int page = 0; page == 0 || !cursor.equals("0"); page++) {
            var reply =
                    (RespClient.Aggregate)
                            server.client()
                                    .send("SCAN", cursor, "COUNT", 40, "MATCH", "*s*")
                                    .readTree();
            cursor = (String) reply.elements().getFirst();
            found.addAll(((RespClient.Aggregate) reply.elements().getLast()).elements());
            assertThat(Long.parseLong(cursor)).isLessThan(1L << 53);
            server.run("SET new" + page + " v");
            if (page == 3) {
                server.restart();
            }
        }

        assertThat(found).containsExactlyInAnyOrderElementsOf(stable);
    }

    @Test
    void randomkey_amongTaggedAndExpiredKeys_findsEveryLiveOneAndNoOther() {
        server.expect("RANDOMKEY", "nil");
        IntStream.range(0, 40)
                .forEach(i -> server.run("SET {t}" + i + " v PX " + (i < 20 ? 1 : 1000)));
        server.advance(2);

        var seen = new HashSet<String>();
        IntStream.range(0, 3000).forEach(_ -> seen.add(server.run("RANDOMKEY")));

        assertThat(seen)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(20, 40).mapToObj(i -> "{t}" + i).toList());
    }
}
