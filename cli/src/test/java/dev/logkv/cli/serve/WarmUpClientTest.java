package dev.logkv.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.logkv.LogKV;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ServerOptions;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WarmUpClientTest {
    private final long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);

    @Test
    void run_sendsOnlyValidRequests() throws IOException {
        try (LogKV store = LogKV.inMemory();
                LogKVServer server = start(store)) {
            long requests =
                    new WarmUpClient(server.address(), "secret").run(300, endNanos, () -> false);

            assertThat(requests).isGreaterThan(300);
            try (var session = server.session()) {
                assertThat(session.execute("INFO", "all").toString())
                        .contains("total_error_replies:0", "cmdstat_xadd", "cmdstat_mget");
            }
        }
    }

    @Test
    void run_whoseRequestsFail_saysWhy() {
        try (LogKV store = LogKV.inMemory();
                LogKVServer server = start(store)) {
            var client = new WarmUpClient(server.address(), "wrong");

            assertThatThrownBy(() -> client.run(1, endNanos, () -> false))
                    .hasMessageContaining("WRONGPASS");
        }
    }

    private static LogKVServer start(LogKV store) {
        return LogKVServer.start(store, ServerOptions.builder().port(0).password("secret").build());
    }
}
