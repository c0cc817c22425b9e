package dev.logkv.server.keyspace;

import dev.logkv.server.rank.RankView;
import dev.logkv.server.spi.SlotRange;
import dev.logkv.server.spi.Topology;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link Keyspace} that are fixed for one round of commands.
 *
 * @param slots the hash slots that the keyspace owns
 * @param allowsAllDatabases whether databases other than 0 may be used
 * @param layoutMax the highest version of the {@link Layout} that the cluster's format allows
 */
public record RoundState(
        SlotRange slots, boolean allowsAllDatabases, int layoutMax, RankView ranks) {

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
                topology == null ? Layout.EXTENDED_SEARCH_VERSION : topology.format(),
                ranks);
    }

    public RoundState with(RankView other) {
        return new RoundState(slots, allowsAllDatabases, layoutMax, other);
    }
}
