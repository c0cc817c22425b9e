package dev.logkv.engine.backup;

import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;

/**
 * The leader of a shard as the writer of its repository. Engine threads only.
 *
 * @param root the repository that has those of all shards below it
 */
record ShardLeader(RepositoryPaths root, Head.Leader identity) {

    /**
     * Checks that the backups are this cluster's, or those that it was restored from. Store ids
     * alone cannot tell, because the first replicas of a shard each create their own store. Where a
     * shard's repository leaves it open, that of shard 0 decides.
     */
    void check(Repository repository, UUID storeId) throws IOException {
        Optional<UUID> own = Optional.of(identity.cluster());
        if (hasRelative(repository, storeId) || repository.cluster().equals(own)) {
            return;
        }
        Optional<UUID> owner = root.shard(0).cluster();
        if (owner.equals(own)) {
            return;
        }
        if (owner.isEmpty() && repository.contents().isEmpty()) {
            try (Repository founder = root.openIfPresent(false)) {
                if (founder == null || hasRelative(founder, storeId)) {
                    return;
                }
            }
        }
        throw new IllegalArgumentException(
                root.site().text()
                        + " has the backups of another cluster or store. Restore them, or use a new repository");
    }

    private static boolean hasRelative(Repository repository, UUID storeId) throws IOException {
        return repository.contents().backups().stream()
                .anyMatch(backup -> StoreIds.areRelated(backup.storeId(), storeId));
    }
}
