package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the slow log and the small commands on the server. */
class ServerCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void probesOfTools_areAnswered() {
        server.expect(
                "MODULE LIST",
                "[[name, ReJSON, ver, :80000, path, , args, []], [name, search, ver, :80000, path, , args, []]]");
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
    void time_calledRepeatedly_risesUntilTheClockJumpsBack() {
        assertThat(server.client().sendRaw("TIME\r\nMULTI\r\nTIME\r\nTIME\r\nEXEC\r\n").read(5))
                .startsWith("[1800000000, 0]")
                .endsWith("[[1800000000, 1], [1800000000, 2]]");
        server.run("SET k v PX 100");

        server.advance(-1000);
        server.expect("TIME", "[1800000000, 3]");
        server.expect("PTTL k", ":100");

        server.advance(-60_000);
        server.expect("TIME", "[1799999939, 0]");
        server.expect("PTTL k", ":61100");
    }

    @Test
    void time_onTheSystemClock_agreesWithTheExpiryOfTheCommandsAroundIt() {
        server.restart(options -> options.clock(InstantSource.system()));
        for (int i = 0; i < 2000; i++) {
            server.client().sendRaw("SET k v PX 100000\r\nPEXPIRETIME k\r\nTIME\r\n");
        }

        var times = new ArrayList<Long>(List.of(0L));
        for (int i = 0; i < 2000; i++) {
            List<String> replies = server.client().read(3);
            long setMillis = Long.parseLong(replies.get(1).substring(1)) - 100_000;
            String[] time = replies.get(2).split("\\D+", -1);
            long micros = Long.parseLong(time[1]) * 1_000_000 + Long.parseLong(time[2]);
            assertThat(setMillis).isBetween(times.getLast() / 1000 - 1, micros / 1000);
            assertThat(micros).isGreaterThan(times.getLast());
            times.add(micros);
        }
        assertThat(times).anyMatch(micros -> micros % 1000 != 0);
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
