package dev.logkv.server.keyspace;

import dev.logkv.server.rank.RankView;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link Keyspace} that are fixed for one round of commands.
 *
 * @param slots the hash slots that the keyspace owns
 * @param allowsAllDatabases whether every node of the cluster supports databases other than 0
 * @param mayRaiseLayout whether every node of the cluster can read version 2 of the {@link Layout}
 */
public record RoundState(
        SlotRange slots, boolean allowsAllDatabases, boolean mayRaiseLayout, RankView ranks) {

    /** The state of a standalone store without rank trees. */
    public static final RoundState STANDALONE = of(null, SlotRange.ALL, RankView.NONE);

    /**
     * Restricts the usable databases and the data layout to what all nodes of a cluster support.
     *
     * @param topology null on a standalone server, which has no restrictions
     */
    public static RoundState of(@Nullable Topology topology, SlotRange slots, RankView ranks) {
        return new RoundState(
                slots,
                topology == null || Keyspace.databasesOf(topology) > 1,
                topology == null || topology.format() >= 2,
                ranks);
    }

    public RoundState with(RankView other) {
        return new RoundState(slots, allowsAllDatabases, mayRaiseLayout, other);
    }
}
