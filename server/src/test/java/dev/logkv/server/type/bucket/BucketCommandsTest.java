package dev.logkv.server.type.bucket;

import static dev.logkv.build.Utf8.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the {@code KV.*} commands, beside a host program that uses the same buckets. */
class BucketCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void scan_ofABucketThatTheLibraryWrote_appliesEveryOption() {
        for (String key : List.of("a1", "a2", "a3", "b1")) {
            server.store().bucket("trades").put(bytes(key), bytes("v" + key));
        }

        server.expect("KV.BUCKETS", "[trades]");
        server.expect("KV.SCAN trades REV LIMIT 2", "[b1, vb1, a3, va3]");
        server.expect("KV.SCAN trades PREFIX a AFTER a1", "[a2, va2, a3, va3]");
        server.expect("KV.SCAN trades AFTER a3 REV PREFIX a FROM a2", "[a2, va2]");
        server.expect("KV.SCAN trades TO z PREFIX a TO a2", "[a1, va1]");
        server.expect("KV.SCAN trades FROM b TO a", "[]");
        server.expect("KV.SCAN trades LIMIT 0", "[]");
        server.expect("KV.SCAN trades LIMIT", "-ERR syntax error");
    }

    @Test
    void scan_withExpiry_addsTheDeadlinesOfStoredAndPendingEntries() {
        server.run("KV.PUT b a 1 PXAT 99000000000001");
        server.run("KV.PUT b b 2");
        List.of("MULTI", "KV.PUT b c 3 PXAT 99000000000003", "KV.PUT b d 4", "KV.SCAN b WITHEXPIRY")
                .forEach(server::run);

        server.expect(
                "EXEC",
                "[+OK, +OK, [a, 1, :99000000000001, b, 2, :-1, c, 3, :99000000000003, d, 4, :-1]]");
    }

    @Test
    void transaction_withBucketAndRedisCommands_seesItsOwnWrites() {
        server.run("KV.PUT b a 1");
        List.of(
                        "MULTI",
                        "KV.PUT b c 3",
                        "KV.DELRANGE b FROM a",
                        "KV.PUT b b 2",
                        "KV.PUT new k v",
                        "INCR n",
                        "KV.SCAN b",
                        "KV.BUCKETS")
                .forEach(server::run);

        server.expect("EXEC", "[+OK, +OK, +OK, +OK, :1, [b, 2], [b, new]]");
        assertThat(server.store().bucket("b").get(bytes("b"))).isEqualTo(bytes("2"));
        assertThat(server.entries("b")).isEqualTo(1);
    }

    @Test
    void conditionalWrites_whoseConditionFails_changeNothing() {
        server.expect("KV.PUT b k 1 XX", "nil");
        server.expect("KV.PUT b k 1 NX", "+OK");
        server.expect("KV.PUT b k 2 NX", "nil");
        server.expect("KV.CAS b k 2 3", ":0");
        server.expect("KV.CAS b k 1 3", ":1");
        server.expect("KV.CAS b k 1", ":0");
        server.expect("KV.GET b k", "3");
        server.expect("KV.CAS b k 3", ":1");
        server.expect("KV.DEL b k", ":0");
    }

    @Test
    void put_withATimeToLive_storesAnAbsoluteExpiry() {
        server.expect("KV.PUT b k v EX 9000000000", "+OK");
        assertThat(server.store().bucket("b").entry(bytes("k")).expiry())
                .isEqualTo(
                        Instant.ofEpochMilli(TestServer.START_MILLIS).plusSeconds(9_000_000_000L));

        server.expect("KV.PUT b k v PXAT 1", "+OK");
        server.expect("KV.GET b k", "nil");
    }

    @Test
    void readsAndDeletes_ofAMissingBucket_doNotCreateIt() {
        server.expect("KV.GET none k", "nil");
        server.expect("KV.DEL none k", ":0");
        server.expect("KV.DELRANGE none PREFIX k", "+OK");

        assertThat(server.store().findBucket("none")).isNull();
    }

    @Test
    void flushall_besideOrdinaryBuckets_leavesThem() {
        server.client().call("KV.PUT", "", "k", "v");
        server.run("SET k redis");
        server.run("FLUSHALL");

        assertThat(server.store().get(bytes("k"))).isEqualTo(bytes("v"));
        assertThat(server.client().list("KV.BUCKETS")).containsExactly("");
    }

    @Test
    void invalidNamesAndKeys_inAPipeline_failAlone() {
        RespClient client = server.client();
        client.send("KV.PUT", "redis.keys", "k", "v")
                .send("KV.PUT", "b", "k".repeat(65_536), "v")
                .send("KV.PUT", "b".repeat(256), "k", "v")
                .send("KV.PUT", new byte[] {(byte) 0xff}, "k", "v")
                .send("KV.PUT", "b", "k", "v");

        assertThat(Stream.generate(client::read).limit(5))
                .containsExactly(
                        "-ERR the bucket 'redis.keys' is reserved for Redis keys",
                        "-ERR the key is 65,536 bytes; must be at most 65,535",
                        "-ERR the bucket name is 256 bytes; must be at most 255",
                        "-ERR the bucket name is not valid UTF-8",
                        "+OK");
    }

    @Test
    void reads_whileTheStoresClockLags_hideEntriesFromTheirDeadlineOn() {
        List.of("KV.PUT b a 1 PX 10", "KV.PUT b b 2 PX 11", "KV.PUT b c 3 PX 10", "KV.PUT b d 4")
                .forEach(server::run);
        server.store()
                .put(bytes("k"), bytes("v"), Instant.ofEpochMilli(TestServer.START_MILLIS + 10));
        server.advance(9);
        server.expect("KV.GET b a", "1");
        server.expect("KV.SCAN b", "[a, 1, b, 2, c, 3, d, 4]");
        server.expect("KV.BUCKETS", "[, b]");

        server.advance(1);

        server.expect("KV.GET b a", "nil");
        server.expect("KV.GET b b", "2");
        server.expect("KV.SCAN b", "[b, 2, d, 4]");
        server.expect("KV.SCAN b REV LIMIT 2", "[d, 4, b, 2]");
        server.expect("KV.BUCKETS", "[b]");
        assertThat(server.entries("b")).isEqualTo(4);
    }

    @Test
    void conditionalWrites_whileTheStoresClockLags_findExpiredEntriesAbsent() {
        List.of("KV.PUT b a 1 PX 10", "KV.PUT b b 2 PX 10", "KV.PUT b c 3").forEach(server::run);
        server.advance(10);

        server.expect("KV.CAS b a 1 5", ":0");
        server.expect("KV.PUT b a 5 XX", "nil");
        server.expect("KV.DEL b a b c", ":1");
        List.of("MULTI", "KV.SCAN b", "KV.PUT b b 6 NX", "KV.SCAN b").forEach(server::run);
        server.expect("EXEC", "[[], +OK, [b, 6]]");
    }

    @Test
    void bucket_thatTheHostDrops_isCreatedAgain() {
        server.run("KV.PUT b old v");
        server.store().dropBucket("b");

        server.expect("KV.PUT b new v", "+OK");
        server.expect("KV.SCAN b", "[new, v]");
    }
}
