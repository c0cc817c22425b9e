package dev.logkv.engine.backup;

import dev.logkv.ContinuousBackup;
import dev.logkv.engine.copy.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Collects the facts for {@link Ownership}. Engine threads only. */
final class Takeover {

    private Takeover() {}

    /**
     * Returns a store's claim to a repository. A store that is refused here has neither fenced off
     * the right one nor begun to retain its log.
     *
     * @param mayAdopt false for a replica that has lost the repository before; otherwise two
     *     clusters could take turns
     * @throws IllegalArgumentException if the store is refused
     */
    static Head.Claim prepare(
            RepositoryPaths places,
            Path store,
            Repository repository,
            boolean isContinuous,
            boolean mayAdopt,
            long nowMillis)
            throws IOException {
        RepositoryListing contents = repository.contents();
        Head seen = repository.head();
        ShardRole shard = places.role();
        RepositoryPaths root = shard == null ? places : shard.root();
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            Ownership.Standing own = standing(contents, state);
            var admission = new Admission(places, store, state, contents);
            admission.checkRelated();
            if (shard == null && (!isContinuous || own.isContinued())) {
                admission.decide(); // refuses a copy beside its original
            }
            Ownership.Role role =
                    shard != null
                            ? replica(shard, seen, state)
                            : isContinuous
                                    ? new Ownership.Standalone(
                                            store, Location.of(places.fileSystem(), store))
                                    : new Ownership.Manual();
            boolean isFirstShard =
                    role instanceof Ownership.Replica replica && replica.identity().shard() == 0;
            var ownership =
                    new Ownership(
                            root.site().text(),
                            Head.Owner.of(state),
                            role,
                            root.isAdopting() && mayAdopt,
                            seen,
                            own,
                            isFirstShard ? null : root.shard(0).lastLeader().orElse(null));
            Head claimed = ownership.apply(seen);
            if (isFirstShard && seen.leaders().isEmpty()) {
                fenceOffFounder(root, claimed.leader().orElseThrow());
            }
            return ownership;
        }
    }

    /** A cluster cannot claim a locked directory, so its standalone writer must look for one. */
    static void checkNoCluster(RepositoryPaths places) throws IOException {
        if (places.shard(0).lastLeader().isPresent()) {
            throw Ownership.ofCluster(places.site().text());
        }
    }

    private static Ownership.Replica replica(ShardRole shard, Head seen, StoredState state)
            throws IOException {
        ContinuousBackup.Leader identity = shard.replica().identity();
        // Once shard 0 has a writer, the founder's backups decide nothing, and their key may be
        // gone.
        boolean isUndecided =
                seen.backups().isEmpty()
                        && (identity.shard() == 0
                                ? !seen.cluster().equals(Optional.of(identity.cluster()))
                                : shard.root().shard(0).lastLeader().isEmpty());
        try (Repository founder = isUndecided ? shard.root().openIfPresent(false) : null) {
            return new Ownership.Replica(
                    identity,
                    shard.replica().node(),
                    founder == null ? null : standing(founder.contents(), state));
        }
    }

    private static Ownership.Standing standing(RepositoryListing contents, StoredState state)
            throws IOException {
        List<StoredBackup> backups = contents.backups();
        return new Ownership.Standing(
                backups,
                !backups.isEmpty() && Continuity.of(backups.getLast(), state) != Continuity.BROKEN);
    }

    private static void fenceOffFounder(RepositoryPaths root, ContinuousBackup.Leader leader)
            throws IOException {
        if (root.site() instanceof RepositorySite.Remote) {
            try (Repository founder = root.openLocked()) {
                if (!founder.head().isReleased()) {
                    founder.claim(found -> found.ledBy(leader, null));
                }
            }
        }
    }
}
