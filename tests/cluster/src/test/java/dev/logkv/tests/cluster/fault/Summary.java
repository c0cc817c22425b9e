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

    /** By kind, the longest wait for writes while every shard had a healthy majority. */
    private final Map<Fault, Duration> outages = new EnumMap<>(Fault.class);

    private final List<String> late = new ArrayList<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private final long startNanos = System.nanoTime();

    /** The latest fault, or null before the first. */
    private Fault fault;

    private int faults;

    /** Returns the number of a fault that begins. */
    int begin(Fault next) {
        fault = next;
        return ++faults;
    }

    void addOutage(Duration outage) {
        if (fault != null) {
            outages.merge(fault, outage, (a, b) -> a.compareTo(b) > 0 ? a : b);
        }
    }

    void addLate(Duration outage) {
        late.add("fault " + faults + ", " + fault + ": " + outage);
    }

    void addRecovery(Duration recovery) {
        recoveries.computeIfAbsent(fault, _ -> new ArrayList<>()).add(recovery);
    }

    void add(List<Operation> history) {
        for (Operation operation : history) {
            String name =
                    switch (operation.guarantee()) {
                        case LEADER -> operation.request().action().isRead() ? "reads " : "writes ";
                        case CURRENT -> "READONLY reads while healthy ";
                        case POSSIBLY_STALE -> "READONLY reads during faults ";
                    };
            name += operation.outcome().name().toLowerCase(Locale.ROOT);
            if (operation.outcome() != Outcome.ACKNOWLEDGED) {
                String reply = operation.reply();
                name += " " + (reply.startsWith("-") ? reply.substring(1).split(" ")[0] : reply);
            }
            count(name);
        }
    }

    void count(String event) {
        outcomes.merge(event, 1, Integer::sum);
    }

    /** Returns the outages that were too long. */
    List<String> late() {
        return List.copyOf(late);
    }

    @Override
    public String toString() {
        var text =
                new StringBuilder(
                        "fault             count   ms from healing to writes     longest outage\n");
        recoveries.forEach((kind, times) -> {
            List<Duration> sorted = times.stream().sorted().toList();
            text.append(
                    String.format(
                            Locale.ROOT,
                            "%-16s %6d   median %5d, at most %5d   %14d\n",
                            kind,
                            sorted.size(),
                            sorted.get(sorted.size() / 2).toMillis(),
                            sorted.getLast().toMillis(),
                            outages.get(kind).toMillis()));
        });
        outcomes.forEach((name, count) ->
                text.append(String.format(Locale.ROOT, "%,11d %s\n", count, name)));
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        return text + (faults + " faults in " + seconds + " s");
    }
}
