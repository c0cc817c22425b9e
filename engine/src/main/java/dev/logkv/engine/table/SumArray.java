package dev.logkv.engine.table;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The array for the {@linkplain dev.logkv.engine.codec.PieceSums piece sums} of one section of a
 * table. It is allocated on first use, within a limit for all such arrays. Thread-safe.
 */
final class SumArray {

    /** A table that got no array asks again after this many lookups. */
    private static final int RETRY_LOOKUPS = 1 << 14;

    /** The sums of all tables in the JVM take at most its largest heap divided by this. */
    private static final int PART_OF_HEAP = 16;

    /** The lengths of the arrays that have not been collected. */
    private static final Map<Reference<?>, Integer> LENGTHS = new HashMap<>();

    private static final ReferenceQueue<int[]> COLLECTED = new ReferenceQueue<>();

    /** The sum of the lengths. The arrays of many deleted tables can await a full collection. */
    private static long totalLength;

    private final long length;
    private volatile int @Nullable [] sums;

    /** The number of calls of {@link #get} that found no array. Races may lose updates. */
    private int misses;

    SumArray(long length) {
        this.length = length;
    }

    /** Returns the array, or null while there is no memory for it. */
    int @Nullable [] get() {
        int[] known = sums;
        if (known == null && misses++ % RETRY_LOOKUPS == 0) {
            known = allocate(length);
            sums = known;
        }
        return known;
    }

    /** Returns the array, or null if {@link #get} has not provided one. */
    int @Nullable [] known() {
        return sums;
    }

    /** Leaves the array's memory to others. */
    void release() {
        if (sums != null) {
            sums = null;
        }
    }

    /** Returns a new array, or null if it would exceed the limit. */
    static synchronized int @Nullable [] allocate(long length) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            totalLength -= Objects.requireNonNull(LENGTHS.remove(gone));
        }
        if ((totalLength + length) * Integer.BYTES
                > Runtime.getRuntime().maxMemory() / PART_OF_HEAP) {
            return null;
        }
        int[] sums = new int[Math.toIntExact(length)];
        LENGTHS.put(new WeakReference<>(sums, COLLECTED), sums.length);
        totalLength += length;
        return sums;
    }
}
