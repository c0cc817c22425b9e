package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Lineage;
import dev.logkv.engine.backup.format.Location;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.backup.format.Timeline;
import dev.logkv.engine.tree.version.StoreIds;
import dev.logkv.engine.tree.version.Version;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which {@link Member} of a repository a store is, and which {@link Timeline} its backups
 * belong to. It is a pure function of the facts that {@link Takeover} collects; the rules are in
 * docs/format/backup.md.
 *
 * @param repository the repository's path or URL, for messages
 * @param clientSequence an upper bound of the last write of a client
 * @param continuity whether the store's log continues the newest backup of each series, by its id
 */
public record Ownership(
        String repository,
        RepositoryListing contents,
        Head.Owner id,
        Location location,
        long sequence,
        long clientSequence,
        Map<Long, Continuity> continuity) {

    static final String ADOPTED = "has adopted it";

    private static final long GRACE_MILLIS = Duration.ofDays(7).toMillis();

    /**
     * The series and timeline of a store's next backup.
     *
     * @param previous the backup whose log it continues, or null
     */
    public record Accepted(Lineage lineage, @Nullable StoredBackup previous) {}

    /** Returns the member that a standalone store already is. */
    Optional<Member> known() {
        return members()
                .filter(this::isHere)
                .findFirst()
                .filter(here -> !hasMovedBack(here))
                .or(() -> parent().filter(member -> !member.isCurrent()).map(this::inPlaceOf));
    }

    /**
     * Returns whether the store was this member once, and continues the backups from another place.
     */
    private boolean hasMovedBack(Member here) {
        Member other = continued().orElse(null);
        return here.standing() == Standing.BEHIND
                && other != null
                && !isHere(other)
                && (continuityOf(other) == Continuity.PROVEN
                        || !hasTip(here, tip -> tip.lineage().isHostFixed()));
    }

    private boolean isHere(Member member) {
        return member.place() == location.hash()
                && member.id().equals(id)
                && (contents.tip(member).isEmpty()
                        ? sequence >= member.sequence() && !wasRolledBack(member)
                        : continues(member));
    }

    /** Returns the member that this store is with other files, or at another place. */
    private Optional<Member> parent() {
        return continued()
                .or(() -> withTip(this::isNextCheckpoint))
                .or(() -> withTip(last -> isRepairOf(last) && isOfThisHost(last)))
                .or(() -> withTip(this::isRepairOf));
    }

    /** Returns the member with the newest backup that the store's log continues. */
    private Optional<Member> continued() {
        return members()
                .filter(this::continues)
                .filter(member -> continuityOf(member) == Continuity.PROVEN || mayBeAt(member))
                .max(
                        Comparator.comparingLong(
                                member -> contents.tip(member).orElseThrow().number()));
    }

    /** Returns whether a member's backups may be from the store's directory. */
    private boolean mayBeAt(Member member) {
        Location place = contents.tip(member).orElseThrow().lineage().location();
        return member.place() == location.hash()
                || !place.isKnown()
                || place.mayBeSameDirectory(location);
    }

    private boolean isOfThisHost(StoredBackup backup) {
        return backup.lineage().location().host().equals(location.host());
    }

    /** Returns whether a backup and the store are unmodified checkpoints of a source, in order. */
    private boolean isNextCheckpoint(StoredBackup last) {
        return last.sequence() <= sequence
                && last.isUnchangedCheckpoint()
                && StoreIds.isUnchangedCheckpoint(id.branch(), sequence + 1)
                && StoreIds.haveSameSource(last.version().branch(), id.branch());
    }

    private boolean isRepairOf(StoredBackup last) {
        return last.lineage().location().path().equals(location.path())
                && StoreIds.isRepaired(id.storeId())
                && contents.backups().stream().noneMatch(any -> any.storeId().equals(id.storeId()));
    }

    private Member inPlaceOf(Member member) {
        long accounted = continues(member) ? contents.tip(member).orElseThrow().sequence() : -1;
        return member.at(id, location.hash()).upTo(accounted);
    }

    /**
     * Returns the member that a standalone store becomes. It is not current if its relation to the
     * backups is unknown, so that its first claim starts a dispute.
     *
     * @param branchAt finds the branch of another store at a location on this machine
     * @throws IllegalArgumentException if the store lacks writes, is a mere copy, or has been
     *     replaced
     */
    Member newcomer(boolean isScheduled, Function<Location, Optional<UUID>> branchAt) {
        Optional<Member> parent = parent();
        List<Member> here = members().filter(member -> member.place() == location.hash()).toList();
        boolean replacesCurrent = here.stream().anyMatch(Member::isCurrent);
        boolean isCopy =
                here.isEmpty()
                        && contents.current()
                                .filter(last -> !isNextCheckpoint(last))
                                .flatMap(last -> branchAt.apply(last.lineage().location()))
                                .filter(branch ->
                                        !isRestored() || hasBackups() || branch.equals(id.branch()))
                                .isPresent();
        if (contents.roster().refused().contains(id)) {
            throw refusal(ADOPTED);
        } else if (isCopy) {
            throw refusal("still exists on this machine");
        } else if (parent.isPresent()) {
            return next(id).upTo(inPlaceOf(parent.orElseThrow()).sequence());
        } else if (contents.backups().isEmpty()) {
            return next(id);
        } else if (isRestored() && !hasBackups()) {
            boolean isRollback = StoreIds.isRollback(id.branch());
            if (isRestoredAt(contents.roster().stamp()) || (isRollback && replacesCurrent)) {
                boolean isUnwritten =
                        !isRollback
                                && StoreIds.isRestoredTo(id.branch(), clientSequence)
                                && contents.current()
                                        .filter(last -> clientSequence <= last.sequence())
                                        .isPresent();
                return next(id).upTo(isUnwritten ? clientSequence : -1);
            }
        } else if (!here.isEmpty() && isScheduled) {
            // Older files were put back, which undoes only the writes that were made here.
            return next(id).as(replacesCurrent ? Standing.CURRENT : Standing.BEHIND);
        } else if ((!hasBackups() && (isScheduled || isOriginal()))
                || members()
                        .filter(member -> member.id().equals(id))
                        .anyMatch(member -> here.contains(member) || continues(member))) {
            return next(id).as(Standing.BEHIND);
        }
        throw refusal();
    }

    /** Returns a current member with a new series, whose first commit counts as a write. */
    Member next(Head.Owner as) {
        return new Member(
                contents.nextSeries(), as, location.hash(), Standing.CURRENT, -1, Roster.NO_PERIOD);
    }

    /** Returns whether the store has every write of the backups. */
    boolean isCurrent(int otherStamps) {
        int stamp = contents.roster().stamp();
        return isRestoredAt(stamp)
                || isRestoredAt(stamp + otherStamps)
                || members().anyMatch(member -> member.isCurrent() && continues(member));
    }

    /** Returns whether the store may be a running writer's own, as another container sees it. */
    boolean isAliasOf(Member member) {
        return continues(member)
                && hasTip(member, tip -> tip.lineage().location().mayBeSameDirectory(location));
    }

    /** Checks that the backups are of this store, or of a copy of it. */
    void checkRelated() {
        UUID other =
                contents.backups().isEmpty()
                        ? id.storeId()
                        : contents.backups().getLast().storeId();
        if (!StoreIds.areRelated(other, id.storeId())) {
            throw new IllegalArgumentException(
                    "%s has backups of another store, %s, but %s has the id %s: use another directory"
                            .formatted(repository, other, location.path(), id.storeId()));
        }
    }

    /**
     * Returns the roster after a member's claim. Another store's scheduled backups stay for as long
     * as they reach back and a week more, unless the claimant merely continues their schedule.
     */
    Roster claimedBy(Member claimant) {
        return contents.roster()
                .withRoomFor(claimant, member -> contents.of(member.series()).size())
                .map(member -> retained(member, claimant))
                .claimedBy(claimant);
    }

    private Member retained(Member member, Member claimant) {
        List<StoredBackup> backups = contents.of(member.series());
        if (member.keptMillis() != Roster.NO_PERIOD
                || backups.isEmpty()
                || (claimant.keptMillis() == Roster.NO_PERIOD && isNextOf(backups.getLast()))) {
            return member;
        }
        long reach = backups.getLast().madeMillis() - backups.getFirst().madeMillis();
        return member.keeping(GRACE_MILLIS + Math.max(0, reach));
    }

    /** Returns whether the store is evidently what a backup's schedule backs up next. */
    private boolean isNextOf(StoredBackup last) {
        Location place = last.lineage().location();
        return isNextCheckpoint(last)
                || !place.isKnown()
                || place.hash() == location.hash()
                || (place.mayBeSameDirectory(location)
                        && (isOfThisHost(last) || !last.lineage().isHostFixed()));
    }

    /**
     * Chooses the timeline of a member's next backup.
     *
     * @param caughtUpMillis if a replica starts a timeline, the time at which it caught up with its
     *     leader
     */
    Accepted accept(Member own, boolean isReplica, OptionalLong caughtUpMillis) {
        StoredBackup last = contents.tip(own).orElse(null);
        boolean continuesOwn = continues(own);
        StoredBackup previous =
                continued()
                        .filter(member ->
                                !continuesOwn || continuityOf(member) == Continuity.PROVEN)
                        .filter(_ -> last == null || (own.isCurrent() && !isReplica))
                        .flatMap(contents::tip)
                        .orElse(continuesOwn ? last : null);
        Timeline timeline =
                previous == null || caughtUpMillis.isPresent() ? null : contents.timeline(previous);
        if (timeline != null && !timeline.backups().getLast().equals(previous)) {
            timeline = null; // a copy of the store's files has continued it
        }
        Lineage.Fork fork =
                timeline == null
                        ? newFork(caughtUpMillis, isReplica, previous != null)
                        : timeline.fork();
        int line = timeline == null ? contents.nextLine() : timeline.line();
        boolean isAdopting = last != null && last.lineage().isAdopting();
        boolean isHostFixed = previous != null && isOfThisHost(previous);
        var lineage =
                new Lineage(
                        location,
                        own.series(),
                        isAdopting,
                        fork,
                        line,
                        isHostFixed,
                        own.isCurrent());
        return new Accepted(lineage, previous);
    }

    private Lineage.Fork newFork(
            OptionalLong caughtUpMillis, boolean isReplica, boolean isContinued) {
        Lineage.Fork after = Lineage.Fork.after(contents.nextNumber(), contents.backups());
        if (caughtUpMillis.isPresent()) {
            // The log has the leader's timestamps, so it also covers the period in which its node
            // was down.
            long millis = isContinued ? after.millis() : caughtUpMillis.getAsLong();
            return new Lineage.Fork(after.number(), Math.max(millis, after.millis()), true);
        }
        return isRestored() && !isReplica && !hasBackups()
                ? new Lineage.Fork(
                        after.number(), StoreIds.restoredMillis(id.branch()).orElseThrow(), true)
                : after;
    }

    IllegalArgumentException refusal() {
        return refusal("has been in use since this copy was made");
    }

    IllegalArgumentException refusal(String reason) {
        return new IllegalArgumentException(
                "%s belongs to another store or cluster, which %s. Give this copy a repository of its own, or none. If it is the right one, back it up once with --adopt (--backup-adopt for a server, Backup.adopting in Java)"
                        .formatted(repository, reason));
    }

    /**
     * Returns whether this store's log may be the continuation of the log in the newest backup of a
     * member, which is a store that has written to the repository.
     */
    boolean continues(Member member) {
        return continuityOf(member) != Continuity.BROKEN;
    }

    private Continuity continuityOf(Member member) {
        Continuity found = continuity.getOrDefault(member.series(), Continuity.BROKEN);
        return found == Continuity.ASSUMED && wasRolledBack(member) ? Continuity.BROKEN : found;
    }

    /** Once older files were put back, only the log can show that a store has the replaced ones. */
    private boolean wasRolledBack(Member member) {
        return members()
                .anyMatch(later ->
                        later.series() > member.series()
                                && later.place() == member.place()
                                && later.id().equals(member.id()));
    }

    /** Returns the members, from the last one to claim the repository. */
    private Stream<Member> members() {
        return contents.roster().members().reversed().stream();
    }

    private Optional<Member> withTip(Predicate<StoredBackup> test) {
        return members().filter(member -> hasTip(member, test)).findFirst();
    }

    private boolean hasTip(Member member, Predicate<StoredBackup> test) {
        return contents.tip(member).filter(test).isPresent();
    }

    private boolean hasBackups() {
        return contents.backups().stream().anyMatch(backup -> backup.owner().equals(id));
    }

    private boolean isOriginal() {
        return id.branch().equals(Version.TRUNK) && !StoreIds.isRepaired(id.storeId());
    }

    private boolean isRestored() {
        return StoreIds.restoredMillis(id.branch()).isPresent();
    }

    private boolean isRestoredAt(int stamp) {
        return StoreIds.isRestoredAt(id.branch(), stamp);
    }

    Ownership with(Roster roster) {
        RepositoryListing other = contents.with(roster);
        return new Ownership(repository, other, id, location, sequence, clientSequence, continuity);
    }
}
