package dev.logkv.engine.backup;

import dev.logkv.engine.copy.StoredState;
import dev.logkv.engine.version.StoreIds;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Decides whether a standalone store may take a repository over from the writer that its head
 * names; {@link ShardLeader} does so for a cluster. {@link Admission} sees only finished backups,
 * and a successor's first can take long. Engine threads only.
 */
final class Succession {
    private Succession() {}

    /** Returns the claim of a continuous backup inside the process, which becomes the owner. */
    static Head.Claim continuous(RepositoryPaths places, StoredState state, Repository repository)
            throws IOException {
        checkNoCluster(places);
        return claim(places, Head.Owner.of(state), repository, true);
    }

    /** Returns the claim of any other backup, which leaves a repository without an owner so. */
    static Head.Claim manual(
            RepositoryPaths places, Path store, Repository repository, long nowMillis)
            throws IOException {
        checkNoCluster(places);
        if (!repository.hasHeads()) {
            return found -> found;
        }
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            return claim(places, Head.Owner.of(state), repository, false);
        }
    }

    /** A restore prefers a cluster's backups, so those of a store beside them would be ignored. */
    static void checkNoCluster(RepositoryPaths places) throws IOException {
        if (places.shard(0).lastLeader().isPresent()) {
            throw ofCluster(places);
        }
    }

    private static Head.Claim claim(
            RepositoryPaths places, Head.Owner self, Repository repository, boolean isContinuous)
            throws IOException {
        boolean hasNewId =
                repository.contents().backups().stream()
                        .noneMatch(backup -> backup.storeId().equals(self.storeId()));
        Head.Claim claim =
                found -> {
                    if (found.leader().isPresent()) {
                        throw ofCluster(places);
                    }
                    Head.Owner owner = found.owner();
                    if (owner != null
                            && !found.backups().isEmpty()
                            && !places.isAdopting()
                            && !succeeds(self, hasNewId, owner)) {
                        throw new IllegalArgumentException(
                                "another store has taken over the backups in %s. If this store is the right one, back it up once with --adopt (Backup.adopting)"
                                        .formatted(places.site().text()));
                    }
                    return isContinuous || owner != null ? found.ownedBy(self) : found;
                };
        claim.apply(repository.head()); // a refused store must not start to retain log
        return claim;
    }

    private static boolean succeeds(Head.Owner self, boolean hasNewId, Head.Owner owner) {
        boolean isRepaired = hasNewId && StoreIds.areRelated(self.storeId(), owner.storeId());
        return self.equals(owner) || self.restoredMillis() > owner.restoredMillis() || isRepaired;
    }

    private static IllegalArgumentException ofCluster(RepositoryPaths places) {
        return new IllegalArgumentException(
                places.site().text()
                        + " has the continuous backups of a cluster; use another repository");
    }
}
