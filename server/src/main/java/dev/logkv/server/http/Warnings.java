package dev.logkv.server.http;

import dev.logkv.Stats;
import dev.logkv.Stats.TaskStats;
import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.health.Warning;
import dev.logkv.server.measure.Delay;
import dev.logkv.server.measure.Delays;
import dev.logkv.server.spi.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Finds what needs an operator's attention although the {@link Health} check passes. */
final class Warnings {

    /** The shortest wait that causes a warning. Shorter waits are normal. */
    private static final double WAIT_SECONDS_MIN = 1;

    /** A warning appears if the disk space left is below this fraction of the stores' size. */
    private static final double HEADROOM_FRACTION_MIN = 0.1;

    private Warnings() {}

    static List<String> ofWaits(LoopProbe probe) {
        var warnings = new ArrayList<String>();
        for (Delay cause : Delay.values()) {
            double seconds = probe.longestSeconds(cause, Delays.WINDOW_SECONDS);
            if (seconds >= WAIT_SECONDS_MIN) {
                warnings.add(
                        String.format(
                                Locale.ROOT,
                                "%s held up requests for %.1f seconds in the last minute",
                                cause.text,
                                seconds));
            }
        }
        return warnings;
    }

    static List<String> ofLastMinute(Interval minute) {
        var warnings = new ArrayList<String>();
        addCount(warnings, "failed commits", minute.get(Quantity.FAILED_COMMITS));
        addCount(warnings, "refused connections", minute.get(Quantity.REJECTED_CONNECTIONS));
        addCount(
                warnings,
                "clients closed for exceeding a buffer limit",
                minute.get(Quantity.EVICTED_CLIENTS));
        return warnings;
    }

    static List<String> ofStores(List<Stats> stores, long headroomBytes) {
        var warnings = new ArrayList<String>();
        long diskBytes = stores.stream().mapToLong(Stats::diskBytes).sum();
        if (headroomBytes > 0 && headroomBytes < HEADROOM_FRACTION_MIN * diskBytes) {
            warnings.add("the disk is almost full");
        }
        stores.stream()
                .flatMap(stats -> stats.tasks().stream())
                .filter(task -> List.of("backing off", "given up").contains(task.state()))
                .map(Warnings::describe)
                .distinct()
                .forEach(warnings::add);
        return warnings;
    }

    /** Returns the cluster's warnings, except for missing leaders, which {@link Health} reports. */
    static List<String> ofCluster(Topology topology) {
        return new Diagnosis(topology)
                .warnings().stream()
                        .filter(warning -> warning.kind() != Warning.Kind.LEADER)
                        .map(Warning::text)
                        .toList();
    }

    private static void addCount(List<String> warnings, String what, double count) {
        if (count > 0) {
            warnings.add(String.format(Locale.ROOT, "%s in the last minute: %,.0f", what, count));
        }
    }

    private static String describe(TaskStats task) {
        return "the background task '"
                + task.name()
                + "' is failing: "
                + task.lastFailure().orElse(task.state());
    }
}
