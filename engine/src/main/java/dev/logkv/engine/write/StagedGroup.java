package dev.logkv.engine.write;

import java.util.ArrayList;
import java.util.List;

/**
 * The synced writes of one group commit that are staged in the log but not yet durable or visible.
 * Not thread-safe; only the committing thread uses it.
 */
final class StagedGroup {

    private final ArrayList<PendingWrite> writes = new ArrayList<>();

    /** Transactions that conflict with a write in this group. */
    private final List<PendingWrite> overtaken = new ArrayList<>();

    private WrittenKeys keys = new WrittenKeys();

    /** The number of writes whose keys are already in {@link #keys}. */
    private int counted;

    /** Preallocates for {@link #add}, which must not fail once the write is in the log. */
    void makeRoom() {
        writes.ensureCapacity(writes.size() + 1);
    }

    void add(PendingWrite write) {
        writes.add(write);
    }

    /**
     * Registers a conflicting transaction, to be failed when this group ends. If it failed before
     * the group is visible, its retry would read the same stale state.
     */
    void addOvertaken(PendingWrite transaction) {
        overtaken.add(transaction);
    }

    List<PendingWrite> writes() {
        return writes;
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Returns the keys that this group changes. */
    WrittenKeys keys() {
        while (counted < writes.size()) {
            writes.get(counted++).mutation().addKeys(keys);
        }
        return keys;
    }

    /**
     * Resets this group once its writes are visible or have failed, and fails the conflicting
     * transactions.
     */
    void end() {
        writes.clear();
        counted = 0;
        keys = new WrittenKeys();
        overtaken.forEach(transaction -> transaction.fail(Commit.conflict()));
        overtaken.clear();
    }
}
