package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.base.encoding.ReadSink;
import dev.logkv.engine.base.entry.LogVerifier;
import dev.logkv.engine.base.entry.Operation;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a memtable's entry numbers to operations in the log, for one reader. Not thread-safe.
 *
 * <p>The entry array grows by copying, so an instance reaches only the entries that were indexed
 * before it was created.
 */
final class EntryTable {

    /**
     * Entries per prefetch batch: enough to saturate memory parallelism, few enough to stay cached.
     */
    static final int BATCH = 16;

    /** The longest operation that {@link #readWithValue} copies. Longer ones are read in place. */
    private static final int COPIED_BYTES_MAX = 64 << 10;

    private final @Nullable LogVerifier verifier;
    private final MemorySegment log;
    private final MemorySegment entries;
    private final Operation probe = new Operation();

    /**
     * The lowest entry number whose key {@link #verifyKeysOnce} has verified. The keys of this and
     * later entries are not verified again.
     */
    private int verifiedFrom = Integer.MAX_VALUE;

    /**
     * Creates a reader's table over a log segment and its entry array.
     *
     * @param verifier verifies each operation that is read; null to trust the log
     */
    EntryTable(MemorySegment log, MemorySegment entries, @Nullable LogVerifier verifier) {
        this.verifier = verifier;
        this.log = log;
        this.entries = entries;
    }

    boolean verifies() {
        return verifier != null;
    }

    MemorySegment log() {
        return log;
    }

    /**
     * Positions {@code view} at an entry's operation, and returns {@code view}. The caller must
     * read only the key, because the value may be unverified.
     */
    Operation read(int number, Operation view) {
        verify(number, false);
        return view.at(log, offsetOf(number));
    }

    /**
     * Like {@link #read}, for a reader that may use the value much later. With a verifier, a short
     * operation is returned as a copy, which cannot change after its verification.
     */
    void readWithValue(int number, Operation view) {
        long offset = offsetOf(number);
        if (verifier != null && verifier.readCopy(number, offset, COPIED_BYTES_MAX, view)) {
            return;
        }
        verify(number, true);
        view.at(log, offset);
        if (verifier != null && view.end() - offset <= COPIED_BYTES_MAX) {
            view.at(Bytes.copy(log, offset, (int) (view.end() - offset)), 0);
        }
    }

    /** Verifies an operation, if there is a verifier. */
    void verify(int number, boolean withValue) {
        if (verifier != null && (withValue || number < verifiedFrom)) {
            verifier.verify(number, this::offsetOf, withValue);
        }
    }

    /**
     * Verifies some keys now, in log order, instead of each time that a sort reads them.
     *
     * @param numbers entry numbers in ascending order, which must include every entry from {@code
     *     numbers[0]} on that the caller will read
     */
    void verifyKeysOnce(int[] numbers) {
        for (int i = 0; verifier != null && i < numbers.length; i++) {
            verify(numbers[i], false);
        }
        verifiedFrom = numbers[0];
    }

    private long offsetOf(int number) {
        return MemtableLayout.offsetOf(MemtableLayout.get(entries, number));
    }

    /** Returns the operation of an entry, in an object that the next call reuses. */
    Operation peek(int number) {
        return read(number, probe);
    }

    /** Copies consecutive entries in one access, for {@link MemtableLayout} to decode. */
    void copy(int from, long[] target, int count) {
        MemorySegment.copy(
                entries,
                ValueLayout.JAVA_LONG,
                (long) from * MemtableLayout.ENTRY_BYTES,
                target,
                0,
                count);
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
        ReadSink.take(sum);
    }

    /** Prefetches the operations of some slots of a {@link KeyNode}. */
    void touch(long[] slots, int from, int to) {
        int sum = 0;
        for (int i = from; i < to; i++) {
            sum += firstByte((int) slots[i]);
        }
        ReadSink.take(sum);
    }

    private byte firstByte(int number) {
        return log.get(Layouts.U8, offsetOf(number));
    }
}
