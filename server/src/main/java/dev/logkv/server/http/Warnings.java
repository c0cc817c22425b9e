package dev.logkv.server.http;

import dev.logkv.Stats;
import dev.logkv.Stats.TaskStats;
import dev.logkv.server.spi.Topology;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds what needs an operator's attention although the {@link Health} check passes. */
final class Warnings {

    /** Shorter stalls and delays occur in normal operation. */
    private static final double WAIT_SECONDS_MIN = 1;

    /** A follower that keeps up is behind only by the entries that are in flight. */
    private static final long LAG_ENTRIES_MIN = 1_000;

    /** The headroom is low below this fraction of the stores' size. */
    private static final double HEADROOM_FRACTION_MIN = 0.1;

    private Warnings() {}

    static List<String> ofLastMinute(Interval minute) {
        var warnings = new ArrayList<String>();
        addWait(warnings, "the event loop was blocked", minute.get(Quantity.LOOP_DELAY_SECONDS));
        addWait(warnings, "writes were stalled", minute.get(Quantity.STALLED_SECONDS));
        addWait(warnings, "writes were throttled", minute.get(Quantity.THROTTLED_SECONDS));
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

    static List<String> ofCluster(Topology topology) {
        return Stream.concat(
                        topology.members().stream()
                                .filter(member -> !member.isReachable())
                                .map(member -> name(member) + " is unreachable"),
                        topology.members().stream()
                                .filter(Member::isReachable)
                                .flatMap(member -> ofMember(topology, member).stream()))
                .toList();
    }

    private static List<String> ofMember(Topology topology, Member member) {
        var warnings = new ArrayList<String>();
        if (member.headroomBytes() == 0 && !member.id().equals(topology.self())) {
            warnings.add(name(member) + " has a full disk");
        }
        addShards(
                warnings,
                topology,
                member,
                "has no running replica of",
                copy -> copy.role() == Role.DOWN);
        addShards(warnings, topology, member, "is copying", copy -> copy.role() == Role.COPYING);
        addShards(
                warnings,
                topology,
                member,
                "lags behind on",
                copy -> copy.role() == Role.FOLLOWER && copy.lag() >= LAG_ENTRIES_MIN);
        return warnings;
    }

    private static void addShards(
            List<String> warnings,
            Topology topology,
            Member member,
            String verb,
            Predicate<Copy> condition) {
        Predicate<Copy> matches = condition.and(copy -> copy.member().equals(member.id()));
        String shards =
                Health.indexes(
                        topology.shards(), shard -> shard.copies().stream().anyMatch(matches));
        if (!shards.isEmpty()) {
            warnings.add(name(member) + " " + verb + " shard " + shards);
        }
    }

    private static void addWait(List<String> warnings, String what, double seconds) {
        if (seconds >= WAIT_SECONDS_MIN) {
            warnings.add(
                    String.format(
                            Locale.ROOT, "%s for %.1f seconds in the last minute", what, seconds));
        }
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

    private static String name(Member member) {
        return "node " + member.address().forClients();
    }
}
