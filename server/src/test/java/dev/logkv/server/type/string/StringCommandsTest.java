package dev.logkv.server.type.string;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.build.Budget;
import dev.logkv.build.Effort;
import dev.logkv.server.resp.Text;
import dev.logkv.server.testing.TestServer;
import dev.logkv.server.type.Transcript;
import dev.logkv.testkit.RespClient;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests strings, counters and bits, inline and in pages. */
@Tag("slow")
@Tag("portable")
class StringCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void set_withConditionsAndDeadlines_appliesThem() {
        server.expect("SET k 1 XX", "nil");
        server.expect("SET k 1 NX PX 1500", "+OK");
        server.expect("SET k 2 NX GET", "1");
        server.expect("SET k 3 KEEPTTL GET", "1");
        server.expect("PTTL k", ":1500");
        server.expect("INCRBY k 4", ":7");
        server.expect("TTL k", ":2");
        server.expect("GETSET k 8", "7");
        server.expect("TTL k", ":-1");
        server.expect("SET k 1 EX 0", "-ERR invalid expire time in 'set' command");
        server.expect("SET k 1 EX 1 PX 1", "-ERR syntax error");
        server.expect("MSETNX other 1 k 2", ":0");
        server.expect("MGET other k", "[nil, 8]");
        server.expect("GETDEL k", "8");
        server.expect("DBSIZE", ":0");
    }

    @Test
    void setIfeq_writesOnlyOverTheExpectedValue() {
        Transcript.expect(
                server,
                """
                SET k a IFEQ a => nil
                SET k a => +OK
                SET k b IFEQ x GET => a
                SET k b IFEQ a PX 50 => +OK
                SET k c IFEQ b KEEPTTL GET => b
                PTTL k => :50
                SET k d IFEQ c XX => -ERR syntax error
                SET k d IFEQ => -ERR syntax error
                GETEX k IFEQ c => -ERR syntax error
                RPUSH l a => :1
                SET l b IFEQ a => WRONGTYPE
                """);
        assertThat(server.client().call("SET", "absent", "v", "IFEQ", "")).isEqualTo("nil");
        String page = "x".repeat(StringValue.PAGE_BYTES);
        server.run("SET k " + page + "a");
        server.expect("SET k v IFEQ " + page + "b", "nil");
        server.expect("SET k v IFEQ " + page + "a", "+OK");
    }

    @Test
    void set_otherConditions_compareTheValueOrItsDigest() {
        Transcript.expect(
                server,
                """
                SET k A IFDEQ d0d496e05c553485 => nil
                SET k B IFNE B => +OK
                SET k A IFNE B GET => B
                SET k A IFDNE 74d3766ca02423f3 => nil
                SET k A IFDEQ 74D3766CA02423F3 => +OK
                SET k B IFDNE 74d3766ca02423f3 GET => A
                SET k A IFDEQ 12 GET => -ERR must be exactly 16 hexadecimal characters
                SET k A IFEQ B IFNE A => -ERR syntax error
                SET k A NX IFNE A => -ERR syntax error
                GET k => B
                """);
    }

    @Test
    void delex_withACondition_deletesOnlyAStringThatMeetsIt() {
        Transcript.expect(
                server,
                """
                DELEX k IFNE A => :0
                MSET k A j B => +OK
                DELEX k IFEQ B => :0
                DELEX k IFDNE d0d496e05c553485 => :0
                DELEX k IFEQ => -ERR wrong number of arguments for 'delex' command
                DELEX k IF A => -ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE
                DELEX k IFEQ A => :1
                DELEX j IFDEQ 74d3766ca02423f3 => :1
                RPUSH l A => :1
                DELEX l IFNE A => -ERR Key should be of string type if conditions are specified
                DELEX l => :1
                DBSIZE => :0
                """);
    }

    @Test
    void delifeq_deletesOnlyAnEqualString() {
        Transcript.expectEvents(
                server,
                """
                DELIFEQ k A => []
                SET k A => [set k]
                DELIFEQ k a => []
                DELIFEQ k A => [del k]
                """);
        Transcript.expect(
                server,
                """
                SET k A => +OK
                DELIFEQ k AA => :0
                DELIFEQ k A => :1
                DELIFEQ k A => :0
                RPUSH k A => :1
                DELIFEQ k A => WRONGTYPE
                """);
    }

    /** The digests are those of Redis 8.8. */
    @Test
    void digest_ofInlineAndPagedStringsWithGaps_isXxh3() {
        server.client().call("SET", "empty", "");
        Transcript.expect(
                server,
                """
                DIGEST k => nil
                DIGEST empty => 2d06800538d394c2
                SET k A => +OK
                DIGEST k => d0d496e05c553485
                SETRANGE k 30000 B => :30001
                DIGEST k => 6c288ce2248a5fdd
                RPUSH l A => :1
                DIGEST l => WRONGTYPE
                """);
    }

    @Test
    void msetex_setsAllKeysOrNone() {
        Transcript.expect(
                server,
                """
                MSETEX 2 a 1 b 2 NX PX 50 => :1
                MSETEX 2 c 3 b 3 NX => :0
                MSETEX 2 a 3 c 3 XX => :0
                MSETEX 2 b 4 c 5 KEEPTTL => :1
                MGET a b c => [1, 4, 5]
                PTTL b => :50
                MSETEX 1 b 6 => :1
                PTTL b => :-1
                MSETEX 0 a 1 => -ERR invalid numkeys value
                MSETEX 2 a 1 b => -ERR wrong number of key-value pairs
                MSETEX 1 a 1 GET => -ERR syntax error
                MSETEX 1 a 1 EX 0 => -ERR invalid expire time in 'msetex' command
                COMMAND GETKEYS MSETEX 2 a 1 b 2 EX 5 => [a, b]
                """);
    }

    @Test
    void conditionalWrites_haveEventsOnlyIfTheyWrite() {
        Transcript.expectEvents(
                server,
                """
                MSETEX 2 k A j B EX 9 => [expire k, set k, expire j, set j]
                MSETEX 1 k B NX => []
                SET k B IFNE A => []
                DELEX k IFNE A => []
                DELEX k IFEQ A => [del k]
                """);
    }

    @Test
    void counters_atTheirLimits_failAndKeepTheValue() {
        server.expect("SET n 9223372036854775806", "+OK");
        server.expect("INCR n", ":9223372036854775807");
        server.expect("INCR n", "-ERR increment or decrement would overflow");
        server.expect("INCRBYFLOAT n inf", "-ERR increment would produce NaN or Infinity");
        server.expect("GET n", "9223372036854775807");
        server.expect("SET price 4411.99", "+OK");
        server.expect("INCR price", "-ERR value is not an integer or out of range");
        server.expect("INCRBYFLOAT price 0.01", "4412");
    }

    @Test
    void setbit_farIntoAString_storesOnlyThePagesThatItTouches() {
        server.expect("SETBIT users 4294967295 1", ":0");
        server.expect("SETBIT users 7 1", ":0");

        server.expect("STRLEN users", ":536870912");
        int counted = Effort.of(100_000, StringValue.BYTES_MAX - 1); // bytes at either end
        server.expect("BITCOUNT users 0 " + (counted - 1), ":1");
        server.expect("BITCOUNT users -" + counted + " -1", ":1");
        server.expect("BITCOUNT users -" + 8L * counted + " -2 BIT", ":0");
        server.expect("SETBIT few 100000 1", ":0");
        server.expect("BITCOUNT few", ":1");
        server.expect("DEL few", ":1");
        server.expect("GETBIT users 4294967295", ":1");
        server.expect(
                "APPEND users x", "-ERR string exceeds maximum allowed size (proto-max-bulk-len)");
        assertThat(server.elements()).isEqualTo(2);
    }

    @Test
    void randomEdits_acrossPageBoundaries_matchAnArray() {
        var random = new Random(Effort.seed(7));
        RespClient client = server.client();
        var model = new StringBuilder();
        Budget budget = Budget.start(600);
        for (int step = 0; budget.allows(step); step++) {
            byte[] bytes =
                    new byte
                            [1
                                    + random.nextInt(
                                            random.nextBoolean()
                                                    ? 20
                                                    : 3 * StringValue.PAGE_BYTES)];
            random.nextBytes(bytes);
            int offset =
                    Math.max(
                            0,
                            random.nextInt(6) * StringValue.PAGE_BYTES
                                    + random.nextInt(5)
                                    - 2
                                    - (random.nextBoolean() ? bytes.length : 0));
            switch (random.nextInt(5)) {
                case 0 -> {
                    model = new StringBuilder(Text.of(bytes));
                    client.call("SET", "k", bytes);
                }
                case 1 ->
                        assertThat(client.call("APPEND", "k", bytes))
                                .isEqualTo(":" + model.append(Text.of(bytes)).length());
                default -> {
                    model.setLength(Math.max(model.length(), offset + bytes.length));
                    model.replace(offset, offset + bytes.length, Text.of(bytes));
                    assertThat(client.call("SETRANGE", "k", offset, bytes))
                            .isEqualTo(":" + model.length());
                }
            }
            int from = random.nextInt(model.length());
            int last = from + random.nextInt(model.length() - from);
            String part = model.substring(from, last + 1);
            assertThat(client.call("GET", "k")).isEqualTo(model.toString());
            assertThat(client.call("GETRANGE", "k", from, last)).isEqualTo(part);
            assertThat(client.call("BITCOUNT", "k", from, last))
                    .isEqualTo(":" + part.chars().map(Integer::bitCount).sum());
        }
        server.expect("DEL k", ":1");
        assertThat(server.elements()).isZero();
    }

    @Test
    void lcs_withIndexes_listsTheRunsFromTheEnd() {
        server.run("MSET a ohmytext b mynewtext");

        server.expect("LCS a b", "mytext");
        server.expect(
                "LCS a b IDX WITHMATCHLEN",
                "[matches, [[[:4, :7], [:5, :8], :4], [[:2, :3], [:0, :1], :2]], len, :6]");
    }
}
