package dev.logkv.jcache;

import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The approximate use counts for {@link SizeBound}: how many more passes of the clock hand each key
 * survives. The counters are in two arrays indexed by key hash, one for the current pass and one
 * for the next. Each pass hashes differently, so an unused key profits only briefly from sharing a
 * counter with a hot one.
 *
 * <p>Readers update the counters without synchronization: a lost update only changes which entry is
 * evicted. The other methods are called by one thread at a time.
 */
final class UseCounts {

    static final int COUNT_MAX = 3;

    private static final int COUNTERS_PER_ENTRY = 4;
    private static final int COUNTERS_MIN = 1 << 12;
    private static final int COUNTERS_MAX = 1 << 26;

    private volatile Table present = new Table(new byte[COUNTERS_MIN], 0);
    private volatile Table next = new Table(new byte[COUNTERS_MIN], 1);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Table(byte[] counts, long pass) {

        int index(long hash) {
            long mixed = (hash + (pass << 32)) * 0x9e3779b97f4a7c15L;
            return (int) (((mixed ^ (mixed >>> 32)) * 0x9e3779b97f4a7c15L) >>> 32)
                    & (counts.length - 1);
        }

        int get(long hash) {
            return counts[index(hash)];
        }

        void raise(long hash, int count) {
            int index = index(hash);
            if (counts[index] < count) {
                counts[index] = (byte) count;
            }
        }

        /** Returns a table of twice the size in which every key keeps its count. */
        Table doubled() {
            byte[] doubled = Arrays.copyOf(counts, 2 * counts.length);
            System.arraycopy(counts, 0, doubled, counts.length, counts.length);
            return new Table(doubled, pass);
        }
    }

    void recordWrite(byte[] id) {
        record(hash(id), 1);
    }

    void recordRead(byte[] id) {
        long hash = hash(id);
        record(hash, Math.min(COUNT_MAX, next.get(hash) + 1));
    }

    /**
     * Raises a key's count for both the current and the next pass, because the clock hand may
     * already have passed the key.
     */
    private void record(long hash, int count) {
        present.raise(hash, count);
        next.raise(hash, count);
    }

    /**
     * Returns whether a key survives the current pass, and carries its count minus one over to the
     * next pass.
     */
    boolean visit(byte[] id) {
        long hash = hash(id);
        int count = present.get(hash);
        next.raise(hash, count - 1);
        return count > 0;
    }

    void startPass(long entries) {
        present = next;
        next = new Table(new byte[counters(entries)], present.pass + 1);
    }

    /** Grows the next pass's table while the cache fills. */
    void fit(long entries) {
        while (next.counts.length < counters(entries)) {
            next = next.doubled();
        }
    }

    private static int counters(long entries) {
        return Math.clamp(
                Long.highestOneBit(2 * COUNTERS_PER_ENTRY * entries), COUNTERS_MIN, COUNTERS_MAX);
    }

    private static long hash(byte[] id) {
        CRC32C hash = new CRC32C();
        hash.update(id);
        return hash.getValue();
    }
}
