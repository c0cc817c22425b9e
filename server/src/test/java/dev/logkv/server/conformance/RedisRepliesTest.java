package dev.logkv.server.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests replies that matter in the comparisons with Redis, without needing Redis. */
class RedisRepliesTest {
    @RegisterExtension private final TestServer server = new TestServer();

    @Test
    void memoryUsage_ofEachType_countsNameAndContent() {
        server.run("SET s 12345");
        server.run("HSET h f1 abc f2 defgh");
        server.run("SADD e ab cdef");
        server.run("ZADD z 1 ab 2 cdef");

        server.expect("MEMORY USAGE s", ":6");
        server.expect("MEMORY USAGE h", ":13");
        server.expect("MEMORY USAGE e", ":7");
        server.expect("MEMORY USAGE z", ":23");
        server.expect("MEMORY USAGE missing", "nil");
    }

    @Test
    void memoryUsage_withSamples_extrapolates() {
        server.run("RPUSH l a b c d e ffffff");

        server.expect("MEMORY USAGE l SAMPLES 1", ":17");
        server.expect("MEMORY USAGE l", ":12");
        server.expect("MEMORY USAGE l SAMPLES 0", ":12");
        server.expect("MEMORY USAGE l SAMPLES 100", ":12");
        server.expect("MEMORY USAGE l SAMPLES -1", "-ERR syntax error");
        server.expect("MEMORY USAGE l SAMPLES", "-ERR syntax error");
    }

    @Test
    void ltrim_thatRemovesNothing_failsAWatchingTransaction() {
        server.run("RPUSH l a");
        server.run("WATCH l");
        server.run("LTRIM l 0 -1");
        server.run("MULTI");

        server.expect("EXEC", "*nil");
    }

    @Test
    void scores_haveTheShortestFormOfRedis72() {
        server.run("ZADD z 1.1 a 1e-5 b 1e-7 c 1e17 d 1e22 e 12345.1234567 f");
        server.expect(
                "ZMSCORE z a b c d e f",
                "[1.1, 0.00001, 1e-7, 100000000000000000, 1e+22, 1.23451234567e+4]");
    }

    @Test
    void sort_subnormalScore_isAnError() {
        server.run("RPUSH l 0 1e-307");
        server.expect("SORT l", "[0, 1e-307]");

        server.run("RPUSH l -1e-310");
        server.expect("SORT l", "-ERR One or more scores can't be converted into double");
    }

    @Test
    void keys_patternThatRedisGivesUpOn_matches() {
        server.client().call("MSET", "", "1", "a".repeat(2000), "2");

        server.expect("KEYS " + "*?".repeat(2000), "[" + "a".repeat(2000) + "]");
        server.client().call("DEL", "a".repeat(2000));
        assertThat(server.client().list("KEYS", "**")).containsExactly("");
    }

    @Test
    void blockingPop_timeoutBeyond64Bits_isOutOfRange() {
        server.expect("BLPOP l 1e17", "-ERR timeout is out of range");
        server.expect("BLPOP l -1", "-ERR timeout is negative");
    }
}
