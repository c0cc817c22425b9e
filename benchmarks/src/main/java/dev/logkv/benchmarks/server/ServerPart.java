package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Option;

/** A benchmark of a single server, and the programs that it needs. */
abstract class ServerPart extends Part {

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(5);
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(3);
    private static final double IDLE_CPU_SECONDS_MAX = 0.15;

    @Option(names = "--redis-server", paramLabel = "PROGRAM", description = "Redis.")
    private String redisServer = "redis-server";

    @Option(names = "--valkey-server", paramLabel = "PROGRAM", description = "Valkey.")
    private String valkeyServer = "valkey-server";

    @Option(names = "--kvrocks", paramLabel = "PROGRAM", description = "Kvrocks.")
    private String kvrocks = "kvrocks";

    @Option(names = "--redis-benchmark", paramLabel = "PROGRAM", description = "The load tool.")
    private String redisBenchmark = "redis-benchmark";

    @Override
    public final String peerProgram(ServerKind kind) {
        return switch (kind) {
            case REDIS -> redisServer;
            case VALKEY -> valkeyServer;
            case KVROCKS -> kvrocks;
            case LOGKV, ETCD -> throw new IllegalStateException(kind + " is no peer of a server");
        };
    }

    final RedisBenchmark redisBenchmark(Sandbox sandbox, int clients, int keys)
            throws InterruptedException {
        try {
            List<String> command = List.of(redisBenchmark, "--version");
            note(sandbox.run(command, sandbox.timeout()).strip());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    e.getMessage() + "; install it or use --redis-benchmark", e);
        }
        return new RedisBenchmark(sandbox, redisBenchmark, clients, keys);
    }

    /**
     * Waits for the compactions, including those that start only after a second without writes.
     * Returns false if the limit came first.
     */
    static boolean rest(Server server, int limitSeconds) throws IOException, InterruptedException {
        for (long began = System.nanoTime(); secondsSince(began) < limitSeconds; ) {
            double before = server.cpuSeconds();
            Thread.sleep(IDLE_WINDOW);
            if (server.cpuSeconds() - before < IDLE_CPU_SECONDS_MAX) {
                return true;
            }
        }
        return false;
    }

    /** Returns the latencies of one more client, which repeats a command, in milliseconds. */
    static List<Double> probe(Server server, String[] command, AtomicBoolean isDone) {
        List<Double> millis = new ArrayList<>();
        try (Connection connection = server.connect()) {
            do {
                long began = System.nanoTime();
                connection.call(command);
                millis.add(secondsSince(began) * 1e3);
                LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
            } while (!isDone.get());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return millis;
    }
}
