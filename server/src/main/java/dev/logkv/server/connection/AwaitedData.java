package dev.logkv.server.connection;

import dev.logkv.server.keyspace.Keyspace;
import dev.logkv.server.rank.Division;
import dev.logkv.server.spi.Postponed;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disk reads and the rank tree (a large sorted set's position index) that a request must wait
 * for before it runs. The batched key lookups ({@code lane.Lookups}) fill it in, and clear it at
 * the end of the round.
 *
 * <p>A <i>turn</i> is a short pipeline that no other client may interrupt, so a wait in the middle
 * of a turn delays all clients. The first request of a turn therefore also waits for the data of
 * the later requests. Not thread-safe.
 */
public final class AwaitedData {
    /** The keyspace of the lookups. A request that runs in another keyspace does not wait. */
    private final Keyspace keyspace;

    /** The tasks that read this request's data from disk into the cache. */
    private List<Runnable> loads = List.of();

    /** Whether a later request of the same turn needs data from disk. */
    private boolean precedesLoads;

    /** The build of a rank tree that a later request of the same turn needs, or null. */
    private Division.@Nullable Pending division;

    public AwaitedData(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    public void addLoad(Runnable load) {
        loads = loads.isEmpty() ? new ArrayList<>() : loads;
        loads.add(load);
    }

    /** Makes the request wait for the disk reads of the later requests in its turn. */
    public void markPrecedesLoads() {
        precedesLoads = true;
    }

    /** Makes the request wait for a rank tree that a later request in its turn needs. */
    public void await(Division.Pending pending) {
        division = pending;
    }

    /** Removes and returns the request's disk reads, which the caller must start. */
    public List<Runnable> takeLoads() {
        precedesLoads = false;
        List<Runnable> taken = loads;
        loads = List.of();
        return taken;
    }

    /**
     * Returns why the request must wait, or null if it need not.
     *
     * @param used the keyspace in which the request is about to run
     */
    public @Nullable Postponed obstacle(Keyspace used) {
        if (keyspace.equals(used) && (precedesLoads || !loads.isEmpty())) {
            return new Postponed(Postponed.Reason.DISK);
        }
        return keyspace.equals(used) && division != null
                ? new Postponed(Postponed.Reason.RANK_TREE, division)
                : null;
    }

    /**
     * Forgets the awaited disk reads and rank tree. They are valid only for one round (the commands
     * that are committed as one batch).
     */
    public void clear() {
        division = null;
        precedesLoads = false;
        loads = List.of();
    }
}
