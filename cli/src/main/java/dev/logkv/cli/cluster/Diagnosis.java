package dev.logkv.cli.cluster;

import dev.logkv.cli.cluster.ClusterStatus.Member;
import dev.logkv.cli.cluster.ClusterStatus.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** What is wrong with a cluster, in plain words. */
record Diagnosis(ClusterStatus status) {

    /** Half the offset at which a node stops leading. */
    private static final long CLOCK_OFFSET_MILLIS_MAX = 1_000;

    private static final long HEADROOM_BYTES_MIN = 1L << 30;
    private static final int SHARDS_NAMED = 8;

    enum Health {
        HEALTHY,
        /** All shards serve, but there are warnings. */
        DEGRADED,
        /** A shard has no leader. */
        UNAVAILABLE
    }

    Health health() {
        if (status.shards().stream().anyMatch(shard -> shard.leader() == null)) {
            return Health.UNAVAILABLE;
        }
        return warnings().isEmpty() ? Health.HEALTHY : Health.DEGRADED;
    }

    /** Returns all problems, the worst first. */
    List<String> warnings() {
        List<String> warnings = obstacles();
        boolean isSmall = status.members().size() < ClusterStatus.REPLICAS;
        addShards(
                warnings,
                shard -> shard.leader() != null && shard.voters() < ClusterStatus.REPLICAS,
                "fewer than three working replicas, so one more failure interrupts service"
                        + (isSmall ? " (add nodes with 'logkv serve DIR --join HOST:PORT')" : ""));
        return warnings;
    }

    /** Returns the problems that can keep a replica or a leader from moving. */
    List<String> obstacles() {
        List<String> found = new ArrayList<>();
        addShards(
                found,
                shard -> shard.leader() == null,
                "no leader (an election needs a majority of the replicas)");
        for (Member member : status.members()) {
            if (!member.isReachable()) {
                found.add(
                        member.address()
                                + " is unreachable"
                                + (member.isLeaving() ? "" : " (start it or remove it)"));
                continue;
            }
            if (member.headroomBytes() <= 0) {
                found.add(
                        "the disk of "
                                + member.address()
                                + " is full, so its shards refuse new data");
            } else if (member.headroomBytes() < HEADROOM_BYTES_MIN) {
                found.add(
                        "the disk of "
                                + member.address()
                                + " is nearly full, with room for less than 1 GiB of data");
            }
            long offset = clockOffsetMillis(member);
            if (Math.abs(offset) > CLOCK_OFFSET_MILLIS_MAX) {
                found.add(
                        "the clock of %s is about %s s %s the others (beyond 2 s, a node cannot lead)"
                                .formatted(
                                        member.address(),
                                        Math.round(Math.abs(offset) / 1e3),
                                        offset > 0 ? "ahead of" : "behind"));
            }
        }
        return found;
    }

    /** Returns a member's offset from the median clock; the asked node's may be the wrong one. */
    long clockOffsetMillis(Member member) {
        long[] offsets =
                status.members().stream()
                        .filter(Member::isReachable)
                        .mapToLong(Member::clockOffsetMillis)
                        .sorted()
                        .toArray();
        return offsets.length == 0
                ? 0
                : member.clockOffsetMillis() - offsets[(offsets.length - 1) / 2];
    }

    private void addShards(List<String> found, Predicate<Shard> isAffected, String problem) {
        List<String> indexes =
                status.shards().stream()
                        .filter(isAffected)
                        .map(shard -> Integer.toString(shard.index()))
                        .toList();
        if (indexes.size() == 1) {
            found.add("shard " + indexes.getFirst() + " has " + problem);
        } else if (indexes.size() > SHARDS_NAMED) {
            found.add(indexes.size() + " shards have " + problem);
        } else if (!indexes.isEmpty()) {
            found.add("shards " + String.join(", ", indexes) + " have " + problem);
        }
    }
}
