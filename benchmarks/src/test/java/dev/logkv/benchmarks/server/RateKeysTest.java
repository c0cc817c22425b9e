package dev.logkv.benchmarks.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The checks of the mix, for a single key and runs of five requests. */
class RateKeysTest {

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final RateKeys keys = new RateKeys(1, 1, true);

    @ParameterizedTest
    @CsvSource({
        "MGET, +v, the length of MGET's reply: 1",
        "SET, +x x x x x x x x x x x x x x x x x x x x, key:000000000000: x",
        "SET_EX, :-1, the TTL of ttl:000000000000: -1",
        "HSET, :0|:0, HLEN h returned 0; expected 1 to 5",
        "HGET, +x, f000000000000: x",
        "RPUSH, :2|:6, LLEN l returned 6; expected 7 to 7",
        "RPUSH, :2|:7|+x, LRANGE returned x",
        "LPOP, :7|:3, LLEN l returned 3; expected 2 to 2",
        "SADD, :2|:8, SCARD s returned 8; expected 2 to 7",
        "SPOP, :0|:5|:0, s has 0 elements; expected 5",
        "ZPOPMIN, :5|:1, ZCARD z returned 1; expected 0 to 0",
        "ZINCRBY, :2, ZCARD board returned 2",
        "ZREVRANK, :1|$-1, ZREVRANK returned (nil); expected an integer",
        "ZREVRANK, :1|:0|+m000000000000|+7|:1, the rank of m000000000000: 0",
        "XADD, :20000|:20005, XLEN x returned 20005; expected 10000 to 20000"
    })
    void check_wrongAnswer_throws(Workload test, String replies, String message) {
        assertThatIOException()
                .isThrownBy(() -> keys.prepare(replying(replies), test, 5).run())
                .withMessageContaining(message);
    }

    @Test
    void prepare_tooFewElementsToPop_addsOnlyTheMissingOnes() throws IOException {
        keys.prepare(replying(":3|:5|:5|:0"), Workload.LPOP, 5).run();

        assertThat(sent.toString(StandardCharsets.US_ASCII).lines().filter("v"::equals)).hasSize(2);
    }

    @Test
    void checkCounters_afterTwoRuns_requiresEveryIncrement() throws IOException {
        Connection connection = replying("*1|+10|*1|+9");
        keys.prepare(connection, Workload.INCR, 5).run();
        keys.prepare(connection, Workload.INCR, 5).run();

        keys.checkCounters(connection);
        assertThatIOException()
                .isThrownBy(() -> keys.checkCounters(connection))
                .withMessageEndingWith("the sum of 10 increments: 9");
    }

    private Connection replying(String lines) {
        byte[] replies = (lines.replace("|", "\r\n") + "\r\n").getBytes(StandardCharsets.US_ASCII);
        return new Connection(new ByteArrayInputStream(replies), sent);
    }
}
