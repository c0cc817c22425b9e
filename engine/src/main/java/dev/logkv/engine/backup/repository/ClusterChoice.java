package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Reports;
import dev.logkv.engine.backup.format.RepositoryListing;
import dev.logkv.engine.backup.format.Roster;
import dev.logkv.engine.backup.format.Roster.Member;
import dev.logkv.engine.backup.format.Roster.Standing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a restore takes from the repositories of the shards.
 *
 * @param cluster null if no cluster's claim says which
 * @param laterStamps the sum of the {@linkplain Roster#stamp stamps} of the shards after the first
 */
public record ClusterChoice(@Nullable UUID cluster, int laterStamps) {
    public static final ClusterChoice NONE = new ClusterChoice(null, 0);

    /**
     * Chooses the cluster that has all writes to all shards. Engine threads only.
     *
     * @param line a timeline of shard 0, to choose its cluster instead; or 0
     * @throws IllegalArgumentException if there is no such cluster
     */
    public static ClusterChoice of(RepositoryPaths root, int line) throws IOException {
        List<Roster> later = root.laterRosters();
        try (Repository first = root.shard(0).open(false)) {
            RepositoryListing contents = first.contents();
            List<Member> fit = new ArrayList<>();
            List<Member> parties = new ArrayList<>();
            for (Member member : contents.roster().members()) {
                Set<Standing> standings = EnumSet.of(member.standing());
                for (Roster roster : later) {
                    roster.member(member.id().storeId())
                            .map(Member::standing)
                            .ifPresent(standings::add);
                }
                if (line > 0
                        ? contents.of(member.series()).stream()
                                .anyMatch(contents.timeline(line)::has)
                        : standings.equals(Set.of(Standing.CURRENT))) {
                    fit.addFirst(member);
                }
                if (!standings.equals(Set.of(Standing.BEHIND))) {
                    parties.add(member);
                }
            }
            if (fit.isEmpty() && line > 0) {
                throw new IllegalArgumentException(
                        "the cluster of timeline %s has been refused; restore each shards/N by itself"
                                .formatted(line));
            } else if (fit.isEmpty() && !contents.roster().members().isEmpty()) {
                throw new IllegalArgumentException(Reports.dispute(contents, parties));
            }
            UUID cluster =
                    fit.stream()
                            .filter(member -> contents.tip(member).isPresent())
                            .map(member -> member.id().storeId())
                            .findFirst()
                            .orElse(null);
            return new ClusterChoice(
                    first.head().roster().isKnown() ? cluster : null, laterStamps(later));
        }
    }

    static int laterStamps(List<Roster> later) {
        return later.stream().mapToInt(Roster::stamp).sum();
    }

    /** Returns a shard's listing as if the cluster were its only member, if that has a backup. */
    public RepositoryListing applyTo(RepositoryListing shard) {
        return Optional.ofNullable(cluster)
                .flatMap(shard.roster()::member)
                .filter(member -> shard.tip(member).isPresent())
                .map(member -> shard.with(shard.roster().settledFor(member)))
                .orElse(shard);
    }
}
