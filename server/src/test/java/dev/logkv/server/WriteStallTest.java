package dev.logkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.spi.Committer;
import dev.logkv.server.spi.Effects;
import dev.logkv.testkit.RespClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the requests that arrive while the store asks for writes to be withheld. */
@Timeout(120)
class WriteStallTest {
    private volatile boolean isStalled;

    @Test
    void stall_holdsWritersInOrderAndServesReaders() {
        try (LogKV store = LogKV.inMemory();
                var server =
                        LogKVServer.start(
                                store, ServerOptions.builder().port(0).build(), Stalling::new);
                var reader = new RespClient(server.address());
                var writer = new RespClient(server.address())) {
            writer.run("SET k 1");
            isStalled = true;

            writer.send("GET", "k").send("INCR", "k").send("GET", "k").flush();

            reader.runUntil("INFO clients", info -> info.contains("parked_clients:1\r"));
            assertThat(reader.run("CLIENT UNPAUSE")).isEqualTo("+OK");
            assertThat(reader.run("GET k")).isEqualTo("1");
            assertThat(reader.run("PUBLISH c m")).isEqualTo(":0");
            assertThat(reader.run("INFO clients"))
                    .contains("parked_clients:1\r", "blocked_clients:0\r");
            isStalled = false;
            assertThat(writer.read(3)).containsExactly("1", ":2", "2");
        }
    }

    @Test
    void stall_letsABlockedClientTimeOut() {
        try (LogKV store = LogKV.inMemory();
                var server =
                        LogKVServer.start(
                                store, ServerOptions.builder().port(0).build(), Stalling::new);
                var popper = new RespClient(server.address())) {
            // The PING's reply leaves with the round in which the pop blocks.
            popper.sendRaw("PING\r\nBLPOP queue 0.3\r\n");
            assertThat(popper.read()).isEqualTo("+PONG");
            isStalled = true;

            assertThat(popper.read()).isEqualTo("*nil");
        }
    }

    @Test
    void stall_countsAHyperLogLogWithoutStoringTheCount() {
        try (LogKV store = LogKV.inMemory();
                var server =
                        LogKVServer.start(
                                store, ServerOptions.builder().port(0).build(), Stalling::new);
                var client = new RespClient(server.address())) {
            String readStoredCount = "BITFIELD_RO sketch GET u8 64";
            client.run("PFADD sketch a b c");
            isStalled = true;

            assertThat(client.run("PFCOUNT sketch")).isEqualTo(":3");
            assertThat(client.run(readStoredCount)).isEqualTo("[:0]");

            isStalled = false;
            client.run("PFADD sketch d");
            assertThat(client.run("PFCOUNT sketch")).isEqualTo(":4");
            assertThat(client.run(readStoredCount)).isEqualTo("[:4]");
        }
    }

    private final class Stalling implements Committer {
        private final Committer real;

        Stalling(Committer real) {
            this.real = real;
        }

        @Override
        public long writeDelayMillis() {
            return isStalled ? 1 : 0;
        }

        @Override
        public long bytesMax() {
            return real.bytesMax();
        }

        @Override
        public boolean hasRoomFor(long bytes) {
            return real.hasRoomFor(bytes);
        }

        @Override
        public CompletableFuture<Void> commit(Effects effects) {
            return real.commit(effects);
        }
    }
}
