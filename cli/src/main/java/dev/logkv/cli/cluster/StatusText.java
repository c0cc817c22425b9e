package dev.logkv.cli.cluster;

import dev.logkv.cli.console.Humanize;
import dev.logkv.cli.console.Style;
import dev.logkv.cli.console.Table;
import dev.logkv.server.health.Diagnosis;
import dev.logkv.server.health.Warning;
import dev.logkv.server.spi.Topology.Copy;
import dev.logkv.server.spi.Topology.Member;
import dev.logkv.server.spi.Topology.Role;
import dev.logkv.server.spi.Topology.Shard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats the output of {@code cluster status}. */
final class StatusText {

    private StatusText() {}

    static List<String> lines(ClusterStatus status, Style style) {
        var diagnosis = status.diagnose();
        List<String> lines = new ArrayList<>();
        lines.add("Cluster %s, as %s knows it".formatted(status.id(), status.name(status.self())));
        lines.addAll(List.of("", style.bold("Members")));
        lines.addAll(members(status, diagnosis).render(style));
        lines.addAll(List.of("", style.bold("Shards")));
        lines.addAll(shards(status).render(style));
        lines.add("");
        List<Warning> warnings = diagnosis.warnings();
        warnings.forEach(warning -> lines.add(style.bad("warning: ") + warning.text()));
        if (warnings.isEmpty()) {
            lines.add(style.good("The cluster is healthy."));
        }
        diagnosis.advice().forEach(advice -> lines.add("advice: " + advice));
        return lines;
    }

    /** Describes how much of a snapshot a replica has received. */
    static String progress(Copy copy) {
        return copy.isStarting()
                ? "-"
                : "%s of %s (%s%%)"
                        .formatted(
                                Humanize.bytes(copy.bytes()),
                                Humanize.bytes(copy.snapshotBytes()),
                                Math.min(100, 100 * copy.bytes() / copy.snapshotBytes()));
    }

    private static Table members(ClusterStatus status, Diagnosis diagnosis) {
        var table =
                Table.aligningLeft(3)
                        .header(
                                "id",
                                "address",
                                "state",
                                "leads",
                                "replicas",
                                "data",
                                "disk room",
                                "clock");
        for (Member member : status.members()) {
            List<Copy> copies =
                    status.shards().stream()
                            .flatMap(shard -> shard.copies().stream())
                            .filter(copy -> copy.member().equals(member.id()))
                            .toList();
            long leads =
                    status.shards().stream()
                            .filter(shard -> member.id().equals(shard.leader()))
                            .count();
            boolean isUp = member.isReachable();
            table.row(
                    ClusterStatus.shortId(member.id()),
                    member.address().forClients()
                            + (member.zone().isEmpty() ? "" : " in " + member.zone()),
                    (isUp ? "up" : "unreachable") + (member.isLeaving() ? ", leaving" : ""),
                    Humanize.count(leads),
                    Humanize.count(copies.size()),
                    isUp ? Humanize.bytes(copies.stream().mapToLong(Copy::bytes).sum()) : "-",
                    isUp ? room(member.headroomBytes()) : "-",
                    isUp
                            ? String.format(
                                    Locale.ROOT, "%+,d ms", diagnosis.clockOffsetMillis(member))
                            : "-");
        }
        return table;
    }

    /**
     * Formats a node's usable disk space, or "-" if it is unknown, as on a node with no replica.
     */
    private static String room(long headroomBytes) {
        return headroomBytes == Long.MAX_VALUE ? "-" : Humanize.bytes(Math.max(0, headroomBytes));
    }

    private static Table shards(ClusterStatus status) {
        var table =
                Table.aligningLeft(6)
                        .header("shard", "slots", "term", "state", "node", "role", "lag", "size");
        for (Shard shard : status.shards()) {
            List<String> first =
                    List.of(
                            Integer.toString(shard.index()),
                            shard.firstSlot() + "-" + shard.lastSlot(),
                            Long.toString(shard.term()),
                            shard.leader() == null
                                    ? "no leader"
                                    : shard.isSettled()
                                            ? "settled"
                                            : shard.isSplitting() ? "splitting" : "moving");
            if (shard.copies().isEmpty()) {
                table.row(first.toArray(String[]::new));
            }
            for (Copy copy : shard.copies()) {
                table.row(
                        Stream.concat(first.stream(), cells(status, copy)).toArray(String[]::new));
                first = Collections.nCopies(first.size(), "");
            }
        }
        return table;
    }

    private static Stream<String> cells(ClusterStatus status, Copy copy) {
        boolean isDown = copy.role() == Role.DOWN;
        return Stream.of(
                status.name(copy.member()),
                (copy.isStarting() ? "starting" : ClusterStatus.label(copy.role()))
                        + (copy.role() == Role.FOLLOWER && !copy.isCurrent() ? ", behind" : ""),
                isDown || copy.role() == Role.COPYING ? "-" : Humanize.count(copy.lag()),
                isDown
                        ? "-"
                        : copy.role() == Role.COPYING
                                ? progress(copy)
                                : Humanize.bytes(copy.bytes()));
    }
}
