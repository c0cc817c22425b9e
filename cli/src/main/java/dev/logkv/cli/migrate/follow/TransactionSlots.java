package dev.logkv.cli.migrate.follow;

import dev.logkv.cli.migrate.connect.Request;
import dev.logkv.cli.migrate.connect.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the hash slots that one transaction or script of the source writes to. Its commands are
 * replayed one by one, so the replay alone would not reveal that a cluster refuses the transaction
 * for spanning slots.
 */
final class TransactionSlots {

    /** One sample key for each of the first two slots that the transaction uses. */
    private final Map<Integer, byte[]> keys = new HashMap<>();

    /**
     * Whether all commands so far are deletions. Such a transaction is ignored, because Redis
     * itself wraps some deletions of expired keys in a transaction.
     */
    private boolean hasOnlyDeletions = true;

    /**
     * Records a command's keys. Once the transaction spans two slots, returns an {@code EXISTS}
     * request across both, which tests whether the target allows that. Otherwise returns null.
     */
    @Nullable Request add(List<byte[]> commandKeys, boolean isDeletion) {
        hasOnlyDeletions &= isDeletion;
        for (int i = 0; i < commandKeys.size() && keys.size() < 2; i++) {
            keys.putIfAbsent(Topology.hashSlot(commandKeys.get(i)), commandKeys.get(i));
        }
        if (hasOnlyDeletions || keys.size() < 2) {
            return null;
        }
        List<byte[]> pair = List.copyOf(keys.values());
        return Request.of("EXISTS", pair.getFirst()).add(pair.getLast());
    }
}
