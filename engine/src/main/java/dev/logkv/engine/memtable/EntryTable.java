package dev.logkv.engine.memtable;

import dev.logkv.engine.codec.Layouts;
import dev.logkv.engine.codec.Touched;
import dev.logkv.engine.entry.Operation;
import java.lang.foreign.MemorySegment;

/**
 * A reader's access to the entries of a memtable, by entry number. Not thread-safe.
 *
 * <p>The entry array grows by copying, so this reaches only entries that were indexed before it was
 * created.
 */
final class EntryTable {

    /** Entries of a read-ahead batch: more than memory serves at a time, few enough to stay. */
    static final int BATCH = 16;

    private final MemorySegment log;
    private final MemorySegment entries;
    private final Operation probe = new Operation();

    EntryTable(MemorySegment log, MemorySegment entries) {
        this.log = log;
        this.entries = entries;
    }

    MemorySegment log() {
        return log;
    }

    /** Moves a view to the operation of an entry, and returns the view. */
    Operation read(int number, Operation view) {
        return view.at(log, MemtableLayout.offsetOf(MemtableLayout.get(entries, number)));
    }

    /** Returns the operation of an entry, in a view that the next call moves. */
    Operation peek(int number) {
        return read(number, probe);
    }

    /** Returns the number of the previous entry on the same key, or -1. */
    int previous(int number) {
        return (int) MemtableLayout.previousLinkOf(MemtableLayout.get(entries, number)) - 1;
    }

    /**
     * Brings the operations of some entries into the CPU cache. Entries in key order are scattered
     * over the log, so each is a cache miss; here the misses of a batch overlap.
     */
    void touch(int[] numbers, int from, int to) {
        int sum = 0;
        for (int i = from; i < to; i++) {
            sum += firstByte(numbers[i]);
        }
        Touched.take(sum);
    }

    /** Does the same for slots of a {@link KeyNode}. */
    void touch(long[] slots, int from, int to) {
        int sum = 0;
        for (int i = from; i < to; i++) {
            sum += firstByte((int) slots[i]);
        }
        Touched.take(sum);
    }

    private byte firstByte(int number) {
        return log.get(Layouts.U8, MemtableLayout.offsetOf(MemtableLayout.get(entries, number)));
    }
}
