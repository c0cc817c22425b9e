package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the slow log and the small commands on the server. */
class ServerCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void probesOfTools_areAnswered() {
        server.expect("MODULE LIST", "[]");
        assertThat(server.run("LOLWUT")).contains("Redis ver. 7.");
        assertThat(server.run("MEMORY STATS")).containsPattern("total.allocated, :[1-9]");
        assertThat(server.run("MEMORY DOCTOR")).contains("lua.caches: 0 bytes");
    }

    @Test
    void slowLog_commandReachesTheThreshold_recordsItWithItsClient() {
        List.of("CONFIG SET slowlog-log-slower-than -1", "CLIENT SETNAME app", "SLOWLOG RESET")
                .forEach(server::run);
        server.expect("SLOWLOG LEN", ":0");
        List.of(
                        "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 2",
                        "MULTI",
                        "SET k v",
                        "EXEC")
                .forEach(server::run);
        assertThat(server.client().list("SLOWLOG", "GET", -1))
                .hasSize(2)
                .first()
                .asString()
                .matches(
                        "\\[:\\d+, :1800000000, :\\d+, \\[SET, k, v], 127.0.0.1:"
                                + server.client().socket().getLocalPort()
                                + ", app]");
        server.expect("SLOWLOG GET 0", "[]");
        server.expect("SLOWLOG GET -2", "-ERR count should be greater than or equal to -1");
    }

    @Test
    void slowLog_longOrSecretArguments_areAbbreviatedOrRedacted() {
        List.of(
                        "CONFIG SET slowlog-log-slower-than 0",
                        "GET " + "k".repeat(130),
                        "MGET" + " k".repeat(33),
                        "AUTH secret",
                        "HELLO 2 AUTH default secret",
                        "CONFIG SET requirepass secret")
                .forEach(server::run);
        assertThat(server.run("SLOWLOG GET"))
                .contains(
                        "[GET, " + "k".repeat(128) + "... (2 more bytes)]",
                        "[MGET" + ", k".repeat(30) + ", ... (3 more arguments)]",
                        "[AUTH, (redacted)]",
                        "[CONFIG, SET, (redacted), (redacted)]")
                .doesNotContain("secret");
    }

    @Test
    void slowLog_entriesExceedTheMemoryLimit_dropsTheOldest() {
        server.restart(options -> options.memoryBytes(4 << 20));
        List.of(
                        "CONFIG SET slowlog-log-slower-than 0",
                        "CLIENT SETNAME " + "n".repeat(100_000),
                        "PING",
                        "PING",
                        "PING")
                .forEach(server::run);
        server.expect("SLOWLOG LEN", ":3");
    }

    @Test
    void smallCommands_standaloneServer_describeIt() {
        server.advance(1234);
        server.expect("TIME", "[1800000001, 234000]");
        server.expect("ROLE", "[master, :0, []]");
        server.expect("WAIT 1 0", ":0");
        server.expect("FUNCTION FLUSH async", "+OK");
        server.expect("FUNCTION FLUSH soon", "-ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
        server.expect("CLUSTER SLOTS", "-ERR This instance has cluster support disabled");
    }
}
