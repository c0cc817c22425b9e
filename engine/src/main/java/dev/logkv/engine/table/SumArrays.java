package dev.logkv.engine.table;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Allocates the in-memory checksums that speed up verified reads, within a limit. Thread-safe. */
final class SumArrays {

    /** A table that got no array asks again after this many lookups. */
    static final int RETRY_LOOKUPS = 1 << 14;

    /** The sums of all tables in the JVM take at most its largest heap divided by this. */
    private static final int PART_OF_HEAP = 16;

    /** The arrays that have not been collected. Guarded by itself. */
    private static final Set<int[]> ALLOCATED = Collections.newSetFromMap(new WeakHashMap<>());

    private SumArrays() {}

    /** Returns a new array, or null if it would exceed the limit. */
    static int @Nullable [] allocate(long length) {
        synchronized (ALLOCATED) {
            long all = length + ALLOCATED.stream().mapToLong(sums -> sums.length).sum();
            if (all * Integer.BYTES > Runtime.getRuntime().maxMemory() / PART_OF_HEAP) {
                return null;
            }
            int[] sums = new int[Math.toIntExact(length)];
            ALLOCATED.add(sums);
            return sums;
        }
    }
}
