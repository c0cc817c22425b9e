package dev.logkv.engine.serving;

import dev.logkv.LogKV;
import dev.logkv.Snapshot;
import java.util.function.LongSupplier;

/**
 * Remembers which of a store's latest writes no client has asked for, such as the deletions of
 * expired keys. A backup does not count those as a difference between two copies of the store.
 * Thread-safe.
 */
public final class Upkeep {
    /** The store's sequence number before the first write of upkeep, or -1 if there was none. */
    private long first = -1;

    // All writes after the first of these sequence numbers, up to the second, were upkeep.
    private long from = -1;
    private long to = -1;

    /**
     * Runs a write of upkeep. It counts as a client's if it fails, or if another write comes
     * between.
     *
     * @param write writes one batch, and returns its number of operations
     */
    public synchronized void write(LogKV store, LongSupplier write) {
        long before = sequence(store);
        long after = before + write.getAsLong();
        if (sequence(store) == after) {
            first = first < 0 ? before : first;
            from = before == to ? from : before;
            to = after;
        }
    }

    /**
     * Returns an upper bound of the last write of a client, among those up to a sequence number.
     */
    public synchronized long lastOfClients(long sequence) {
        return from < sequence && sequence <= to ? from : sequence;
    }

    /**
     * Returns whether a client may have written since the first upkeep, up to a sequence number.
     */
    public synchronized boolean hasMetClients(long sequence) {
        return lastOfClients(sequence) > first;
    }

    /** Returns the sequence number of a store's last write. */
    public static long sequence(LogKV store) {
        try (Snapshot snapshot = store.snapshot()) {
            return snapshot.sequence();
        }
    }
}
