package dev.logkv.engine.memtable;

import dev.logkv.engine.codec.MappedReads;
import dev.logkv.engine.entry.EntryCursor;
import dev.logkv.engine.entry.Operation;

/** Iterates over every entry of a memtable in internal order, for a flush. Not thread-safe. */
final class FlushCursor implements EntryCursor {

    private final EntryTable entries;
    private final long firstSequence;
    private final int[] numbers;
    private final Operation operation = new Operation();
    private int next;

    /** Sorts the entries before {@code numberEnd}. */
    FlushCursor(EntryTable entries, long firstSequence, int numberEnd) {
        this.entries = entries;
        this.firstSequence = firstSequence;
        this.numbers = new int[numberEnd];
        for (int i = 0; i < numberEnd; i++) {
            numbers[i] = i;
        }
        EntrySorter.sort(entries, numbers);
        MappedReads.settle();
    }

    @Override
    public boolean next() {
        if (next == numbers.length) {
            return false;
        }
        if (next % EntryTable.BATCH == 0) {
            entries.touch(numbers, next, Math.min(next + EntryTable.BATCH, numbers.length));
        }
        entries.read(numbers[next++], operation);
        return true;
    }

    @Override
    public Operation operation() {
        return operation;
    }

    @Override
    public long sequence() {
        return firstSequence + numbers[next - 1];
    }
}
