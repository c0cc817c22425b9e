package dev.logkv.server.failure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.logkv.LogKV;
import dev.logkv.server.LogKVServer;
import dev.logkv.server.ReplyException;
import dev.logkv.server.ServerOptions;
import dev.logkv.testkit.RespClient;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Repeats a few requests while the N-th allocation fails, and often some that follow. Each request
 * must get its reply, an error that names the heap, or a closed connection. Afterwards the same
 * server must have every acknowledged transaction, no refused one, and none in part.
 */
public final class ShortageRun implements BiConsumer<Long, Integer> {
    private static final int TRIALS = Integer.getInteger("logkv.shortage.trials", 40);
    private static final String CLOSED = "closed";

    // The number of transactions that have certainly been applied, and that may have been.
    private long appliedMin;
    private long appliedMax;

    @Override
    public void accept(Long seed, Integer ioThreads) {
        var random = new SplittableRandom(seed);
        ServerOptions options = ServerOptions.builder().port(0).ioThreads(ioThreads).build();
        try (LogKV store = LogKV.inMemory();
                LogKVServer server = LogKVServer.start(store, options)) {
            request(server);
            long before = Allocations.count();
            request(server);
            long allocations = Allocations.count() - before;
            assertThat(appliedMin).isEqualTo(2);
            assertThat(allocations).isGreaterThan(100);
            for (int trial = 0; trial < TRIALS; trial++) {
                Allocations.fail(random.nextLong(allocations), 1 + random.nextInt(3));
                try {
                    request(server);
                } finally {
                    Allocations.fail(0, 0);
                }
                check(server);
            }
        }
    }

    private void request(LogKVServer server) {
        try (var client = new RespClient(server.address());
                var waiter = new RespClient(server.address())) {
            waiter.send("BLPOP", "queue", 0).flush();
            transact(client);
            if (succeeds(() -> client.run("RPUSH queue job"), ":[0-9]+")) {
                succeeds(waiter::read, ".*job.*");
            }
            succeeds(() -> client.run("SAVE"), "\\+OK");
            succeeds(() -> client.run("MSET a 1 b 2"), "\\+OK");
            succeeds(() -> client.run("KV.COMPACT START"), ":.*|.*already running.*");
        }
        try {
            server.execute("DEL", "queue");
        } catch (ReplyException | IllegalStateException e) {
            assertThat(e).hasMessageMatching(".*(heap is exhausted|out of memory).*");
        }
    }

    private void transact(RespClient client) {
        for (String command :
                List.of("MULTI", "INCR count", "RPUSH list x", "HINCRBY hash count 1")) {
            if (!succeeds(() -> client.run(command), "\\+(OK|QUEUED)")) {
                client.close();
                return;
            }
        }
        String reply = outcome(() -> client.run("EXEC"));
        if (reply.equals(CLOSED) || reply.contains("may or may not")) {
            appliedMax++;
        } else if (reply.startsWith("-")) {
            assertThat(reply).contains("heap is exhausted");
        } else {
            assertThat(reply).doesNotContain("OOM");
            appliedMin++;
            appliedMax++;
        }
    }

    /** A repair that is still due may close one more connection. */
    private void check(LogKVServer server) {
        String counts = CLOSED;
        for (int attempt = 0; attempt < 10 && counts.matches(".*(closed|closes).*"); attempt++) {
            try (var client = new RespClient(server.address())) {
                counts =
                        outcome(() ->
                                client.run("GET count")
                                        + " "
                                        + client.run("LLEN list")
                                        + " "
                                        + client.run("HGET hash count")
                                        + " "
                                        + client.run("SAVE"));
            }
        }
        assertThat(counts).matches("(\\d+) :\\1 \\1 \\+OK");
        long applied = Long.parseLong(counts.substring(0, counts.indexOf(' ')));
        assertThat(applied).isBetween(appliedMin, appliedMax);
        appliedMin = applied;
        appliedMax = applied;
    }

    private static boolean succeeds(Supplier<String> request, String expected) {
        String reply = outcome(request);
        assertThat(reply).matches(expected + "|" + CLOSED + "|-.*heap is exhausted.*");
        return reply.matches(expected);
    }

    private static String outcome(Supplier<String> request) {
        try {
            return request.get();
        } catch (UncheckedIOException e) {
            assertThat(e.getCause()).isNotInstanceOf(SocketTimeoutException.class);
            return CLOSED;
        }
    }
}
