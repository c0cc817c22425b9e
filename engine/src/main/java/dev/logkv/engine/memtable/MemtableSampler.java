package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.SampledEntry;
import dev.logkv.engine.base.entry.Strata;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Draws a byte-weighted sample of the operations that a memtable indexes. */
public final class MemtableSampler {

    private MemtableSampler() {}

    /**
     * Samples a memtable. The weights add up to the bytes of the log that its operations take.
     *
     * @param sequenceMax the newest sequence number to include, which must be published
     */
    public static List<SampledEntry> sample(Memtable memtable, long sequenceMax, int count) {
        long first = memtable.firstSequence();
        long last = Math.min(memtable.lastSequence(), sequenceMax);
        if (last < first) {
            return List.of();
        }
        Operation view = new Operation();
        long start = memtable.operation(first, view).keyOffset() - 1;
        long bytes = memtable.operation(last, view).end() - start;
        Strata offsets = new Strata((double) bytes / count, new SplittableRandom(first));
        List<SampledEntry> sample = new ArrayList<>();
        while (offsets.next() < bytes) {
            long sequence = sequenceAt(memtable, start + (long) offsets.next(), last, view);
            long end = memtable.operation(sequence, view).end() - start;
            int hits = offsets.takeBefore((double) end);
            if (hits == 0) {
                return List.of(); // the log has changed: it is corrupt, or was recycled
            }
            sample.add(SampledEntry.inline(view, sequence, hits * bytes / count));
        }
        return sample;
    }

    /** Returns the sequence number of the first operation that ends after an offset. */
    private static long sequenceAt(Memtable memtable, long offset, long last, Operation view) {
        long low = memtable.firstSequence();
        long high = last;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (memtable.operation(middle, view).end() > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
