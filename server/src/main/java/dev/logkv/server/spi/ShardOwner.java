package dev.logkv.server.spi;

import dev.logkv.Backup;
import dev.logkv.engine.tool.ServerBackups;
import java.util.Optional;
import java.util.UUID;

/**
 * The cluster that has last written to a shard's backup repository, with the shard's slots then.
 */
public record ShardOwner(UUID cluster, int shard, int firstSlot, int lastSlot) {
    /**
     * Reads the owner of a {@linkplain Backup#shard shard's repository}, if any replica has written
     * to it.
     */
    public static Optional<ShardOwner> of(Backup shard) {
        return ServerBackups.leader(shard)
                .map(leader ->
                        new ShardOwner(
                                leader.cluster(),
                                leader.shard(),
                                leader.firstSlot(),
                                leader.lastSlot()));
    }

    /** See {@link ServerBackups#ofOneCluster}. */
    public static Backup ofOneCluster(Backup root) {
        return ServerBackups.ofOneCluster(root);
    }

    /** See {@link ServerBackups#isFounderKept}. */
    public static boolean isFounderKept(Backup root) {
        return ServerBackups.isFounderKept(root);
    }
}
