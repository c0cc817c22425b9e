package dev.logkv.engine.backup.format;

import dev.logkv.engine.tree.version.StoreIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The stores and clusters that may write to a repository, and which of them have all writes of
 * clients. It is part of the {@link Head}, so the order of the commits decides that, and no clock.
 *
 * @param members in the order of their last claims
 * @param refused the members that have lost a dispute, oldest first
 * @param stamp changes with each commit that has a client's write. A restored store records it
 */
public record Roster(List<Member> members, List<Head.Owner> refused, int stamp) {
    public static final Roster EMPTY = new Roster(List.of(), List.of(), 0);

    /** The retention of a store with scheduled backups, which have no period. */
    public static final long NO_PERIOD = -1;

    private static final int MEMBERS_MAX = 32;

    /** How a member relates to the others. */
    public enum Standing {
        /** It has every write of a client that the repository has. */
        CURRENT,
        /** Another member has all its writes, and more. */
        BEHIND,
        /** It has writes that no other member has, and lacks some of theirs. */
        DIVERGED
    }

    /**
     * A store or a cluster.
     *
     * @param series the {@link Series} of its backups
     * @param id the store id and the branch; for a cluster, its id and that of the uploading node
     * @param place the {@link Location#hash} of the store
     * @param sequence the last operation of the store that is accounted for; -1 if none is
     * @param keptMillis how long other writers keep its backups, or {@link #NO_PERIOD}
     */
    public record Member(
            long series,
            Head.Owner id,
            long place,
            Standing standing,
            long sequence,
            long keptMillis) {
        public boolean isCurrent() {
            return standing == Standing.CURRENT;
        }

        public Member as(Standing other) {
            return new Member(series, id, place, other, sequence, keptMillis);
        }

        public Member upTo(long other) {
            return new Member(series, id, place, standing, other, keptMillis);
        }

        /** Returns this member as another store, or as the same one at another place. */
        public Member at(Head.Owner other, long otherPlace) {
            return new Member(series, other, otherPlace, standing, sequence, keptMillis);
        }

        public Member keeping(long millis) {
            return new Member(series, id, place, standing, sequence, millis);
        }
    }

    /** Reconstructs the roster of a repository whose head has none, or was lost. */
    static Roster of(List<Series> all) {
        List<Series> tips =
                all.stream().filter(one -> all.stream().noneMatch(one::precedes)).toList();
        Standing ofTips = tips.size() == 1 ? Standing.CURRENT : Standing.DIVERGED;
        List<Member> members = new ArrayList<>();
        int stamp = 0;
        Comparator<Series> age = Comparator.comparingLong(one -> one.newest().number());
        for (Series one : all.stream().sorted(age).toList()) {
            StoredBackup last = one.newest();
            Standing standing = tips.contains(one) ? ofTips : Standing.BEHIND;
            long place = last.lineage().location().hash();
            members.add(
                    new Member(
                            one.first(),
                            last.owner(),
                            place,
                            standing,
                            last.sequence(),
                            NO_PERIOD));
            stamp = last.fingerprint();
        }
        return new Roster(members, List.of(), stamp);
    }

    /** Returns false for a head of version 1, which names at most the node that uploads. */
    public boolean isKnown() {
        return holder().filter(member -> member.series > 0).isPresent();
    }

    /** Returns the member that has claimed the repository last. */
    public Optional<Member> holder() {
        return members.reversed().stream().findFirst();
    }

    /** Returns whether the last claim was that of another member. */
    public boolean hasOtherHolder(long series) {
        return !members.isEmpty() && members.getLast().series != series;
    }

    public Optional<Member> member(long series) {
        return members.stream().filter(member -> member.series == series).findAny();
    }

    public Optional<Member> member(UUID cluster) {
        return members.stream().filter(member -> member.id.storeId().equals(cluster)).findAny();
    }

    public List<Member> in(Standing standing) {
        return members.stream().filter(member -> member.standing == standing).toList();
    }

    public Roster map(UnaryOperator<Member> change) {
        return new Roster(members.stream().map(change).toList(), refused, stamp);
    }

    /** At the limit, drops the member with the fewest backups, unless it is in a dispute. */
    public Roster withRoomFor(Member claimant, ToIntFunction<Member> backups) {
        List<Member> all = new ArrayList<>(members);
        if (all.size() >= MEMBERS_MAX && member(claimant.series).isEmpty()) {
            members.subList(0, MEMBERS_MAX - 1).stream()
                    .filter(member -> member.standing != Standing.DIVERGED)
                    .min(Comparator.comparingInt(backups))
                    .ifPresent(all::remove);
        }
        return new Roster(all, refused, stamp);
    }

    /** Adds or replaces a member, as the last one. */
    public Roster claimedBy(Member claimant) {
        List<Member> all = new ArrayList<>(members);
        all.removeIf(member -> member.series == claimant.series);
        all.add(claimant);
        return new Roster(all, refused, stamp);
    }

    /** Returns the roster after a client's write to a member. */
    public Roster writtenBy(Member writer) {
        List<Member> current = in(Standing.CURRENT);
        // Current members have the same writes, so one of them stands for all in a dispute.
        UnaryOperator<Member> change =
                member -> {
                    if (member.series == writer.series) {
                        return writer.isCurrent() ? writer : writer.as(Standing.DIVERGED);
                    } else if (!writer.isCurrent() && !member.isCurrent()) {
                        return member;
                    }
                    boolean diverges = !writer.isCurrent() && member.equals(current.getLast());
                    return member.as(diverges ? Standing.DIVERGED : Standing.BEHIND);
                };
        return new Roster(map(change).members, refused, nextStamp(writer));
    }

    /** Returns the roster in which a member is right, and all others are refused. */
    public Roster settledFor(Member winner) {
        List<Head.Owner> losers =
                Stream.concat(refused.stream(), members.stream().map(Member::id))
                        .filter(id -> !id.equals(winner.id))
                        .distinct()
                        .toList();
        return new Roster(
                List.of(winner.as(Standing.CURRENT)),
                losers.subList(Math.max(0, losers.size() - MEMBERS_MAX), losers.size()),
                nextStamp(winner));
    }

    private int nextStamp(Member writer) {
        return 31 * stamp
                + StoreIds.fingerprint(writer.id.branch(), writer.sequence)
                + writer.id.storeId().hashCode();
    }
}
