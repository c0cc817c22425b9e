package dev.logkv.cluster.node;

import dev.logkv.Backup;
import dev.logkv.server.ClusterBackups;
import dev.logkv.server.spi.ShardOwner;
import dev.logkv.server.spi.Topology;
import java.nio.file.Path;
import java.security.KeyException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the metadata of the shards' backups to decide whether they form one complete cluster.
 * {@link ClusterRestore} does the restoring.
 */
public final class ShardSurvey implements ClusterBackups {
    /** For {@link java.util.ServiceLoader}. */
    public ShardSurvey() {}

    @Override
    public List<Integer> shardsInUse(Backup repository, @Nullable Instant time) {
        List<Integer> shards =
                ShardOwner.isFounderKept(repository) ? List.of() : repository.shards();
        // A cluster takes precedence over the standalone store that it replaced, although that
        // store's backups may be newer, or encrypted with a key that has since been removed.
        boolean isReplaced =
                shards.contains(0)
                        && ShardOwner.of(repository.shard(0)).isPresent()
                        && (time == null || lacksKey(repository))
                        && lastUse(repository.shard(0), time).isAfter(Instant.MIN);
        if (shards.isEmpty() || isReplaced || repository.isEmpty()) {
            return shards;
        }
        Instant own = lastUse(repository, time);
        return shards.stream()
                        .anyMatch(shard -> lastUse(repository.shard(shard), time).isAfter(own))
                ? shards
                : List.of();
    }

    @Override
    public boolean needsAnotherKey(Backup repository) {
        return lacksKey(repository);
    }

    @Override
    public List<Period> commonPeriods(Backup repository) {
        if (!problems(repository).isEmpty()) {
            return List.of();
        }
        Optional<UUID> cluster = ShardOwner.of(repository.shard(0)).map(ShardOwner::cluster);
        List<Period> common = List.of(new Period(Instant.MIN, Instant.MAX));
        for (int shard : readableShards(repository)) {
            Backup source = repository.shard(shard);
            if (ShardOwner.of(source).map(ShardOwner::cluster).equals(cluster)) {
                common = intersection(common, source.isEmpty() ? List.of() : source.list().spans());
            }
        }
        return common;
    }

    @Override
    public List<String> problems(Backup repository) {
        if (repository.shards().isEmpty()) {
            return List.of(noCluster(repository));
        }
        List<String> problems = new ArrayList<>();
        var covered = new BitSet();
        UUID cluster = null;
        for (int shard : readableShards(repository)) {
            Backup source = repository.shard(shard);
            ShardOwner leader = ShardOwner.of(source).orElse(null);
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

    @Override
    public List<Backup.Restored> restore(
            Backup repository,
            Path target,
            @Nullable Instant time,
            StaleSlots staleSlots,
            Consumer<String> warnings) {
        if (repository.shards().isEmpty()) {
            throw new IllegalArgumentException(noCluster(repository));
        }
        return new ClusterRestore(
                        ShardOwner.ofOneCluster(repository), target, time, staleSlots, warnings)
                .run();
    }

    private static String noCluster(Backup repository) {
        return repository.location()
                + " has no backups of a cluster; Backup.restore restores a standalone store";
    }

    /**
     * Returns the repository's shard numbers, without the shards whose backups need another
     * encryption key. Shard 0 is never omitted: every cluster needs it, so a wrong key for shard 0
     * must cause a failure.
     */
    private static List<Integer> readableShards(Backup repository) {
        return repository.shards().stream()
                .filter(shard -> shard == 0 || !lacksKey(repository.shard(shard)))
                .toList();
    }

    /**
     * Returns the latest time to which a repository can restore, but no later than {@code limit} if
     * a limit is given. Returns {@link Instant#MIN} if there is no such time, and {@link
     * Instant#MAX} if all backups are corrupt.
     */
    static Instant lastUse(Backup backup, @Nullable Instant limit) {
        if (backup.isEmpty()) {
            return Instant.MIN;
        }
        Backup.Listing listing = backup.list();
        if (listing.spans().isEmpty()) {
            return Instant.MAX; // all backups are corrupt; a restore must report that
        }
        return listing.spans().stream()
                .filter(span -> limit == null || !span.first().isAfter(limit))
                .map(span -> limit == null || span.last().isBefore(limit) ? span.last() : limit)
                .max(Instant::compareTo)
                .orElse(Instant.MIN);
    }

    /** Returns the sorted and disjoint periods that are in both lists. */
    static List<Period> intersection(List<Period> periods, List<Backup.Span> spans) {
        List<Period> both = new ArrayList<>();
        for (Period period : periods) {
            for (Backup.Span span :
                    spans.stream().sorted(Comparator.comparing(Backup.Span::first)).toList()) {
                Instant first = Collections.max(List.of(period.first(), span.first()));
                Instant last = Collections.min(List.of(period.last(), span.last()));
                if (first.isAfter(last)) {
                    continue;
                }
                if (!both.isEmpty() && !first.isAfter(both.getLast().last())) {
                    Period earlier = both.removeLast();
                    both.add(
                            new Period(
                                    earlier.first(),
                                    Collections.max(List.of(earlier.last(), last))));
                } else {
                    both.add(new Period(first, last));
                }
            }
        }
        return both;
    }

    /** Implements {@link #needsAnotherKey}. */
    static boolean lacksKey(Backup repository) {
        try {
            var _ = ShardOwner.of(repository);
            return false;
        } catch (IllegalArgumentException e) {
            if (e.getCause() instanceof KeyException) {
                return true;
            }
            throw e;
        }
    }
}
