package dev.logkv.engine.table;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Allocates the in-memory checksums that speed up verified reads, within a limit. Thread-safe. */
final class SumArrays {

    /** A table that got no array asks again after this many lookups. */
    static final int RETRY_LOOKUPS = 1 << 14;

    /** The sums of all tables in the JVM take at most its largest heap divided by this. */
    private static final int PART_OF_HEAP = 16;

    /** The lengths of the arrays that have not been collected. */
    private static final Map<Reference<?>, Integer> LENGTHS = new HashMap<>();

    private static final ReferenceQueue<int[]> COLLECTED = new ReferenceQueue<>();

    /** The sum of the lengths. The arrays of many deleted tables can await a full collection. */
    private static long totalLength;

    private SumArrays() {}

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
