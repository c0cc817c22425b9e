package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Head;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import dev.logkv.engine.serving.Leader;
import dev.logkv.engine.tree.version.StoreIds;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is particular to the claim of a replica, whose member is its cluster. Shard 0 decides
 * whether a new cluster is accepted, and the other shards follow it. Engine threads only; not
 * thread-safe.
 */
final class ShardClaim {
    private final RepositoryPaths root;
    private final Leader identity;
    private final Head.Owner id;
    private final Head seen;
    private final Head first;
    private @Nullable Member founder;

    /** Collects the facts, given the shard's head. */
    ShardClaim(ShardRole role, Head seen) throws IOException {
        this.seen = seen;
        root = role.root();
        identity = role.replica().identity();
        id = new Head.Owner(identity.cluster(), role.replica().node());
        first = decides() ? seen : root.shard(0).head();
    }

    boolean decides() {
        return identity.shard() == 0;
    }

    /** Returns whether no cluster has written here yet. */
    boolean isFounding() {
        return decides() && seen.leaders().isEmpty() && seen.backups().isEmpty();
    }

    /** Adds the store from which the cluster was made, whose backups are above the shards. */
    void setFounder(Roster ofStore) {
        founder = ofStore.holder().orElseThrow().upTo(ofStore.stamp());
    }

    /** Returns whether shard 0 has refused all other clusters. */
    boolean isSettled() {
        return !decides() && first.roster().isKnown() && first.roster().members().size() == 1;
    }

    /** Returns the member that the cluster already is, or throws if the replica may not write. */
    Optional<Member> known(Head found, Ownership facts) throws IOException {
        UUID cluster = identity.cluster();
        long term = found.leaderOf(cluster).map(Leader::term).orElse(Long.MIN_VALUE);
        if (!Objects.equals(found.node(cluster), seen.node(cluster)) || term > identity.term()) {
            throw Takeover.fencedOff();
        } else if (!decides() && !follows()) {
            throw new Waiting(
                    Waiting.For.FIRST_SHARD,
                    "waiting for shard 0 to take the repository over from another cluster or store");
        }
        Roster roster = facts.contents().roster();
        boolean isLast =
                !found.roster().isKnown()
                        && (found.isOf(cluster)
                                || (found.leaders().isEmpty() && facts.isCurrent(0)));
        return (isLast ? roster.holder() : roster.member(cluster))
                .map(member -> facts.continues(member) ? member : member.upTo(-1))
                .map(member -> member.at(id, 0));
    }

    /**
     * Adds the clusters that have succeeded this one in shard 0, but have yet to claim this shard.
     * They then fall behind if this cluster is written to first.
     */
    Ownership withSuccessors(Ownership facts) {
        long own =
                first.roster()
                        .member(identity.cluster())
                        .map(Member::series)
                        .orElse(Long.MAX_VALUE);
        for (Member later : first.roster().members()) {
            Roster roster = facts.contents().roster();
            if (later.series() > own
                    && !first.founder().equals(Optional.of(later))
                    && roster.member(identity.cluster()).isPresent()
                    && roster.member(later.id().storeId()).isEmpty()) {
                facts = facts.with(roster.claimedBy(facts.next(later.id())));
            }
        }
        return facts;
    }

    private boolean follows() throws IOException {
        if (first.roster().isKnown()) {
            return first.roster().member(identity.cluster()).isPresent();
        } else if (first.leader().isPresent()) {
            return first.isOf(identity.cluster());
        }
        return seen.isOf(identity.cluster())
                || (seen.leaders().isEmpty()
                        && seen.backups().isEmpty()
                        && root.head().backups().isEmpty());
    }

    /** Returns the member that the cluster becomes, or throws if it is refused. */
    Member newcomer(Ownership facts, boolean adopts) throws IOException {
        UUID cluster = identity.cluster();
        // A recovered cluster may be made from a replica that has never uploaded.
        Stream<UUID> current =
                facts.contents().roster().in(Standing.CURRENT).stream()
                        .map(member -> member.id().storeId());
        Stream<UUID> last =
                seen.leader().filter(_ -> !seen.roster().isKnown()).map(Leader::cluster).stream();
        boolean isRecovered =
                Stream.concat(current, last).anyMatch(lost -> StoreIds.areRelated(lost, cluster));
        if (decides() && !adopts && !isFounding()) {
            if (seen.leaderOf(cluster).isPresent()) {
                throw facts.refusal(Ownership.ADOPTED);
            } else if (!isRecovered
                    && !facts.isCurrent(ClusterChoice.laterStamps(root.laterRosters()))) {
                throw facts.refusal();
            }
        }
        return facts.next(id);
    }

    /** Completes the head that the cluster commits. */
    Head complete(Head claimed) {
        Roster roster = claimed.roster();
        Member own = roster.holder().orElseThrow();
        if (founder != null) {
            var store =
                    new Member(
                            own.series() + 1,
                            founder.id(),
                            0,
                            Standing.CURRENT,
                            founder.sequence(),
                            0);
            roster = roster.claimedBy(store).claimedBy(own);
        }
        return claimed.ledBy(identity).with(roster);
    }
}
