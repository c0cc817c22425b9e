package dev.logkv.engine.log;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A JVM-wide pool of staging buffers, which collect the records of a group commit. A log holds a
 * buffer only while it has staged records, so idle stores need none. Thread-safe.
 */
final class StageBuffers {

    /** Capacity for records in bytes, excluding the zero terminator after the last one. */
    static final int BYTES = 1 << 20;

    /**
     * The maximum number of pooled buffers. Keeping more would not help, because disks serve only a
     * few group commits at once.
     */
    private static final int SPARE_MAX = 4;

    private static final AtomicReferenceArray<@Nullable MemorySegment> SPARE =
            new AtomicReferenceArray<>(SPARE_MAX);

    private StageBuffers() {}

    /** Returns a buffer with arbitrary content, or null if there is no memory for one. */
    static @Nullable MemorySegment take() {
        for (int i = 0; i < SPARE_MAX; i++) {
            MemorySegment spare = SPARE.getAndSet(i, null);
            if (spare != null) {
                return spare;
            }
        }
        try {
            return Arena.ofAuto().allocate(BYTES + RecordFormat.HEADER_BYTES);
        } catch (OutOfMemoryError e) {
            return null;
        }
    }

    /** Returns a buffer to the pool. */
    static void give(MemorySegment buffer) {
        for (int i = 0; i < SPARE_MAX; i++) {
            if (SPARE.compareAndSet(i, null, buffer)) {
                return;
            }
        }
    }
}
