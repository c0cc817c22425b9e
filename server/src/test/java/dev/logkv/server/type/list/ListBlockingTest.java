package dev.logkv.server.type.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the list commands that wait for a key. */
class ListBlockingTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void push_withSeveralWaiters_servesThemInTheOrderOfArrival() {
        RespClient first = server.block("BRPOP other l l 0");
        RespClient second = server.block("BLMPOP 0 1 l LEFT COUNT 2");
        RespClient third = server.block("BLPOP l 0");
        server.expect("RPUSH l a b c", ":3");
        assertThat(first.read()).isEqualTo("[l, c]");
        assertThat(second.read()).isEqualTo("[l, [a, b]]");

        RespClient fourth = server.block("BLPOP l 0");
        server.expect("RPUSH l d e f", ":3");
        assertThat(third.read()).isEqualTo("[l, d]");
        assertThat(fourth.read()).isEqualTo("[l, e]");
        server.expect("LRANGE l 0 -1", "[f]");
    }

    @Test
    void pop_pipelinedAfterAPush_doesNotOvertakeAWaiter() {
        RespClient waiter = server.block("BLPOP l 0");
        RespClient pusher = server.client().send("RPUSH", "l", "a").send("LPOP", "l");
        assertThat(List.of(pusher.read(), pusher.read())).containsExactly(":1", "nil");
        assertThat(waiter.read()).isEqualTo("[l, a]");
    }

    @Test
    void wait_thatTimesOut_repliesWithNullAndTakesNothingLater() {
        server.expect("BLPOP l 0.001", "*nil");
        server.expect("BLMPOP 0.001 1 l LEFT", "*nil");
        server.expect("BLMOVE l m LEFT LEFT 0.001", "*nil");
        server.expect("RPUSH l a", ":1");
        server.expect("LLEN l", ":1");
    }

    @Test
    void blockingCommand_inATransaction_doesNotWait() {
        assertThat(transaction("BLPOP l 0", "BRPOPLPUSH l m 0", "RPUSH l a", "BRPOP l 0"))
                .isEqualTo("[*nil, nil, :1, [l, a]]");
    }

    @Test
    void waiter_duringATransaction_seesOnlyItsResult() {
        RespClient waiter = server.block("BLPOP a b c 0");
        assertThat(transaction("RPUSH a 1", "DEL a", "LPUSH c 2", "LPUSH b 3", "LPUSH c 4"))
                .isEqualTo("[:1, :1, :1, :1, :2]");
        assertThat(waiter.read()).isEqualTo("[c, 4]");
        server.expect("LLEN b", ":1");
    }

    @Test
    void waiter_thatDisconnects_takesNothing() throws IOException {
        RespClient gone = server.block("BLMOVE l m LEFT LEFT 0");
        RespClient next = server.block("BLPOP l 0");
        gone.socket().shutdownOutput();
        assertThat(gone.read()).isEqualTo("closed");
        server.expect("RPUSH l a b", ":2");
        assertThat(next.read()).isEqualTo("[l, a]");
        server.expect("LRANGE l 0 -1", "[b]");
        server.expect("EXISTS m", ":0");
    }

    @Test
    void blockingMoves_inACycle_passTheElementOnOnceEach() {
        List<RespClient> movers =
                List.of(
                        server.block("BRPOPLPUSH c a 0"),
                        server.block("BLMOVE a a LEFT RIGHT 0"),
                        server.block("BLMOVE a b LEFT RIGHT 0"),
                        server.block("BLMOVE b c RIGHT LEFT 0"));
        server.expect("RPUSH a job", ":1");
        assertThat(movers).allSatisfy(mover -> assertThat(mover.read()).isEqualTo("job"));
        server.expect("LRANGE a 0 -1", "[job]");
        server.expect("DBSIZE", ":1");
    }

    @Test
    void blockingMove_toAnotherType_failsAndLeavesTheElementToTheNextWaiter() {
        RespClient mover = server.block("BLMOVE l s LEFT LEFT 0");
        RespClient next = server.block("BLPOP l 0");
        server.expect("SET s v", "+OK");
        server.expect("RPUSH l a", ":1");
        assertThat(mover.read()).startsWith("-WRONGTYPE");
        assertThat(next.read()).isEqualTo("[l, a]");
    }

    @Test
    void waiter_whoseKeyGetsAnotherType_keepsWaiting() {
        RespClient waiter = server.block("BLPOP s l 0");
        server.expect("SET s v", "+OK");
        server.expect("RPUSH l a", ":1");
        assertThat(waiter.read()).isEqualTo("[l, a]");
    }

    @Test
    void waiter_whenAListArrivesWithoutAPush_isServed() {
        for (String command :
                List.of("RENAME from l", "COPY from l", "SORT from STORE l", "SWAPDB 0 1")) {
            server.expect("FLUSHALL", "+OK");
            server.expect("RPUSH from 1", ":1");
            assertThat(transaction("SELECT 1", "RPUSH l 1", "SELECT 0"))
                    .isEqualTo("[+OK, :1, +OK]");
            RespClient waiter = server.block("BLPOP l 0");
            assertThat(server.run(command)).isIn("+OK", ":1");
            assertThat(waiter.read()).as(command).isEqualTo("[l, 1]");
        }
    }

    @Test
    void commands_pipelinedAfterABlockingOne_runAfterItInOrder() {
        RespClient waiter = server.block("BLPOP l 0");
        waiter.send("RPUSH", "l", "own").send("BRPOP", "l", 0).send("LLEN", "l").flush();
        server.expect("RPUSH l a b", ":2");
        assertThat(List.of(waiter.read(), waiter.read(), waiter.read(), waiter.read()))
                .containsExactly("[l, a]", ":2", "[l, own]", ":1");
    }

    private String transaction(String... commands) {
        server.expect("MULTI", "+OK");
        for (String command : commands) {
            server.expect(command, "+QUEUED");
        }
        return server.run("EXEC");
    }
}
