package dev.logkv.engine.backup.repository;

import dev.logkv.LogKVException;
import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Location;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Series;
import dev.logkv.engine.backup.format.StoredBackup;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.store.checkpoint.StoredState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Collects the facts for {@link Ownership}. Engine threads only. */
public final class Takeover {

    /**
     * How long after its last backup a writer at this store's own location may be alive, by this
     * machine's clock.
     */
    private static final long HELD_MILLIS = 300_000;

    private Takeover() {}

    /**
     * Checks that a store may write to a repository, and returns the claim with which it takes
     * over. This early check refuses a wrong store before it can fence off the rightful writer or
     * start to retain its log.
     *
     * @param predecessor the same object in each attempt of a writer; the claim consults it
     * @throws IllegalArgumentException if the store is refused
     */
    public static Head.Claim prepare(
            RepositoryPaths places,
            Path store,
            Repository repository,
            Ownership.Mode mode,
            Predecessor predecessor,
            long nowMillis)
            throws IOException {
        RepositoryListing contents = repository.contents();
        Head seen = repository.head();
        ShardRole shard = places.role();
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            Ownership facts = facts(places, store, state, contents);
            Ownership.Role role =
                    shard == null
                            ? new Ownership.Standalone(mode, places.hasCluster())
                            : replica(shard, mode, seen, store, state);
            Optional<Leader> leader = facts.claim(role, seen).leader();
            if (shard != null
                    && role instanceof Ownership.Replica replica
                    && leader.orElseThrow().shard() == 0
                    && seen.leaders().isEmpty()) {
                fenceOffFounder(shard.root(), replica, predecessor);
            }
            HeadChain chain = repository.catalog().chain();
            chain.sign(signature(places, facts.store()));
            return found -> {
                Head next = facts.claim(role, found);
                boolean isHeld =
                        !repository.objects().isLocal()
                                && chain.number() > 0
                                && !found.isReleased()
                                && facts.hasBackupAfter(nowMillis - HELD_MILLIS);
                if (facts.displaces(role, found, chain.hasOwnSignature(), isHeld)) {
                    predecessor.check(repository, facts);
                }
                return next;
            };
        }
    }

    /** Returns a hash that a store shares with none of its copies, even with a cloned disk. */
    private static long signature(RepositoryPaths places, Ownership.Store store)
            throws IOException {
        Location place = store.location();
        String instance =
                store.id().branch()
                        + place.text()
                        + places.fileSystem().mount(places.parse(place.path()));
        return UUID.nameUUIDFromBytes(instance.getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }

    /** Accepts the current state of a store; see {@link Ownership#accept}. */
    public static Ownership.Accepted accept(
            RepositoryPaths places,
            Path store,
            RepositoryListing contents,
            long nowMillis,
            OptionalLong caughtUpMillis)
            throws IOException {
        try (StoredState state = StoredState.open(places.fileSystem(), store, nowMillis)) {
            return facts(places, store, state, contents).accept(caughtUpMillis);
        }
    }

    public static Ownership facts(
            RepositoryPaths places, Path store, StoredState state, RepositoryListing contents)
            throws IOException {
        Location location = Location.of(places.fileSystem(), store);
        Map<Long, Continuity> continuity = new HashMap<>();
        // If the store's series is already known, no other store needs to be opened.
        boolean hasSeries = places.isAdopting();
        for (Series series : Series.all(contents.backups())) {
            hasSeries |=
                    series.location().isSamePlace(location)
                            && !series.newest().isUnchangedCheckpoint();
            for (StoredBackup backup : series.backups().reversed()) {
                if (backup.isOf(state)) {
                    continuity.put(backup.number(), Continuity.of(backup, state));
                    break;
                }
            }
        }
        ShardRole shard = places.role();
        return new Ownership(
                (shard == null ? places : shard.root()).site().text(),
                contents,
                describe(state, location),
                shard != null,
                places.isAdopting(),
                continuity,
                hasSeries ? Map.of() : others(places, contents, location));
    }

    /**
     * Returns the readable stores at the locations that the backup series record, except for the
     * store at {@code own}.
     */
    public static Map<Location, Ownership.Store> others(
            RepositoryPaths places, RepositoryListing contents, Location own) {
        Map<Location, Ownership.Store> others = new HashMap<>();
        for (Series series : Series.all(contents.backups())) {
            Location other = series.location();
            try {
                Path path = places.parse(other.path());
                // A move may have left a link to the same store.
                if (other.isKnown()
                        && !other.equals(own)
                        && !places.fileSystem().realPath(path).toString().equals(own.path())) {
                    places.checkSource(path);
                    try (StoredState found = StoredState.open(places.fileSystem(), path, 0)) {
                        others.put(other, describe(found, other));
                    }
                }
            } catch (IOException | LogKVException | IllegalArgumentException missing) {
                // The store is gone, or on another machine.
            }
        }
        return others;
    }

    private static Ownership.Store describe(StoredState state, Location location) {
        return new Ownership.Store(
                new Head.Owner(state.storeId(), state.branch()),
                location,
                state.nextSequence(),
                state.lastMillis());
    }

    private static Ownership.Replica replica(
            ShardRole shard, Ownership.Mode mode, Head seen, Path store, StoredState state)
            throws IOException {
        RepositoryPaths root = shard.root();
        Leader identity = shard.replica().identity();
        Leader first = identity.shard() == 0 ? null : root.shard(0).lastLeader().orElse(null);
        // The founder is the standalone store that became this cluster. Read its backups only until
        // shard 0 has a writer: after that they are irrelevant, and their encryption key may be
        // gone.
        boolean isUndecided =
                seen.backups().isEmpty()
                        && (identity.shard() == 0 ? !seen.isOf(identity.cluster()) : first == null);
        try (Repository founder = isUndecided ? root.openIfPresent(false) : null) {
            return new Ownership.Replica(
                    identity,
                    shard.replica().node(),
                    root.isAdopting() && mode != Ownership.Mode.RETURNING,
                    seen,
                    first,
                    founder == null
                            ? null
                            : facts(root.adopting(), store, state, founder.contents()));
        }
    }

    /** Takes the backups over from the standalone store from which a cluster was created. */
    private static void fenceOffFounder(
            RepositoryPaths root, Ownership.Replica replica, Predecessor predecessor)
            throws IOException {
        Ownership facts = replica.founder();
        boolean isLocal = root.site() instanceof RepositorySite.Local;
        if (isLocal && facts == null) {
            return;
        }
        try (Repository founder = openFounder(root, predecessor)) {
            Head.Claim claim =
                    found -> {
                        if (!replica.adopts() && !found.isOf(replica.identity().cluster())) {
                            predecessor.check(founder, facts);
                        }
                        return found.ledBy(replica.identity(), null);
                    };
            if (isLocal || founder.head().isReleased()) {
                var ignored = claim.apply(founder.head());
            } else {
                founder.claim(claim);
            }
        }
    }

    private static Repository openFounder(RepositoryPaths root, Predecessor predecessor)
            throws IOException {
        try {
            return root.openLocked();
        } catch (LogKVException.Locked running) {
            predecessor.noteLock();
            return root.open();
        }
    }
}
