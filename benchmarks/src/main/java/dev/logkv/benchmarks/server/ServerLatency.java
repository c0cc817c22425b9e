package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.suite.Markdown;
import dev.logkv.benchmarks.workload.Trees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures latency at a fixed rate, from the moment that a new, empty server answers PING. Only one
 * server exists at a time, and their order changes with each round.
 */
final class ServerLatency extends ServerPart {

    @Option(names = "--servers", paramLabel = "A,B", description = ServerKind.CHOICES)
    private String servers = "logkv,redis";

    @Mixin private Pacing pacing = new Pacing(20_000);

    @Override
    public void validate() {
        ServerKind.parse(servers);
        pacing.validate();
    }

    @Override
    public void measure(Sandbox sandbox, Markdown page) throws IOException, InterruptedException {
        var kinds = new ArrayList<>(available(sandbox, ServerKind.parse(servers)));
        progress("warming up the client");
        pacing.warmUp(sandbox.timeout());
        var table = new LatencyTable();
        try {
            for (int round = 1; round <= pacing.rounds(); round++) {
                for (ServerKind kind : kinds) {
                    progress("round " + round + ", " + kind.title());
                    Pacing.Round result =
                            pacing.quietRound(() -> measureRound(sandbox, kind), this::progress);
                    keep(kind.title(), result);
                    table.add(kind, result);
                }
                Collections.rotate(kinds, 1);
            }
        } finally {
            if (!table.isEmpty()) {
                page.paragraph(pacing.describe());
                page.table(table.percentiles());
                page.table(table.costs());
            }
        }
    }

    private Pacing.Round measureRound(Sandbox sandbox, ServerKind kind)
            throws IOException, InterruptedException {
        PacedLoad load = pacing.client(0, sandbox.timeout());
        Server server = server(sandbox, kind, false, List.of());
        long began = System.nanoTime();
        server.start();
        double startSeconds = secondsSince(began);
        Pacing.Round round = pacing.run(load, List.of(server)).round();
        round.costs().put("start, s", startSeconds);
        server.kill();
        Trees.delete(server.directory());
        return round;
    }
}
