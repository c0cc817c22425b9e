package dev.logkv.server.type.hash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import dev.logkv.testkit.RespClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FieldExpiryCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void commands_validAndInvalid_replyAsRedisDoes() {
        Transcript.expect(
                server,
                """
                HSET k a 1 b 2 c 3 => :3
                HPEXPIRE k 1001 FIELDS 2 a z => [:1, :-2]
                HTTL k FIELDS 3 a b z => [:2, :-1, :-2]
                HEXPIRETIME k FIELDS 1 a => [:1800000002]
                HEXPIRE k 5 FIELDS 2 a b GT => [:1, :0]
                HEXPIRE k 9 LT FIELDS 2 a b => [:0, :1]
                HEXPIRE k 7 XX FIELDS 2 b c => [:1, :0]
                HEXPIREAT k 0 NX FIELDS 2 b c => [:0, :2]
                HINCRBYFLOAT k a 0.5 => 1.5
                HSETEX k FXX KEEPTTL FIELDS 1 b 4 => :1
                HPTTL k FIELDS 2 a b => [:5000, :7000]
                HSETEX k FNX FIELDS 2 z 1 a 1 => :0
                HSETEX k FXX FIELDS 2 a 1 z 1 => :0
                HSETEX k FIELDS 1 b 5 => :1
                HGETEX k FIELDS 2 a z => [1.5, nil]
                HPERSIST k FIELDS 3 a b z => [:1, :-1, :-2]
                HGETDEL k FIELDS 3 a a b => [1.5, nil, 5]
                EXISTS k => :0
                HEXPIRE k -1 FIELDS 1 a => -ERR invalid expire time, must be >= 0
                HPEXPIREAT k 70368744177664 FIELDS 1 a => -ERR invalid expire time in 'hpexpireat' command
                HEXPIRE k 1 NX XX FIELDS 1 a => -ERR Multiple condition flags specified
                HEXPIRE k 1 NX XX GT => -ERR missing FIELDS argument
                HEXPIRE k 1 FIELDS 1 a b => -ERR unknown argument: b
                HSETEX k FIELDS 2147483647 a b => -ERR wrong number of arguments
                HGETEX k FIELDS 1 a EX => -ERR missing expire time
                HTTL k FIELDS 2 a => -ERR The `numfields` parameter must match the number of arguments
                SET s 1 => +OK
                HTTL s FIELDS 1 a => WRONGTYPE
                """);
    }

    @Test
    void error_thatQuotesLineBreaks_dropsTheLastOnesAsRedisDoes() {
        assertThat(server.client().call("HGETEX", "k", "FIELDS", 1, "a", "b\r\nc\r\n"))
                .isEqualTo("-ERR unknown argument: b  c");
        assertThat(server.client().call("EXPIRE", "k", 1, "b\n"))
                .isEqualTo("-ERR Unsupported option b");
    }

    @Test
    void commands_thatChangeAField_notify() {
        Transcript.expectEvents(
                server,
                """
                HSETEX k EX 9 FIELDS 3 a 1 b 2 c 3 => [hset k, hexpire k]
                HEXPIRE k 5 NX FIELDS 1 a => []
                HEXPIRE k 5 FIELDS 2 a b => [hexpire k]
                HPERSIST k FIELDS 1 a => [hpersist k]
                HGETEX k PERSIST FIELDS 1 a => []
                HGETEX k PERSIST FIELDS 1 b => [hpersist k]
                HEXPIRE k 0 FIELDS 1 a => [hdel k]
                HGETDEL k FIELDS 2 b c => [hdel k, del k]
                HSETEX k EX 0 FIELDS 1 a 1 => [hset k, hdel k, del k]
                """);
    }

    @Test
    void reads_duringAPause_hideExpiredFieldsWithoutWriting() {
        server.run("HSETEX k PX 10 FIELDS 2 a 9 b 2");
        server.run("HSET k b 2");
        server.run("HSETEX gone PX 10 FIELDS 1 a 1");
        server.run("HSET j a 5");
        server.run("RPUSH list j k");
        server.run("WATCH k");
        server.run("CLIENT PAUSE 100000 WRITE");
        long sequence = server.store().stats().sequence();
        server.advance(11);

        Transcript.expect(
                server,
                """
                MULTI => +OK
                EXEC => *nil
                HLEN k => :1
                HGETALL k => [b, 2]
                HSCAN k 0 => [0, [b, 2]]
                HRANDFIELD k -4 => [b, b, b, b]
                HTTL k FIELDS 1 a => [:-2]
                SORT_RO list BY *->a GET *->a => [nil, 5]
                EXISTS gone => :0
                KEYS g* => []
                """);
        assertThat(server.store().stats().sequence()).isEqualTo(sequence);
    }

    @Test
    void sweep_manyFields_deletesThemInStepsAndThenTheKey() {
        var request = new ArrayList<Object>(List.of("HSETEX", "k", "PX", 10, "FIELDS", 2000));
        for (int i = 0; i < 2000; i++) {
            request.addAll(List.of("f".repeat(200) + i, i));
        }
        server.client().call(request.toArray());
        server.run("HSETEX k PX 20 FIELDS 1 last 1");
        server.run("CONFIG SET notify-keyspace-events KA");
        RespClient subscriber = server.connect();
        subscriber.run("SUBSCRIBE __keyspace@0__:k");

        server.advance(11);
        assertThat(List.of(subscriber.read(), subscriber.read()))
                .allMatch(event -> event.endsWith("hexpired]"));
        assertThat(server.run("INFO"))
                .contains("expired_subkeys:2000\r", "expires=0,avg_ttl=0,subexpiry=1");
        assertThat(server.elements()).isEqualTo(3);

        server.advance(10);
        assertThat(subscriber.read()).endsWith("hexpired]");
        assertThat(subscriber.read()).endsWith("del]");
        assertThat(server.elements() + server.entries("redis.expiry")).isZero();
    }

    @Test
    void sweep_keysThatWereMovedOrReplaced_leavesNothing() {
        Transcript.expect(
                server,
                """
                HSETEX flushed PX 99 FIELDS 1 a 1 => :1
                FLUSHDB => +OK
                HSETEX replaced PX 99 FIELDS 1 a 1 => :1
                SET replaced 1 PX 10 => +OK
                HSETEX k PX 10 FIELDS 1 a 1 => :1
                PEXPIRE k 10 => :1
                PERSIST k => :1
                COPY k copy => :1
                RENAME k renamed => +OK
                MOVE copy 1 => :1
                SWAPDB 1 2 => +OK
                """);
        server.advance(11);
        server.client().runUntil("INFO keyspace", info -> !info.contains("db"));
        assertThat(server.elements() + server.entries("redis.expiry")).isZero();
    }
}
