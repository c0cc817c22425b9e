package dev.logkv.engine.backup.repository;

import static dev.logkv.engine.backup.format.RepositoryFiles.KNOCK;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Location;
import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.backup.format.Series;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.base.fs.Directory;
import dev.logkv.engine.serving.Upkeep;
import dev.logkv.engine.store.checkpoint.StoredState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One store's access to a repository as its writer: it collects the facts for {@link Ownership},
 * decides when to claim the repository, and accounts for the store's writes in the {@link Roster}.
 * Engine threads only; not thread-safe.
 *
 * <p>A newcomer waits for its {@link Predecessor}. A member displaces another only when it has
 * writes to save. In a dispute, the members take turns.
 */
public final class Takeover {
    /** The kind of backup. */
    public enum Mode {
        ONCE,
        /** {@link dev.logkv.Backup#follow}. */
        FOLLOW,
        CONTINUOUS
    }

    /**
     * Writes that the store lacks: how it stands to the other members, and the text for the user.
     */
    public record Dispute(Standing standing, String text) {}

    private final RepositoryPaths places;
    private final Source source;
    private final Mode mode;
    private final long keptMillis;
    private final Upkeep upkeep;

    /** The metadata that earlier attempts have downloaded. */
    private final Map<String, StoredBackup> decoded = new HashMap<>();

    private Predecessor predecessor;
    private boolean hasClaimed;
    private boolean isClosing;

    /** The member that the store was last found to be. */
    private @Nullable Member own;

    private @Nullable Dispute dispute;

    /**
     * Prepares the access.
     *
     * @param keptMillis see {@link Member#keptMillis}
     */
    public Takeover(Source source, Mode mode, long keptMillis, Upkeep upkeep) {
        this.source = source;
        this.places = source.places();
        this.mode = mode;
        this.keptMillis = keptMillis;
        this.upkeep = upkeep;
        predecessor = new Predecessor(places.scheduler());
    }

    /** Returns the series of the store's backups. */
    long series() {
        return Objects.requireNonNull(own).series();
    }

    public Source source() {
        return source;
    }

    /** Returns the sequence number up to which the repository has the store's writes. */
    public long sequence() {
        return Objects.requireNonNull(own).sequence();
    }

    /** Returns what the last attempt has found of writes that this store lacks, or null. */
    public @Nullable Dispute dispute() {
        return dispute;
    }

    /** Notes that the next attempts are the last ones of this run. */
    public void noteClosing() {
        isClosing = true;
    }

    /** Returns whether clients may have written since the last attempt. It reads only the store. */
    public boolean hasNewWrites() throws IOException {
        try (StoredState state = source.state()) {
            return upkeep.lastOfClients(state.nextSequence() - 1) > sequence();
        }
    }

    public void noteFailure() {
        predecessor.noteFailure();
    }

    /**
     * Opens the repository like {@link RepositoryPaths#openLocked}, or asks its holder for a turn.
     */
    public Repository open(Consumer<Directory> owner) throws IOException {
        if (dispute != null && places.site() instanceof RepositorySite.Local && mode != Mode.ONCE) {
            try (Repository unlocked =
                    places.open(false).attach(this, decoded)) { // an idle store needs no lock
                var _ = prepare(unlocked).apply(unlocked.head());
            }
        }
        try {
            return places.openLocked(owner).attach(this, decoded);
        } catch (LogKVException.Locked running) {
            try (Repository repository = places.openForHead()) {
                if (repository != null) {
                    knock(repository.attach(this, decoded).noteLock());
                }
            }
            throw running;
        }
    }

    /** Asks the holder of a directory's lock for a turn, if this store is entitled to one. */
    private void knock(Repository repository) throws IOException {
        RepositoryListing contents = repository.contents();
        if (mode == Mode.CONTINUOUS || contents.roster().members().size() > 1) {
            var _ = prepare(repository).apply(repository.head());
            if ((contents.roster().hasOtherHolder(series()) || contents.isDisputed())
                    && predecessor.mayRun(repository)) {
                places.knock();
                throw Waiting.forTurn();
            }
        }
    }

    /**
     * Returns the claim with which the store takes a repository over. Both this method and the
     * claim can throw.
     *
     * @throws Waiting if another writer goes first
     * @throws IllegalArgumentException if the store is refused
     */
    public Head.Claim prepare(Repository repository) throws IOException {
        try (StoredState state = source.state()) {
            Ownership facts = facts(state, repository.contents());
            Head seen = repository.head();
            ShardRole shard = places.role();
            ShardClaim ofShard = shard == null ? null : new ShardClaim(shard, seen);
            boolean adopts = !hasClaimed && (shard == null ? places : shard.root()).isAdopting();
            if (shard == null || ofShard == null) {
                facts.checkRelated();
            } else if (ofShard.isFounding()) {
                try (Repository root = Founder.open(shard.root())) {
                    if (root != null && !adopts && !root.contents().backups().isEmpty()) {
                        Ownership founder = facts(state, root.contents());
                        if (!founder.isCurrent(0)) {
                            throw founder.refusal();
                        }
                        outwait(root, founder);
                        ofShard.setFounder(root.contents().roster());
                    }
                }
            }
            return found -> claim(repository, facts.with(found.roster()), ofShard, adopts, found);
        }
    }

