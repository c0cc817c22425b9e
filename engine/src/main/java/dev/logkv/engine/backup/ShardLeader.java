package dev.logkv.engine.backup;

import dev.logkv.ContinuousBackup;
import dev.logkv.LogKVException;
import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The leader of a shard as the writer of its repository. The head of shard 0 says which cluster
 * owns the backups, and the other shards follow it. Engine threads only.
 *
 * @param root the repository that has those of all shards below it
 */
record ShardLeader(RepositoryPaths root, ContinuousBackup.Leader identity) {

    /** How far the clocks of two machines may differ, in milliseconds. */
    private static final long SKEW_MILLIS = 2_000;

    /**
     * Admits this leader, and returns its claim.
     *
     * @param isFenced whether it has lost the repository before; it then adopts nothing, or two
     *     clusters could take turns
     */
    Head.Claim claim(Repository repository, StoredState state, boolean isFenced)
            throws IOException {
        Head seen = repository.head();
        checkTerm(seen);
        if (identity.shard() > 0) {
            checkFollows(seen);
        } else if (!owns(seen)) {
            succeed(repository, seen, state, root.isAdopting() && !isFenced);
        }
        return found -> {
            checkTerm(found);
            if (!owns(found) && !found.cluster().equals(seen.cluster())) {
                throw refused();
            }
            return found.ledBy(identity);
        };
    }

    /** Returns whether this leader's cluster has written last. */
    boolean owns(Head head) {
        return head.leader().filter(this::isPeer).isPresent();
    }

    private boolean isPeer(ContinuousBackup.Leader other) {
        return other.cluster().equals(identity.cluster());
    }

    private void checkTerm(Head head) {
        if (head.leaders().stream()
                .anyMatch(other -> isPeer(other) && other.term() > identity.term())) {
            throw new LogKVException.Locked(
                    "a later leader has taken over, so this one is fenced off", null);
        }
    }

    private void checkFollows(Head seen) throws IOException {
        Optional<ContinuousBackup.Leader> first = root.shard(0).lastLeader();
        if (first.map(this::isPeer).orElse(owns(seen))) {
            return;
        }
        if (first.isEmpty() && seen.leaders().isEmpty() && seen.backups().isEmpty()) {
            try (Repository founder = root.openIfPresent(false)) {
                if (founder == null) {
                    return;
                }
            }
        }
        throw new IllegalArgumentException(
                "waiting for shard 0 to take the repository over from another cluster or store");
    }

    private void succeed(Repository repository, Head seen, StoredState state, boolean adopts)
            throws IOException {
        if (!adopts && !isSuccessor(repository, seen, state)) {
            throw refused();
        }
        if (seen.leaders().isEmpty() && root.site() instanceof RepositorySite.Remote) {
            try (Repository founder = root.openLocked()) {
                if (!founder.head().isReleased()) {
                    founder.claim(found -> found.ledBy(identity)); // fences off a standalone server
                }
            }
        }
    }

    private boolean isSuccessor(Repository repository, Head seen, StoredState state)
            throws IOException {
        if (seen.leaders().stream().anyMatch(this::isPeer)) {
            return false; // it has been replaced
        }
        if (seen.cluster()
                .filter(lost -> StoreIds.areRelated(lost, identity.cluster()))
                .isPresent()) {
            return true; // recovered, perhaps from a replica that never led
        }
        if (!repository.contents().isEmpty()) {
            return isCurrent(state, repository.contents().backups());
        }
        try (Repository founder = root.openIfPresent(false)) {
            return founder == null
                    ? seen.leaders().isEmpty()
                    : isCurrent(state, founder.contents().backups());
        }
    }

    /** Returns whether a store continues the backups, or was restored after their last write. */
    private static boolean isCurrent(StoredState state, List<StoredBackup> backups)
            throws IOException {
        return backups.stream()
                        .anyMatch(backup -> StoreIds.areRelated(backup.storeId(), state.storeId()))
                && (Head.Owner.of(state).restoredMillis() + SKEW_MILLIS
                                >= backups.getLast().lastMillis()
                        || Continuity.of(backups.getLast(), state) != Continuity.BROKEN);
    }

    private IllegalArgumentException refused() {
        return new IllegalArgumentException(
                root.site().text()
                        + " has the backups of another cluster or store, so this one is fenced off. Restore them, or use a new repository. If this cluster is the right one, start its nodes once with --backup-adopt (Backup.adopting)");
    }
}
