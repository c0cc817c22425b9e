package dev.logkv.engine.backup;

import dev.logkv.ContinuousBackup.Leader;
import dev.logkv.LogKVException;
import dev.logkv.engine.version.StoreIds;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store may become the writer of a repository. It is a function of the facts that
 * {@link Takeover} collects; the rules are in docs/format/backup.md. {@link Admission} then decides
 * which series the store's backups belong to.
 *
 * @param location the repository's path or URL; for a shard, that of the whole cluster's
 * @param adopts whether an operator has declared this store to be the right one
 * @param seen the head when the facts were collected
 * @param own the repository's backups
 * @param firstShard the last writer of shard 0 of a cluster in this place; null if there is none
 */
record Ownership(
        String location,
        Head.Owner store,
        Role role,
        boolean adopts,
        Head seen,
        Standing own,
        @Nullable Leader firstShard)
        implements Head.Claim {

    /** How far the clocks of two machines may differ, in milliseconds. */
    private static final long SKEW_MILLIS = 2_000;

    /** The kind of writer. */
    sealed interface Role {}

    /** A backup by a command or a call, which leaves a repository without an owner so. */
    record Manual() implements Role {}

    /** The continuous backup of a standalone store, which becomes the owner. */
    record Standalone(Path directory, Location place) implements Role {}

    /**
     * The continuous backup of a replica. The head of shard 0 says which cluster owns the backups,
     * and the other shards follow it.
     *
     * @param founder the backups above the shards', from before the store became a cluster; null if
     *     there are none, or if the shard has its own
     */
    record Replica(Leader identity, @Nullable UUID node, @Nullable Standing founder)
            implements Role {
        boolean isPeer(Leader other) {
            return other.cluster().equals(identity.cluster());
        }

        boolean owns(Head head) {
            return head.leader().filter(this::isPeer).isPresent();
        }
    }

    /**
     * Backups, oldest first, and the store's relation to them.
     *
     * @param isContinued whether the store's log continues the newest
     */
    record Standing(List<StoredBackup> backups, boolean isContinued) {}

    @Override
    public Head apply(Head found) {
        if (role instanceof Replica replica) {
            return claim(replica, found);
        }
        // A restore prefers a cluster's backups, so those of a store beside them would be ignored.
        if (firstShard != null || found.leader().isPresent()) {
            throw ofCluster(location);
        }
        if (!adopts && !found.backups().isEmpty()) {
            if (role instanceof Standalone standalone) {
                checkNewest(standalone);
            }
            checkOwner(found.owner());
        }
        return role instanceof Standalone || found.owner() != null ? found.ownedBy(store) : found;
    }

    static IllegalArgumentException ofCluster(String location) {
        return new IllegalArgumentException(
                location + " has the continuous backups of a cluster; use another repository");
    }

    /** Otherwise a machine that comes back would make its stale data the newest. */
    private void checkNewest(Standalone standalone) {
        if (own.backups.isEmpty() || own.isContinued) {
            return;
        }
        StoredBackup newest = own.backups.getLast();
        boolean isRestoredLater = store.restoredMillis() > ownerOf(newest).restoredMillis();
        boolean isRepaired =
                !newest.storeId().equals(store.storeId())
                        && newest.lineage().location().isSamePlace(standalone.place);
        if (!(isRestoredLater || isRepaired)
                || own.backups.stream().map(Ownership::ownerOf).anyMatch(store::equals)) {
            throw new IllegalArgumentException(
                    "%s does not continue the newest backup in %s, which is of %s. Restore that backup, or if this store is the right one, back it up once with --adopt (Backup.adopting)"
                            .formatted(
                                    standalone.directory,
                                    location,
                                    newest.lineage().location().text()));
        }
    }

    /** The owner may have no backup yet, because a successor's first one can take long. */
    private void checkOwner(Head.@Nullable Owner owner) {
        if (owner == null
                || store.equals(owner)
                || store.restoredMillis() > owner.restoredMillis()) {
            return;
        }
        boolean isRepaired =
                StoreIds.areRelated(store.storeId(), owner.storeId())
                        && own.backups.stream()
                                .noneMatch(backup -> backup.storeId().equals(store.storeId()));
        if (!isRepaired) {
            throw new IllegalArgumentException(
                    "another store has taken over the backups in %s. If this store is the right one, back it up once with --adopt (Backup.adopting)"
                            .formatted(location));
        }
    }

    private Head claim(Replica replica, Head found) {
        UUID writer = found.node(replica.identity.cluster());
        if (!Objects.equals(writer, seen.node(replica.identity.cluster()))
                || found.leaders().stream()
                        .anyMatch(
                                other ->
                                        replica.isPeer(other)
                                                && other.term() > replica.identity.term())) {
            throw new LogKVException.Locked(
                    "a later leader has taken over, so this one is fenced off", null);
        }
        if (replica.identity.shard() > 0 && !follows(replica)) {
            throw new IllegalArgumentException(
                    "waiting for shard 0 to take the repository over from another cluster or store");
        }
        if ((replica.identity.shard() == 0
                        && !replica.owns(seen)
                        && !adopts
                        && !isSuccessor(replica))
                || (!replica.owns(found) && !found.cluster().equals(seen.cluster()))) {
            throw new IllegalArgumentException(
                    location
                            + " has the backups of another cluster or store, so this one is fenced off. Restore them, or use a new repository. If this cluster is the right one, start its nodes once with --backup-adopt (Backup.adopting)");
        }
        return found.ledBy(replica.identity, replica.node);
    }

    private boolean follows(Replica replica) {
        return firstShard != null
                ? replica.isPeer(firstShard)
                : replica.owns(seen)
                        || (seen.leaders().isEmpty()
                                && seen.backups().isEmpty()
                                && replica.founder == null);
    }

    private boolean isSuccessor(Replica replica) {
        if (seen.leaders().stream().anyMatch(replica::isPeer)) {
            return false; // it has been replaced
        }
        if (seen.cluster()
                .filter(lost -> StoreIds.areRelated(lost, replica.identity.cluster()))
                .isPresent()) {
            return true; // recovered, perhaps from a replica that never led
        }
        if (!seen.backups().isEmpty()) {
            return isCurrent(own);
        }
        return replica.founder == null ? seen.leaders().isEmpty() : isCurrent(replica.founder);
    }

    /** Returns whether the store continues the backups, or was restored after their last write. */
    private boolean isCurrent(Standing standing) {
        return standing.backups.stream()
                        .anyMatch(backup -> StoreIds.areRelated(backup.storeId(), store.storeId()))
                && (standing.isContinued
                        || store.restoredMillis() + SKEW_MILLIS
                                >= standing.backups.getLast().lastMillis());
    }

    private static Head.Owner ownerOf(StoredBackup backup) {
        return new Head.Owner(backup.storeId(), backup.version().branch());
    }
}
