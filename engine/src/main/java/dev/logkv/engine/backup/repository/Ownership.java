package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Lineage;
import dev.logkv.engine.backup.format.Location;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Series;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.Timeline;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.tree.version.StoreIds;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a store may write to a repository, and which {@link Series} and {@link Timeline}
 * its backups belong to. It is a pure function of the facts that {@link Takeover} collects; the
 * rules are in docs/format/backup.md.
 *
 * @param repository the repository's path or URL; for a shard, that of the cluster's root
 *     repository
 * @param adopts whether the store's series includes all earlier backups
 * @param continuity whether the store's log continues its newest backup in each series, by backup
 *     number
 * @param others the other stores that still exist at the locations from which the series were
 *     backed up
 */
public record Ownership(
        String repository,
        RepositoryListing contents,
        Store store,
        boolean isReplica,
        boolean adopts,
        Map<Long, Continuity> continuity,
        Map<Location, Store> others) {

    /** How far the clocks of two machines may differ, in milliseconds. */
    private static final long SKEW_MILLIS = 2_000;

    private static final String ADOPT =
            "back it up once with --adopt (--backup-adopt for a server, Backup.adopting in Java)";

    /** A store, with the time of its last write. */
    public record Store(Head.Owner id, Location location, long nextSequence, long lastMillis) {

        static Store of(StoredBackup backup) {
            return new Store(
                    backup.owner(),
                    backup.lineage().location(),
                    backup.sequence() + 1,
                    backup.lastMillis());
        }

        boolean isRelated(@Nullable Store other) {
            return other != null && StoreIds.areRelated(other.id.storeId(), id.storeId());
        }

        /**
         * Returns whether this store replaces the original: it was restored, and the original has
         * not been written to since the restore.
         */
        boolean succeeds(Store original) {
            return !original.id.branch().equals(id.branch())
                    && original.lastMillis
                            <= StoreIds.restoredMillis(id.branch()).orElse(Long.MIN_VALUE);
        }

        boolean isCopyOf(@Nullable Store original) {
            return original != null && isRelated(original) && !succeeds(original);
        }
    }

    /** Why a store claims a repository. */
    public enum Mode {
        /**
         * A backup that a command or an API call requested. If the repository has no owner, the
         * store does not become its owner.
         */
        MANUAL,
        CONTINUOUS,
        /**
         * A continuous backup that resumes after another writer fenced it off. It never displaces
         * another owner, because two stores would then keep taking the repository from each other.
         */
        RETURNING
    }

    /** The kind of writer. */
    sealed interface Role {}

    /**
     * A store outside a cluster.
     *
     * @param hasCluster whether a cluster has backups in the same repository
     */
    record Standalone(Mode mode, boolean hasCluster) implements Role {}

    /**
     * A replica. The head of shard 0 says which cluster owns the backups, and the other shards
     * follow it.
     *
     * @param adopts whether an operator has declared this cluster to be the repository's owner
     * @param seen the head when the facts were collected
     * @param firstShard the last writer of shard 0; null if there is none, or if this replica
     *     belongs to shard 0
     * @param founder the facts about the root repository's backups, which the standalone store made
     *     before it became a cluster; null if there are none, or if they no longer matter
     */
    record Replica(
            Leader identity,
            @Nullable UUID node,
            boolean adopts,
            Head seen,
            @Nullable Leader firstShard,
            @Nullable Ownership founder)
            implements Role {

        boolean isPeer(Leader other) {
            return other.cluster().equals(identity.cluster());
        }
    }

    /**
     * Thrown when a shard claims its repository before shard 0 of the same cluster has taken over
     * the backups.
     */
    public static final class Waiting extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        Waiting() {
            super("waiting for shard 0 to take the repository over from another cluster or store");
        }
    }

    /**
     * The series and timeline of a store's next backup.
     *
     * @param previous the backup whose log it continues, or null
     * @param isNewCopy whether it starts a series alongside existing ones
     */
    public record Accepted(Lineage lineage, @Nullable StoredBackup previous, boolean isNewCopy) {}

    /**
     * Checks that the store may take over the repository, and returns the head to commit in place
     * of {@code found}.
     *
     * @throws IllegalArgumentException if the store is refused
     * @throws LogKVException.Locked if another writer has taken over meanwhile
     */
    Head claim(Role role, Head found) {
        return switch (role) {
            case Standalone standalone -> claimAlone(standalone, found);
            case Replica replica -> claimShard(replica, found);
        };
    }

    private Head claimAlone(Standalone role, Head found) {
        Head.Owner owner = found.owner();
        boolean isOwner = owner == null || owner.equals(store.id);
        if (role.mode == Mode.RETURNING && (!isOwner || found.leader().isPresent())) {
            throw fencedOff();
        }
        checkRelated();
        boolean mustContinue = role.mode != Mode.MANUAL && !isContinued();
        if (!mustContinue) {
            // Throws if the store is a copy whose original still exists.
            accept(OptionalLong.empty());
        }
        // Refuse a repository that a cluster uses. A restore prefers the cluster's backups, and
        // would ignore those of a standalone store.
        if (role.hasCluster || found.leader().isPresent()) {
            throw ofCluster(repository);
        }
        if (!adopts && !found.backups().isEmpty()) {
            if (mustContinue && !contents.backups().isEmpty()) {
                checkReplaces(contents.backups().getLast());
            }
            if (owner != null && !isOwner) {
                checkReplaces(owner);
            }
            if ((mustContinue || !isOwner) && !contents.backups().isEmpty() && isOvertaken()) {
                throw inUse(repository);
            }
        }
        return role.mode == Mode.MANUAL && owner == null ? found : found.ownedBy(store.id);
    }

    /**
     * Checks that the store is a later restore or a repair of the store that made the newest
     * backup, and has no backups of its own yet. Otherwise a replaced machine that comes back would
     * make its stale data the newest backup.
     */
    private void checkReplaces(StoredBackup newest) {
        Location place = newest.lineage().location();
        boolean isRestoredLater = store.id.restoredMillis() > newest.owner().restoredMillis();
        boolean isRepaired =
                !newest.storeId().equals(store.id.storeId()) && place.isSamePlace(store.location);
        if (!(isRestoredLater || isRepaired) || contents.backups().stream().anyMatch(this::isOwn)) {
            throw new IllegalArgumentException(
                    "%s does not continue the newest backup in %s, which was made from %s. Restore that backup, or if this store is the right one, %s"
                            .formatted(store.location.path(), repository, place.text(), ADOPT));
        }
    }

    /**
     * Checks that the store was restored later than the repository's recorded owner, or is a repair
     * of it. Checking the backups is not enough, because a new owner may still be writing its first
     * backup.
     */
    private void checkReplaces(Head.Owner owner) {
        UUID id = store.id.storeId();
        boolean isRepaired =
                StoreIds.areRelated(id, owner.storeId())
                        && contents.backups().stream().noneMatch(any -> any.storeId().equals(id));
        if (store.id.restoredMillis() <= owner.restoredMillis() && !isRepaired) {
            throw new IllegalArgumentException(
                    "another store has taken over the backups in %s. If this store is the right one, %s"
                            .formatted(repository, ADOPT));
        }
    }

    /**
     * Returns whether the original of a restored store has been written to since the restore. That
     * does not count if the restored store has taken the original's place, as in a rollback.
     */
    private boolean isOvertaken() {
        StoredBackup newest = contents.backups().getLast();
        Location place = newest.lineage().location();
        if (isOwn(newest) || place.isSamePlace(store.location)) {
            return false;
        }
        Store original = others.get(place);
        return (!isUnchanged() && newest.lastMillis() >= store.id.restoredMillis())
                || (original != null
                        && original.nextSequence > newest.sequence() + 1
                        && store.isCopyOf(original));
    }

    /** Returns whether the repository has received no write since the store was restored. */
    private boolean isUnchanged() {
        return StoreIds.isRestoredAt(store.id.branch(), contents.fingerprint());
    }

    /**
     * Returns whether the newest backup reaches beyond a time, or the first one is still to come.
     */
    boolean hasBackupAfter(long millis) {
        return contents.backups().isEmpty() || contents.backups().getLast().madeMillis() > millis;
    }

    /** Returns whether the store has every write that the repository has. */
    boolean hasAllWrites() {
        return isUnchanged() || isContinued();
    }

    /**
     * Returns whether another store's backup ran for more than this long after this store was
     * restored.
     */
    boolean wasOutlived(long millis) {
        long restored = store.id.restoredMillis();
        return restored > 0
                && !contents.backups().isEmpty()
                && !isOwn(contents.backups().getLast())
                && contents.backups().getLast().madeMillis() > restored + millis;
    }

    /**
     * Returns whether a claim would take the repository from another store or cluster, which its
     * {@link Predecessor} must then show to be gone.
     *
     * @param isFromHere whether the head was written for this very directory since the machine's
     *     start
     * @param isHeld whether its writer has neither released it, nor lost a lock
     */
    boolean displaces(Role role, Head found, boolean isFromHere, boolean isHeld) {
        return switch (role) {
            case Standalone(Mode mode, boolean ignored) ->
                    !adopts
                            && mode != Mode.RETURNING
                            && !isFromHere
                            && ((isHeld && mode == Mode.CONTINUOUS)
                                    || isOfAnotherStore(found, mode));
            case Replica replica ->
                    !replica.adopts
                            && replica.identity.shard() == 0
                            && found.leader().filter(last -> !replica.isPeer(last)).isPresent();
        };
    }

    private boolean isOfAnotherStore(Head found, Mode mode) {
        Head.Owner owner = found.owner();
        if (owner != null && !owner.equals(store.id)) {
            return true;
        } else if (contents.backups().isEmpty()) {
            return false;
        }
        StoredBackup newest = contents.backups().getLast();
        if (!isOwn(newest)) {
            return owner == null;
        }
        // Only its location tells a store from a copy of its files. A job in another container
        // sees the running store itself, with another host and path.
        Location place = newest.lineage().location();
        boolean isSameVolume =
                isContinued() && place.inode() != 0 && place.inode() == store.location.inode();
        return !place.isSamePlace(store.location) && !(mode == Mode.MANUAL && isSameVolume);
    }

    private Head claimShard(Replica replica, Head found) {
        Leader own = replica.identity;
        Head seen = replica.seen;
        if (!Objects.equals(found.node(own.cluster()), seen.node(own.cluster()))
                || found.leaders().stream()
                        .anyMatch(other -> replica.isPeer(other) && other.term() > own.term())) {
            throw fencedOff();
        }
        if (own.shard() > 0 && !follows(replica)) {
            throw new Waiting();
        }
        if ((own.shard() == 0
                        && !seen.isOf(own.cluster())
                        && !replica.adopts
                        && !isSuccessor(replica))
                || (!found.isOf(own.cluster()) && !found.cluster().equals(seen.cluster()))) {
            throw new IllegalArgumentException(
                    repository
                            + " has the backups of another cluster or store, so this cluster is fenced off. Restore those backups, or use a new repository. If this cluster is the right one, start its nodes once with --backup-adopt (Backup.adopting)");
        }
        return found.ledBy(own, replica.node);
    }

    private static boolean follows(Replica replica) {
        Head seen = replica.seen;
        return replica.firstShard != null
                ? replica.isPeer(replica.firstShard)
                : seen.isOf(replica.identity.cluster())
                        || (seen.leaders().isEmpty()
                                && seen.backups().isEmpty()
                                && replica.founder == null);
    }

    private boolean isSuccessor(Replica replica) {
        Head seen = replica.seen;
        if (seen.leaders().stream().anyMatch(replica::isPeer)) {
            return false; // this cluster wrote here earlier, and another has replaced it
        }
        if (seen.cluster()
                .filter(lost -> StoreIds.areRelated(lost, replica.identity.cluster()))
                .isPresent()) {
            // This cluster was recovered from the previous one, perhaps from a replica that was
            // never the leader.
            return true;
        }
        if (!seen.backups().isEmpty()) {
            return isCurrent();
        }
        return replica.founder == null ? seen.leaders().isEmpty() : replica.founder.isCurrent();
    }

    /** Returns whether the store continues the backups, or was restored after their last write. */
    private boolean isCurrent() {
        return contents.backups().stream().map(Store::of).anyMatch(store::isRelated)
                && (isContinued()
                        || isUnchanged()
                        || store.id.restoredMillis() + SKEW_MILLIS
                                >= contents.backups().getLast().lastMillis());
    }

    /**
     * Chooses the series and timeline of the store's next backup. A copy of a backed-up store
     * starts a new series if it matches no existing series and its original cannot be found.
     *
     * @param caughtUpMillis if a replica starts a timeline, the time at which it caught up with its
     *     leader
     * @throws IllegalArgumentException if the store is unrelated, or a copy whose original exists
     */
    public Accepted accept(OptionalLong caughtUpMillis) {
        checkRelated();
        long next = contents.nextNumber();
        Series series = adopts ? new Series(next, contents.backups()) : ownSeries();
        List<StoredBackup> own = series == null ? List.of() : series.backups();
        StoredBackup previous =
                own.reversed().stream()
                        .filter(this::isOwn)
                        .findFirst()
                        .filter(this::continues)
                        // Only one timeline of a shard is in use at any time.
                        .filter(backup -> !isReplica || backup.number() == own.getLast().number())
                        .orElse(null);
        Timeline timeline =
                previous == null || caughtUpMillis.isPresent() ? null : contents.timeline(previous);
        Lineage last = own.isEmpty() ? null : own.getLast().lineage();
        return new Accepted(
                new Lineage(
                        store.location,
                        series == null ? next : series.first(),
                        adopts || (last != null && last.isAdopting()),
                        timeline == null
                                ? newFork(caughtUpMillis, previous != null)
                                : timeline.fork(),
                        timeline == null ? contents.nextLine() : timeline.line(),
                        last != null && last.location().host().equals(store.location.host())),
                previous,
                series == null && !contents.backups().isEmpty());
    }

    private void checkRelated() {
        if (isReplica || contents.backups().isEmpty()) {
            return;
        }
        StoredBackup newest = contents.backups().getLast();
        if (!store.isRelated(Store.of(newest))) {
            throw new IllegalArgumentException(
                    "%s has backups of another store, %s, but %s has the id %s: use another directory"
                            .formatted(
                                    repository,
                                    newest.storeId(),
                                    store.location.path(),
                                    store.id.storeId()));
        }
    }

    private @Nullable Series ownSeries() {
        List<Series> all =
                Series.all(contents.backups()).reversed().stream()
                        .filter(series -> !hasLeft(series))
                        .toList();
        for (Series series : all) {
            if (series.location().isSamePlace(store.location)) {
                return series;
            }
        }
        for (Series series : all) {
            if (isMoved(series) || isNextCheckpoint(series.newest())) {
                return series;
            }
        }
        for (Series series : all) {
            if (store.isCopyOf(others.get(series.location()))) {
                throw new IllegalArgumentException(
                        "%s has backups of another store, %s, and %s is a copy of it: use another directory. If the copy replaces that store, %s"
                                .formatted(
                                        repository,
                                        series.location().path(),
                                        store.location.path(),
                                        ADOPT));
            }
        }
        return null;
    }

    /**
     * Returns whether a series belongs to this store, although the series records another location
     * or no location.
     */
    private boolean isMoved(Series series) {
        StoredBackup last = series.newest();
        Location before = series.location();
        if (!continues(last) || !before.isKnown()) {
            return continues(last);
        }
        if (before.mayBeSameVolume(store.location)) {
            // A new host name is expected only if it also changed before, as with containers.
            // Otherwise this may be a cloned disk.
            return !last.lineage().isHostFixed();
        }
        return before.host().equals(store.location.host())
                && (continuity.get(last.number()) == Continuity.PROVEN
                        || before.inode() == store.location.inode())
                && !store.isRelated(others.get(before));
    }

    /**
     * Returns whether this store and the given backup are unmodified checkpoints of the same source
     * on the same host, and this store is not older. Such checkpoints share a series, whatever
     * their paths.
     */
    private boolean isNextCheckpoint(StoredBackup last) {
        return last.lineage().location().host().equals(store.location.host())
                && last.sequence() < store.nextSequence
                && last.isUnchangedCheckpoint()
                && StoreIds.isUnchangedCheckpoint(store.id.branch(), store.nextSequence)
                && StoreIds.haveSameSource(last.version().branch(), store.id.branch());
    }

    /**
     * Returns whether this store was backed up in a series of unmodified checkpoints, but has been
     * written to since, and so no longer belongs to that series.
     */
    private boolean hasLeft(Series series) {
        StoredBackup last = series.newest();
        return isOwn(last)
                && last.isUnchangedCheckpoint()
                && last.sequence() + 1 < store.nextSequence
                && series.backups().stream()
                        .anyMatch(other -> !isOwn(other) && other.isUnchangedCheckpoint())
                && series.first() != last.number();
    }

    private Lineage.Fork newFork(OptionalLong caughtUpMillis, boolean isContinued) {
        Lineage.Fork after = Lineage.Fork.after(contents.nextNumber(), contents.backups());
        if (caughtUpMillis.isPresent()) {
            // The log has the leader's timestamps, so it also covers the period in which its node
            // was down.
            long millis = isContinued ? after.millis() : caughtUpMillis.getAsLong();
            return new Lineage.Fork(after.number(), Math.max(millis, after.millis()), true);
        }
        OptionalLong restored = StoreIds.restoredMillis(store.id.branch());
        return restored.isPresent()
                        && !isReplica
                        && contents.backups().stream().noneMatch(this::isOwn)
                ? new Lineage.Fork(after.number(), restored.getAsLong(), true)
                : after;
    }

    private boolean isOwn(StoredBackup backup) {
        return backup.owner().equals(store.id);
    }

    private boolean isContinued() {
        return !contents.backups().isEmpty() && continues(contents.backups().getLast());
    }

    private boolean continues(StoredBackup backup) {
        return continuity.getOrDefault(backup.number(), Continuity.BROKEN) != Continuity.BROKEN;
    }

    /**
     * Checks that the backup that a restore has chosen by default was made from the original store
     * or its replacement, and not from a mere copy. Format version 1 records too little to tell
     * these apart.
     *
     * @throws IllegalArgumentException if the backup is of a copy, and the original has earlier
     *     backups
     */
    public static void checkDefault(
            RepositoryListing contents, StoredBackup chosen, Map<Location, Store> others) {
        Series own = Series.of(chosen, contents.backups());
        Store first = Store.of(own.backups().getFirst());
        for (Series series : Series.all(contents.backups())) {
            StoredBackup original = series.newest();
            boolean isCopy =
                    series.location().isKnown()
                            && (!first.succeeds(Store.of(original))
                                    || first.isCopyOf(others.get(series.location())));
            if (series.first() < own.first() && (original.number() > own.first() || isCopy)) {
                throw new IllegalArgumentException(
                        "the store to restore is ambiguous: %s may belong to a copy, and the newest backup of the original store is %s. Restore a backup by its number, or choose a timeline with --line (Backup.inLine). If the copy has replaced the original, %s"
                                .formatted(
                                        text(chosen, contents), text(original, contents), ADOPT));
            }
        }
    }

    private static String text(StoredBackup backup, RepositoryListing contents) {
        Location source = backup.lineage().location();
        return "backup %s (timeline %s%s)"
                .formatted(
                        backup.number(),
                        contents.timeline(backup).line(),
                        source.isKnown() ? ", " + source.text() : "");
    }

    static IllegalArgumentException inUse(String repository) {
        return new IllegalArgumentException(
                "%s belongs to another store or cluster, which has been in use since this copy was made. Give this copy a repository of its own, or none. If it replaces the other one, stop that, and %s"
                        .formatted(repository, ADOPT));
    }

    public static IllegalArgumentException ofCluster(String repository) {
        return new IllegalArgumentException(
                repository + " has the continuous backups of a cluster; use another repository");
    }

    public static LogKVException.Locked fencedOff() {
        return new LogKVException.Locked(
                "another writer has taken over the repository, so this writer is fenced off", null);
    }
}
