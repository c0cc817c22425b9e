package dev.logkv.server.control.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code MULTI} and {@code WATCH}. */
class TransactionCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void exec_commandFails_undoesOnlyThatCommand() {
        assertThat(exec("SET a x", "INCR a", "MSET b 1 c", "SET d 2"))
                .isEqualTo(
                        "[+OK, -ERR value is not an integer or out of range, -ERR wrong number of arguments for 'mset' command, +OK]");
        server.expect("MGET a b d", "[x, nil, 2]");
    }

    @Test
    void exec_requestWasRejected_runsNothing() {
        for (String invalid : List.of("NOSUCH", "GET", "CLIENT NOSUCH")) {
            assertThat(exec("SET a 1", invalid, "SET b 1"))
                    .isEqualTo("-EXECABORT Transaction discarded because of previous errors.");
        }
        server.expect("DBSIZE", ":0");
    }

    @Test
    void exec_exceedsALimit_undoesDataMessagesAndSession() {
        server.restart(options -> options.memoryBytes(4 << 20));
        RespClient subscriber = server.connect();
        subscriber.run("SUBSCRIBE c");
        server.client().call("SET", "large", "x".repeat(200_000));
        assertThat(
                        exec(
                                "SET a 1",
                                "PUBLISH c lost",
                                "SELECT 1",
                                "HELLO 3 SETNAME app",
                                "CLIENT TRACKING ON BCAST",
                                "CLIENT REPLY OFF",
                                "SUBSCRIBE d",
                                "CONFIG SET timeout 5",
                                "CLIENT PAUSE 3600000",
                                "CLIENT KILL TYPE PUBSUB",
                                "SELECT 0",
                                "GETEX large",
                                "SELECT 2",
                                "SELECT 0",
                                "GETEX large"))
                .startsWith("-EXECABORT Transaction discarded because of: OOM the reply exceeds");
        server.expect("GET a", "nil");
        server.expect("CONFIG GET timeout", "[timeout, 0]");
        assertThat(server.run("CLIENT INFO")).contains(" name= ", " flags=N db=0 sub=0 ");
        server.expect("PUBLISH c next", ":1");
        assertThat(subscriber.read()).isEqualTo("[message, c, next]");
    }

    @Test
    void commands_inTheWrongState_failWithoutEndingTheTransaction() {
        server.expect("EXEC", "-ERR EXEC without MULTI");
        server.expect("DISCARD", "-ERR DISCARD without MULTI");
        server.run("MULTI");
        server.expect("MULTI", "-ERR MULTI calls can not be nested");
        server.expect("WATCH k", "-ERR WATCH inside MULTI is not allowed");
        server.expect("SET k v", "+QUEUED");
        server.expect("DISCARD", "+OK");
        server.expect("GET k", "nil");
    }

    @Test
    void exec_blockingCommand_doesNotWait() {
        assertThat(exec("BLPOP list 0")).isEqualTo("[*nil]");
    }

    @ParameterizedTest
    @CsvSource({
        "present, SET present 1, *nil", "present, DEL present, *nil",
                "present, EXPIRE present 9, *nil",
        "present, FLUSHDB, *nil", "present, FLUSHALL, *nil", "present, SWAPDB 0 1, *nil",
        "present, SWAPDB 1 2, []", "present, GET present, []", "present, SETNX present 2, []",
        "present, INCRBY present x, []", "absent, SET absent 1, *nil", "absent, DEL absent, []",
        "absent, FLUSHALL, []", "absent, SWAPDB 0 1, []", "elsewhere, SWAPDB 0 1, *nil"
    })
    void watch_commandOfAnotherClient_abortsOnlyIfTheKeyChanged(
            String key, String command, String reply) {
        List.of("SET present 1", "SET elsewhere 1", "MOVE elsewhere 1", "WATCH " + key)
                .forEach(server::run);
        server.connect().run(command);
        assertThat(exec()).isEqualTo(reply);
        assertThat(exec()).as("after the watch has ended").isEqualTo("[]");
    }

    @Test
    void watch_keyExpires_abortsUnlessItHadExpiredBefore() {
        List.of("SET early 1 PX 10", "SET late 1 PX 100").forEach(server::run);
        server.advance(11);
        server.run("WATCH early late");
        assertThat(exec()).isEqualTo("[]");
        server.run("WATCH late");
        server.advance(90);
        assertThat(exec()).isEqualTo("*nil");
    }

    @Test
    void unwatch_afterAChange_letsTheTransactionRun() {
        List.of("WATCH k", "SET k 1", "UNWATCH").forEach(server::run);
        assertThat(exec("INCR k")).isEqualTo("[:2]");
    }

    private String exec(String... commands) {
        server.expect("MULTI", "+OK");
        List.of(commands).forEach(server::run);
        return server.run("EXEC");
    }
}
