package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import dev.logkv.server.spi.Topology;
import java.security.KeyException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Checks from their heads that the continuous backups of shards add up to one cluster. */
final class ShardSurvey {
    /** A period, with both ends. */
    record Period(Instant first, Instant last) {}

    private ShardSurvey() {}

    /**
     * Returns the periods that the backups of all present shards of the cluster cover, oldest
     * first.
     */
    static List<Period> commonPeriods(Backup repository, List<Integer> shards) {
        Optional<UUID> cluster = repository.shard(0).cluster();
        List<Period> common = List.of(new Period(Instant.MIN, Instant.MAX));
        for (int shard : shards) {
            Backup source = repository.shard(shard);
            if (source.cluster().equals(cluster)) {
                common = intersection(common, source.isEmpty() ? List.of() : source.list().spans());
            }
        }
        return common;
    }

    /** Returns the sorted and disjoint periods that are in both lists. */
    static List<Period> intersection(List<Period> periods, List<Backup.Span> spans) {
        List<Period> both = new ArrayList<>();
        for (Period period : periods) {
            for (Backup.Span span :
                    spans.stream().sorted(Comparator.comparing(Backup.Span::first)).toList()) {
                Instant first = Collections.max(List.of(period.first, span.first()));
                Instant last = Collections.min(List.of(period.last, span.last()));
                if (first.isAfter(last)) {
                    continue;
                }
                if (!both.isEmpty() && !first.isAfter(both.getLast().last)) {
                    Period earlier = both.removeLast();
                    both.add(
                            new Period(
                                    earlier.first, Collections.max(List.of(earlier.last, last))));
                } else {
                    both.add(new Period(first, last));
                }
            }
        }
        return both;
    }

    /**
     * Returns whether a repository needs another key, as an abandoned one does after a rotation.
     */
    static boolean lacksKey(Backup repository) {
        try {
            var _ = repository.leader();
            return false;
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof KeyException) {
                return true;
            }
            throw e;
        }
    }

    /**
     * Returns what is misplaced or missing; nothing for a node's manual backups, which need not
     * have all shards.
     */
    static List<String> problems(Backup repository, List<Integer> shards) {
        List<String> problems = new ArrayList<>();
        var covered = new BitSet();
        UUID cluster = null;
        for (int shard : shards) {
            Backup source = repository.shard(shard);
            ContinuousBackup.Leader leader = source.leader().orElse(null);
            if (leader == null) {
                continue;
            }
            if (cluster == null) {
                cluster = leader.cluster();
            }
            if (leader.shard() != shard) {
                problems.add(
                        "%s has the backups of shard %s"
                                .formatted(source.location(), leader.shard()));
            } else if (leader.cluster().equals(cluster) && !source.isEmpty()) {
                covered.set(leader.firstSlot(), leader.lastSlot() + 1);
            }
        }
        if (cluster != null && covered.nextClearBit(0) < Topology.SLOTS) {
            problems.add(
                    "no backup of the cluster %s has the slot %s"
                            .formatted(cluster, covered.nextClearBit(0)));
        }
        return problems;
    }
}
