package dev.logkv.server.control.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that fsync, flush or stop the store. */
@Timeout(60)
class PersistenceCommandsTest {
    @RegisterExtension final TestServer server = new TestServer();

    @ParameterizedTest
    @CsvSource({"SAVE, +OK", "WAITAOF 1 0 0, '[:1, :0]'"})
    void reply_followsTheFsyncOfAPipelinedWrite(String command, String reply) {
        assertThat(server.client().send("SET", "k", 1).run(command)).isEqualTo("+OK");

        assertThat(server.client().read()).isEqualTo(reply);
        assertThat(server.store().stats().unsyncedBytes()).isZero();
    }

    @Test
    void bgsave_advancesLastsave() {
        server.advance(2000);
        server.expect("LASTSAVE", ":1800000000");
        server.expect("BGSAVE", "+Background saving started");

        server.client().runUntil("LASTSAVE", ":1800000002"::equals);
        assertThat(server.run("INFO persistence"))
                .contains("rdb_bgsave_in_progress:0", "rdb_saves:1", "rdb_last_bgsave_status:ok");
    }

    @Test
    void changesSinceLastSave_countSuccessfulWrites_untilASave() {
        server.run("SET k v");
        server.run("GET k");
        server.run("INCR k");
        server.run("CONFIG RESETSTAT");
        server.run("DEL k");
        assertThat(server.run("INFO persistence")).contains("rdb_changes_since_last_save:2\r");

        server.expect("SAVE", "+OK");

        assertThat(server.run("INFO persistence")).contains("rdb_changes_since_last_save:0\r");
    }

    @Test
    void bgrewriteaof_flushesTheLog() {
        server.run("SET k 1");
        assertThat(server.run("BGREWRITEAOF")).endsWith("started");

        server.client()
                .runUntil("INFO persistence", info -> info.contains("aof_rewrite_in_progress:0"));
        assertThat(server.store().stats().tree().flushes()).isPositive();
    }

    @Test
    void transaction_neitherWaitsNorStops() {
        server.restart(options -> options.shutdownCommand(true));
        List.of("MULTI", "WAITAOF 1 0 0", "SAVE", "SHUTDOWN").forEach(server::run);

        server.expect(
                "EXEC",
                "[[:0, :0]" + ", -ERR Command not allowed inside a transaction".repeat(2) + "]");
        server.expect("SHUTDOWN ABORT", "-ERR No shutdown in progress.");
    }

    @Test
    void shutdown_onceEnabled_keepsEarlierWritesAndRunsNoLaterOne() {
        assertThat(server.run("SHUTDOWN")).contains("shutdownCommand(true)");
        server.restart(options -> options.shutdownCommand(true));
        server.expect("SHUTDOWN SAVE NOSAVE", "-ERR syntax error");

        server.client().send("SET", "k", 1).send("SHUTDOWN", "NOSAVE").send("DEL", "k").flush();
        server.server().awaitClose();
        server.server().close();

        assertThat(Stream.generate(server.client()::read).limit(2))
                .containsExactly("+OK", "closed");
        server.restart();
        server.expect("GET k", "1");
    }
}
