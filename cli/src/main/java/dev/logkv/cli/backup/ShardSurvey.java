package dev.logkv.cli.backup;

import dev.logkv.Backup;
import dev.logkv.ContinuousBackup;
import java.security.KeyException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;

/** Checks from their heads that the continuous backups of shards add up to one cluster. */
final class ShardSurvey {
    private ShardSurvey() {}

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
        if (cluster != null && covered.nextClearBit(0) < ShardState.SLOTS) {
            problems.add(
                    "no backup of the cluster %s has the slot %s"
                            .formatted(cluster, covered.nextClearBit(0)));
        }
        return problems;
    }
}