    private Head claim(
            Repository repository,
            Ownership facts,
            @Nullable ShardClaim shard,
            boolean adopts,
            Head found)
            throws IOException {
        facts = shard == null ? facts : shard.withSuccessors(facts);
        Roster roster = facts.contents().roster();
        Member known = (shard == null ? facts.known() : shard.known(found, facts)).orElse(null);
        Member member;
        if (known != null) {
            member = known.keeping(keptMillis);
        } else if (shard != null) {
            member = shard.newcomer(facts, adopts).keeping(keptMillis);
        } else {
            member = (adopts ? facts.next(facts.id()) : newcomer(facts)).keeping(keptMillis);
        }
        own = member;
        boolean isRival = roster.hasOtherHolder(member.series());
        // Another replica's log tells nothing of what the uploading one has left to save.
        boolean hasWrites =
                facts.clientSequence() > member.sequence()
                        && (shard == null
                                || member.sequence() >= 0
                                || upkeep.hasMetClients(facts.sequence()));

        Roster next = facts.claimedBy(member);
        if (adopts || (shard != null && shard.isSettled() && next.members().size() > 1)) {
            next = next.settledFor(member);
        } else if ((hasWrites && (!member.isCurrent() || (known != null && isRival)))
                || (known == null && !member.isCurrent())) {
            next = next.writtenBy(member);
        }
        Member claimant = next.holder().orElseThrow();
        dispute =
                claimant.isCurrent()
                        ? null
                        : new Dispute(claimant.standing(), describe(facts.contents().with(next)));
        if (shard == null && found.leader().isPresent()) {
            throw Founder.refusal(places);
        } else if (shard == null
                && Founder.isDisputed(places, roster, known != null, adopts, hasWrites)) {
            dispute = new Dispute(Standing.DIVERGED, Founder.DISPUTE);
        }

        // A job in another container backs up the very store that a server has open.
        boolean isAlias =
                mode != Mode.CONTINUOUS && roster.holder().filter(facts::isAliasOf).isPresent();
        boolean decides = shard == null || (shard.decides() && !shard.isFounding());
        if (known == null && !adopts && decides) {
            if (!isAlias && (!hasClaimed || repository.isHeld())) {
                outwait(repository, facts);
            }
        } else if (known != null && !adopts) {
            // The next run could not tell the upkeep of this one from writes of clients.
            boolean hasUpkeep =
                    isClosing && member.sequence() >= 0 && facts.sequence() > member.sequence();
            awaitTurn(repository, found, isRival, hasWrites || hasUpkeep || mode == Mode.ONCE);
        }
        boolean isBrief = mode == Mode.ONCE || (isAlias && !hasClaimed && repository.isHeld());
        Head claimed = found.with(next).with(isBrief ? Head.Use.BRIEF : Head.Use.RUNNING);
        return shard == null ? claimed : shard.complete(claimed);
    }

    private Member newcomer(Ownership facts) {
        return facts.newcomer(mode != Mode.CONTINUOUS, place -> branchAt(place, facts.location()));
    }

