package dev.logkv.benchmarks.server;

import dev.logkv.benchmarks.server.Latencies.Percentiles;
import dev.logkv.benchmarks.suite.Figures;
import dev.logkv.benchmarks.workload.Samples;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The rounds of a latency benchmark, and their tables. All rounds have the same periods and costs.
 */
public final class LatencyTable {

    private final Map<ServerKind, List<Pacing.Round>> rounds = new EnumMap<>(ServerKind.class);

    public void add(ServerKind server, Pacing.Round round) {
        rounds.computeIfAbsent(server, _ -> new ArrayList<>()).add(round);
    }

    public boolean isEmpty() {
        return rounds.isEmpty();
    }

    /** Returns each period's percentiles for each server, and LogKV's divided by each peer's. */
    public List<List<String>> percentiles() {
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("period", "server", "p50, ms", "p99, ms", "p99.9, ms", "maximum, ms"));
        for (String period : anyRound().periods().keySet()) {
            for (ServerKind server : rounds.keySet()) {
                var row = new ArrayList<>(List.of(period, server.title()));
                List<Percentiles> all = values(server, Pacing.Round::periods, period);
                for (int i = 0; i < all.getFirst().columns().size(); i++) {
                    int column = i;
                    row.add(spread(all.stream().map(one -> one.columns().get(column)).toList()));
                }
                rows.add(row);
            }
            for (ServerKind peer : rounds.keySet()) {
                if (peer != ServerKind.LOGKV && rounds.containsKey(ServerKind.LOGKV)) {
                    rows.add(
                            ratios(
                                    period,
                                    "LogKV / " + peer.title(),
                                    median(ServerKind.LOGKV, period),
                                    median(peer, period)));
                }
            }
        }
        return rows;
    }

    /** Returns a further row of {@link #percentiles}: one of LogKV's periods divided by another. */
    public List<String> ratios(String period, String base) {
        return ratios(
                period + " / " + base,
                ServerKind.LOGKV.title(),
                median(ServerKind.LOGKV, period),
                median(ServerKind.LOGKV, base));
    }

    public List<List<String>> costs() {
        var header = new ArrayList<>(List.of("server"));
        header.addAll(anyRound().costs().keySet());
        var rows = new ArrayList<List<String>>(List.of(header));
        for (ServerKind server : rounds.keySet()) {
            var row = new ArrayList<>(List.of(server.title()));
            anyRound()
                    .costs()
                    .keySet()
                    .forEach(cost -> row.add(spread(values(server, Pacing.Round::costs, cost))));
            rows.add(row);
        }
        return rows;
    }

    private static List<String> ratios(
            String period, String server, Percentiles own, Percentiles base) {
        var row = new ArrayList<>(List.of(period, server));
        for (int i = 0; i < own.columns().size(); i++) {
            row.add(Figures.number(own.columns().get(i) / base.columns().get(i)));
        }
        return row;
    }

    private Percentiles median(ServerKind server, String period) {
        return Percentiles.combine(values(server, Pacing.Round::periods, period), Samples::median);
    }

    private <T> List<T> values(
            ServerKind server, Function<Pacing.Round, Map<String, T>> part, String name) {
        return rounds.getOrDefault(server, List.of()).stream()
                .map(round -> Objects.requireNonNull(part.apply(round).get(name)))
                .toList();
    }

    private Pacing.Round anyRound() {
        return rounds.values().iterator().next().getFirst();
    }

    private static String spread(List<Double> values) {
        return Figures.spread(Samples.median(values), values);
    }
}
