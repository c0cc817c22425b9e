package dev.logkv.engine.store.write;

import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The synced writes of one group commit that are not yet durable or visible. The group also
 * contains requests that wrote nothing but may have read those writes, and so must wait for the
 * same fsync.
 *
 * <p>A write is <i>readable</i> once it is in the file and the memtable. Later writes of the group
 * then see it, but other readers do not. Acknowledging or failing writes does not allocate. Not
 * thread-safe; only the committing thread uses it.
 */
final class StagedGroup {

    private final ArrayList<PendingWrite> writes = new ArrayList<>();

    /** The number of leading writes that are in the file and the memtable, and so can be read. */
    private int readable;

    /**
     * The keys that the writes from index {@link #readable} up to {@link #counted} change. Null
     * until {@link #keys()} collects them.
     */
    private @Nullable WrittenKeys keys;

    private int counted;

    /** Preallocates for {@link #add}, which must not fail once the write is in the log. */
    void makeRoom() {
        writes.ensureCapacity(writes.size() + 1);
    }

    void add(PendingWrite write) {
        writes.add(write);
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /**
     * Returns whether any write of the group is readable, so that later writes may depend on it.
     */
    boolean hasReadable() {
        return readable > 0;
    }

    /** Returns the keys that are changed by the writes that are not readable yet. */
    WrittenKeys keys() {
        WrittenKeys all = keys == null ? new WrittenKeys() : keys;
        keys = all;
        for (; counted < writes.size(); counted++) {
            if (writes.get(counted).isAppended()) {
                writes.get(counted).mutation().addKeys(all);
            }
        }
        return all;
    }

    /** Makes all writes readable. Their records must be in the file. */
    void index(ActiveMemtable memtable) {
        for (; readable < writes.size(); readable++) {
            PendingWrite write = writes.get(readable);
            // A rebuilt memtable already indexes the whole segment.
            if (write.lastSequence() > memtable.indexedSequence()) {
                memtable.index(write.from(), write.to());
            }
        }
        forgetKeys();
    }

    /** Returns the number of writes that have appended a log record. */
    int appended() {
        int count = 0;
        for (int i = 0; i < writes.size(); i++) {
            count += writes.get(i).isAppended() ? 1 : 0;
        }
        return count;
    }

    /** Releases all writers, and empties this group. The writes must be durable and visible. */
    void acknowledge() {
        assert readable == writes.size() : "acknowledging writes that are not indexed";
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).acknowledge();
        }
        writes.clear();
        readable = 0;
        forgetKeys();
    }

    /**
     * Fails and removes the writes that are not readable yet, after the log has rolled them back.
     */
    void failUnreadable(Throwable reason) {
        while (writes.size() > readable) {
            PendingWrite write = writes.removeLast();
            write.appended(0, 0, 0);
            write.fail(reason);
        }
        forgetKeys();
    }

    /** Fails all writes, and empties this group. */
    void fail(Throwable reason) {
        while (!writes.isEmpty()) {
            writes.removeLast().fail(reason);
        }
        readable = 0;
        forgetKeys();
    }

    private void forgetKeys() {
        keys = null;
        counted = readable;
    }
}