    private Optional<UUID> branchAt(Location place, Location own) {
        try {
            var other =
                    new Source(
                            places,
                            source.clock(),
                            source.path().getFileSystem().getPath(place.path()));
            // A move may have left a link to the same store.
            boolean exists =
                    place.isKnown()
                            && place.host().equals(own.host())
                            && places.hasStore(other.path())
                            && !other.realPath().toString().equals(own.path());
            return exists ? Optional.of(other.manifest().version().branch()) : Optional.empty();
        } catch (IOException | LogKVException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private void outwait(Repository repository, Ownership facts) throws IOException {
        if (predecessor.mayRun(repository)) {
            if (predecessor.hasStayed() && repository.isHeld()) {
                throw facts.refusal();
            }
            throw new Waiting(
                    Waiting.For.SILENCE,
                    "another copy of the store, or another cluster, is the repository's writer, and may still be running. This backup begins by itself once that writer has been silent for %s seconds"
                            .formatted(Predecessor.SILENCE_MILLIS / 1_000));
        }
    }

    private void awaitTurn(Repository repository, Head found, boolean isRival, boolean hasWrites)
            throws IOException {
        Member member = Objects.requireNonNull(own);
        boolean isTurn =
                (isRival && member.standing() == Standing.DIVERGED)
                        || (hasClaimed && found.use() == Head.Use.BRIEF);
        boolean isBusy =
                repository.isHeld()
                        && (isTurn || (!hasWrites && (isRival || hasClaimed)))
                        && predecessor.mayRun(repository);
        if (!hasWrites && (isBusy || !member.isCurrent()) && member.sequence() >= 0) {
            throw new Waiting(
                    Waiting.For.WRITES,
                    dispute == null
                            ? "another writer is using the repository, which has all writes of this store"
                            : dispute.text);
        } else if (isBusy || (!hasWrites && !member.isCurrent())) {
            throw dispute == null
                    ? Waiting.forTurn()
                    : new Waiting(Waiting.For.SILENCE, dispute.text);
        }
    }

    private static String describe(RepositoryListing contents) {
        if (contents.isDisputed()) {
            return Reports.dispute(contents, contents.roster().in(Standing.DIVERGED));
        }
        List<Member> current = contents.roster().in(Standing.CURRENT);
        return "this store has been replaced, and lacks the writes of %s. Its own new writes are still backed up, and start a dispute. If it is the right one, back it up once with --adopt (--backup-adopt for a server, Backup.adopting in Java); otherwise stop it"
                .formatted(current.isEmpty() ? "" : Reports.text(contents, current.getLast()));
    }

    /** Notes that the claim has succeeded. */
    void claimed(Head head) {
        hasClaimed = true;
        predecessor = new Predecessor(places.scheduler());
        ShardRole shard = places.role();
        Optional<Member> founder =
                head.founder().filter(member -> member.standing() != Standing.DIVERGED);
        if (shard != null && shard.replica().identity().shard() == 0 && founder.isPresent()) {
            Founder.alert(shard.root());
        }
    }

    /** Returns whether the store should release the repository, for another writer's turn. */
    public boolean mustYield(Repository repository) throws IOException {
        ObjectStore objects = repository.objects();
        return dispute != null || (objects.isLocal() && objects.storage().get(KNOCK, 0, 1) != null);
    }

    /** Returns whether a store that was fenced off is still a member, and another has claimed. */
    public boolean hasRival() throws IOException {
        try (Repository repository = places.openForHead()) {
            Roster roster = repository == null ? Roster.EMPTY : repository.head().roster();
            return roster.member(series()).isPresent() && roster.hasOtherHolder(series());
        }
    }

    /** Returns the roster with which a backup is committed. */
    Roster counted(Roster roster, StoredBackup tip) {
        Member member = roster.member(series()).orElseThrow();
        Member longer = member.upTo(tip.sequence());
        own = longer;
        return upkeep.lastOfClients(tip.sequence()) > member.sequence()
                ? roster.writtenBy(longer)
                : roster.claimedBy(longer);
    }

    /**
     * Chooses the timeline of the next backup. If other files have replaced the store since the
     * claim, it first judges them like a new claim.
     *
     * @param caughtUpMillis see {@link Ownership#accept}
     */
    public Ownership.Accepted accept(
            Repository repository, StoredState state, OptionalLong caughtUpMillis)
            throws IOException {
        Ownership facts = facts(state, repository.contents());
        Member member = facts.contents().roster().member(series()).orElseThrow();
        boolean isReplica = places.role() != null;
        boolean isSame =
                member.id().equals(facts.id())
                        && (member.sequence() < 0
                                || facts.contents().tip(member).isEmpty()
                                || facts.continues(member));
        if (!isReplica && !isSame) {
            facts.checkRelated();
            member = facts.known().orElseGet(() -> newcomer(facts)).keeping(keptMillis);
            own = member;
            repository.commit(facts.claimedBy(member));
        }
        return facts.accept(member, isReplica, caughtUpMillis);
    }

    private Ownership facts(StoredState state, RepositoryListing contents) throws IOException {
        Map<Long, Continuity> continuity = new HashMap<>();
        for (Series series : contents.series()) {
            if (contents.roster().member(series.first()).isPresent()) {
                continuity.put(series.first(), Continuity.of(series.newest(), state));
            }
        }
        ShardRole shard = places.role();
        long sequence = state.nextSequence() - 1;
        return new Ownership(
                (shard == null ? places : shard.root()).site().text(),
                contents,
                new Head.Owner(state.storeId(), state.branch()),
                Location.of(places.fileSystem(), source.path()),
                sequence,
                upkeep.lastOfClients(sequence),
                continuity);
    }

    public static LogKVException.Locked fencedOff() {
        return new LogKVException.Locked(
                "another writer has taken over the repository, so this writer is fenced off", null);
    }
}
