package dev.logkv.tests.cluster.fault;

import dev.logkv.tests.cluster.history.Operation;
import dev.logkv.tests.cluster.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts the faults and operations of a run. */
final class Summary {
    /** By kind, the time from the end of each fault until all shards had acknowledged a write. */
    private final Map<Fault, List<Duration>> recoveries = new EnumMap<>(Fault.class);

    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final long startNanos = System.nanoTime();

    void add(Fault fault, Duration recovery) {
        recoveries.computeIfAbsent(fault, _ -> new ArrayList<>()).add(recovery);
    }

    void add(List<Operation> history) {
        for (Operation operation : history) {
            String name = operation.request().action().isRead() ? "reads " : "writes ";
            name += operation.outcome().name().toLowerCase(Locale.ROOT);
            if (operation.outcome() != Outcome.ACKNOWLEDGED) {
                String reply = operation.reply();
                name += " " + (reply.startsWith("-") ? reply.substring(1).split(" ")[0] : reply);
            }
            outcomes.merge(name, 1, Integer::sum);
        }
    }

    int faults() {
        return recoveries.values().stream().mapToInt(List::size).sum();
    }

    @Override
    public String toString() {
        var text =
                new StringBuilder(
                        "fault             count   ms from healing to writes on all shards\n");
        recoveries.forEach(
                (fault, times) -> {
                    List<Duration> sorted = times.stream().sorted().toList();
                    text.append(
                            String.format(
                                    Locale.ROOT,
                                    "%-16s %6d   median %5d, at most %5d\n",
                                    fault,
                                    sorted.size(),
                                    sorted.get(sorted.size() / 2).toMillis(),
                                    sorted.getLast().toMillis()));
                });
        outcomes.forEach(
                (name, count) ->
                        text.append(String.format(Locale.ROOT, "%,11d %s\n", count, name)));
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        return text + (faults() + " faults in " + seconds + " s");
    }
}
