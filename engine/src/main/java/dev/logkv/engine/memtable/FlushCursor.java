package dev.logkv.engine.memtable;

import dev.logkv.engine.base.encoding.MappedReads;
import dev.logkv.engine.base.entry.EntryCursor;
import dev.logkv.engine.base.entry.Operation;
import java.lang.ref.SoftReference;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Iterates over every entry of a memtable in internal order, for a flush. Not thread-safe. */
final class FlushCursor implements EntryCursor {

    /**
     * The sort array of the last finished flush, for reuse. An array lives as long as its flush, so
     * allocating one per flush would fill the heap's old generation.
     */
    private static final AtomicReference<@Nullable SoftReference<int[]>> SPARE =
            new AtomicReference<>();

    private final EntryTable entries;
    private final long firstSequence;
    private final int[] numbers;
    private final int count;
    private boolean isEnded;
    private final Operation operation = new Operation();
    private int next;
    private int number;

    /** Sorts the entries before {@code numberEnd}. */
    FlushCursor(EntryTable entries, long firstSequence, int numberEnd) {
        this.entries = entries;
        this.firstSequence = firstSequence;
        this.count = numberEnd;
        SoftReference<int[]> spare = SPARE.getAndSet(null);
        int[] free = spare == null ? null : spare.get();
        this.numbers = free != null && free.length >= count ? free : new int[count + count / 8];
        for (int i = 0; i < numberEnd; i++) {
            numbers[i] = i;
        }
        EntrySorter.sort(entries, numbers, numberEnd);
        MappedReads.settle();
    }

    @Override
    public boolean next() {
        if (next == count) {
            if (!isEnded) {
                isEnded = true;
                SPARE.set(new SoftReference<>(numbers));
            }
            return false;
        }
        if (next % EntryTable.BATCH == 0) {
            entries.touch(numbers, next, Math.min(next + EntryTable.BATCH, count));
        }
        number = numbers[next++];
        entries.read(number, operation);
        return true;
    }

    @Override
    public Operation operation() {
        return operation;
    }

    @Override
    public long sequence() {
        return firstSequence + number;
    }
}
