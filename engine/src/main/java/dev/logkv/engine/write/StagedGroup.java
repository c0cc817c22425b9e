package dev.logkv.engine.write;

import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The synced writes of one group commit that are not yet durable or visible, and those that have
 * written nothing but may have read them. Answering them does not allocate. Not thread-safe; only
 * the committing thread uses it.
 */
final class StagedGroup {

    private final ArrayList<PendingWrite> writes = new ArrayList<>();

    /** The number of leading writes that are in the file and the memtable, and so can be read. */
    private int readable;

    /** The keys of the writes from {@link #readable} up to {@link #counted}; null if none. */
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

    /** Returns whether later writes may have read some of the group. */
    boolean hasReadable() {
        return readable > 0;
    }

    /** Returns the keys that the writes change which cannot be read yet. */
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

    /** Returns the number of writes that have a record. */
    int appended() {
        int count = 0;
        for (int i = 0; i < writes.size(); i++) {
            count += writes.get(i).isAppended() ? 1 : 0;
        }
        return count;
    }

    /** Answers all writes, once they are durable and visible, and empties this group. */
    void acknowledge() {
        assert readable == writes.size() : "acknowledging writes that are not indexed";
        for (int i = 0; i < writes.size(); i++) {
            writes.get(i).acknowledge();
        }
        writes.clear();
        readable = 0;
        forgetKeys();
    }

    /** Fails and removes the writes that cannot be read, because they were rolled back. */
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
