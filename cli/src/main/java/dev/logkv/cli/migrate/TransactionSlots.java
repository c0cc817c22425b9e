package dev.logkv.cli.migrate;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The slots that one transaction or script of the source writes to. Its commands are replayed
 * singly, so a cluster accepts them even if it would refuse the whole.
 */
final class TransactionSlots {

    /** A key for each of the first two slots. */
    private final Map<Integer, byte[]> keys = new HashMap<>();

    /** Redis wraps some deletions of expired keys in a transaction of its own. */
    private boolean hasOnlyDeletions = true;

    /** Adds a command. Once two slots are used, returns a read that is refused if the whole is. */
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
