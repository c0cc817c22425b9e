package dev.logkv.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.server.testing.TestServer;
import dev.logkv.testkit.RespClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the limits where exact sizes or the clock matter, on a server with little memory. */
@Tag("slow")
@Tag("portable")
class LimitsTest {
    private static final int MEMORY_BYTES = 4 << 20;
    private static final String PASSWORD = "p".repeat(800);

    @RegisterExtension
    final TestServer server =
            new TestServer(options -> options.memoryBytes(MEMORY_BYTES).password(PASSWORD));

    @BeforeEach
    void logIn() {
        server.expect("AUTH " + PASSWORD, "+OK");
    }

    @Test
    void auth_othersHoldAllTheInputMemory_displacesOneOfThem() {
        RespClient largest = server.connect();
        holdAsName(largest, 250_000);
        RespClient holder = server.connect();
        for (int left = MEMORY_BYTES / 4 - 250_000; left > PASSWORD.length(); left -= left / 8) {
            holdAsName(holder, left / 8);
            holder = server.connect();
        }
        assertThat(holder.call("AUTH", PASSWORD)).isEqualTo("+OK");
        assertThat(largest.read()).startsWith("-OOM this connection holds 250,000 bytes");
    }

    @Test
    void sweep_longNames_countTowardsTheSizeOfARound() {
        for (int i = 0; i < 10; i++) {
            server.expect("SET " + i + "x".repeat(100_000) + " value PX 1", "+OK");
        }
        long before = server.store().stats().sequence();
        server.advance(2);
        server.client().runUntil("DBSIZE", ":0"::equals);
        // A round deletes one entry and one deadline, and updates the counts.
        assertThat(server.store().stats().sequence() - before).isEqualTo(10 * 3);
    }

    @Test
    void pause_requestWithManyArguments_countsOnlyItsSize() {
        server.expect("CLIENT PAUSE 600000 WRITE", "+OK");
        RespClient writer = server.connect();
        writer.send("AUTH", PASSWORD).send((Object[]) ("DEL" + " k".repeat(2_000)).split(" "));
        assertThat(writer.read()).isEqualTo("+OK");
        server.client()
                .runUntil(
                        "INFO",
                        info ->
                                info.contains("blocked_clients:1")
                                        || info.contains("evicted_clients:1"));
        server.expect("CLIENT UNPAUSE", "+OK");
        assertThat(writer.read()).isEqualTo(":0");
    }

    /** A connection's name counts as exactly its length. */
    private static void holdAsName(RespClient client, int bytes) {
        assertThat(client.call("AUTH", PASSWORD)).isEqualTo("+OK");
        assertThat(client.call("CLIENT", "SETNAME", "x".repeat(bytes))).isEqualTo("+OK");
    }
}
