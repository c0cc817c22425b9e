package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code CONFIG} and the effects of the settings. */
class ConfigCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @Test
    void get_namesAndPatterns_returnsEachMatchOnce() {
        server.expect(
                "CONFIG GET SAVE append* appendonly nosuch",
                "[save, , appendonly, yes, appendfsync, everysec]");
        server.restart(options -> options.sync(true).clientsMax(7));
        server.run("HELLO 3");
        server.expect(
                "CONFIG GET appendfsync maxclients bind port",
                "%[appendfsync, always, maxclients, 7, bind, 127.0.0.1, port, "
                        + server.server().address().getPort()
                        + "]");
    }

    @Test
    void notifications_givenAsAnOption_applyAgainAfterARestart() {
        server.expect("CONFIG SET notify-keyspace-events KA", "+OK");
        server.restart(options -> options.notifyKeyspaceEvents("Egx"));
        server.expect("CONFIG GET notify*", "[notify-keyspace-events, gxE]");
    }

    @Test
    void set_everySettingToItsValue_succeeds() {
        List<String> settings = server.client().list("CONFIG", "GET", "*");
        for (int i = 0; i < settings.size(); i += 2) {
            assertThat(server.client().call("CONFIG", "SET", settings.get(i), settings.get(i + 1)))
                    .as(settings.get(i))
                    .isEqualTo("+OK");
        }
        assertThat(server.client().list("CONFIG", "GET", "*")).isNotEmpty().isEqualTo(settings);
    }

    @Test
    void set_aliasAndUnits_areUnderstood() {
        server.expect(
                "CONFIG SET hash-max-ziplist-value 2KB proto-max-bulk-len 2m notify-keyspace-events xEg",
                "+OK");
        server.expect(
                "CONFIG GET hash-max-listpack-value proto* notify*",
                "[hash-max-listpack-value, 2048, proto-max-bulk-len, 2000000, notify-keyspace-events, gxE]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    requirepass x | Unknown option or number of arguments for CONFIG SET - 'requirepass'
                    dir elsewhere | Unknown option
                    timeout 6 | (possibly related to argument 'timeout') - duplicate parameter
                    maxclients 0 | argument must be between 1 and 16384 inclusive
                    maxclients 16385 | argument must be between 1 and 16384 inclusive
                    maxclients many | argument couldn't be parsed into an integer
                    proto-max-bulk-len 1gb | argument must be between 1048576 and
                    maxmemory 9999999999999gb | argument must be a memory value
                    maxmemory 1mb | keys are never evicted
                    maxmemory-policy allkeys-lru | keys are never evicted
                    appendonly no | cannot be turned off
                    appendfsync always | --sync
                    save 60 | always on disk
                    databases 1 | can't set immutable config
                    notify-keyspace-events Q | Invalid event class character
                    maxclients | syntax error
                    """)
    void set_oneOfSeveralIsRefused_changesNone(String refused, String reason) {
        String before = server.run("CONFIG GET *");
        assertThat(server.run("CONFIG SET timeout 5 " + refused))
                .startsWith("-ERR ")
                .contains(reason);
        server.expect("CONFIG GET *", before);
    }

    @Test
    void maxclients_reached_refusesNewConnections() {
        server.run("CONFIG SET maxclients 1");
        assertThat(server.connect().read()).isEqualTo("-ERR max number of clients reached");
        assertThat(server.run("INFO stats")).contains("rejected_connections:1\r");
    }

    @Test
    void protoMaxBulkLen_lowered_appliesToOpenConnections() {
        server.run("CONFIG SET proto-max-bulk-len 1mb");
        assertThat(server.client().sendRaw("*2\r\n$4\r\nECHO\r\n$1048577\r\n").read())
                .contains("invalid bulk length");
    }

    @Test
    void timeout_passes_closesOnlyIdleClients() {
        RespClient subscriber = server.connect();
        subscriber.run("SUBSCRIBE c");
        RespClient blocked = server.block("BLPOP list 0");
        RespClient active = server.connect();
        server.run("CONFIG SET timeout 2");
        // An I/O thread may report the last reply as sent, which counts as activity, after the
        // first step.
        for (int step = 0; step < 2; step++) {
            server.advance(1500);
            active.run("PING");
        }
        server.advance(1500);
        assertThat(server.client().read()).isEqualTo("closed");
        assertThat(active.run("PUBLISH c x")).isEqualTo(":1");
        active.run("RPUSH list a");
        assertThat(blocked.read()).isEqualTo("[list, a]");
    }

    @Test
    void rewrite_always_fails() {
        server.expect("CONFIG REWRITE", "-ERR The server is running without a config file");
    }
}
