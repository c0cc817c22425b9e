package dev.logkv.benchmarks.server;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Option;

/** A benchmark of a single server, and the programs that it needs. */
abstract class ServerPart extends Part {

    @Option(names = "--redis-server", paramLabel = "PROGRAM", description = "Redis.")
    private String redisServer = "redis-server";

    @Option(names = "--valkey-server", paramLabel = "PROGRAM", description = "Valkey.")
    private String valkeyServer = "valkey-server";

    @Option(names = "--kvrocks", paramLabel = "PROGRAM", description = "Kvrocks.")
    private String kvrocks = "kvrocks";

    @Option(names = "--redis-benchmark", paramLabel = "PROGRAM", description = "The load tool.")
    private String redisBenchmark = "redis-benchmark";

    @Override
    final String peerProgram(ServerKind kind) {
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
}
