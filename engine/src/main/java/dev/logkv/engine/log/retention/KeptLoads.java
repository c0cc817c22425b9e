package dev.logkv.engine.log.retention;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Schedules the deletion of {@link LoadedFiles}. The files of a bulk load are kept as long as the
 * log segment before the load, plus a grace period for readers without a hold. Not thread-safe.
 */
final class KeptLoads {

    /** The grace period, which is long enough for a reader that keeps up. */
    private static final long LONGER_MILLIS = 10_000;

    private static final long NEVER = FinishedSegments.NEVER;

    private final LoadedFiles files;

    /**
     * Deletion time of each load, by preceding segment; {@link #NEVER} while that segment exists.
     */
    private final Map<Long, Long> dueMillis = new HashMap<>();

    KeptLoads(LoadedFiles files) {
        this.files = files;
    }

    /** Registers the loads found at open, and deletes those whose segment is not kept. */
    void takeOver(LongPredicate isKept) throws IOException {
        for (long segment : files.segments()) {
            if (isKept.test(segment)) {
                add(segment);
            } else {
                files.delete(segment);
            }
        }
    }

    /** Registers the load that followed an existing segment. */
    void add(long segment) {
        dueMillis.put(segment, NEVER);
    }

    /** Cancels the grace period, because the segment is kept after all. */
    void keep(long segment) {
        dueMillis.computeIfPresent(segment, (_, _) -> NEVER);
    }

    /** Starts the grace period, because the segment was released. */
    void segmentGone(long segment, long nowMillis) {
        dueMillis.computeIfPresent(segment, (_, _) -> nowMillis + LONGER_MILLIS);
    }

    /** Deletes the load that followed a segment, without a grace period. */
    void delete(long segment) throws IOException {
        if (dueMillis.containsKey(segment)) {
            if (files.delete(segment)) {
                dueMillis.remove(segment);
            } else {
                dueMillis.put(segment, Long.MIN_VALUE); // another program has one of its files open
            }
        }
    }

    /** Deletes the loads that are due; returns when to call this again, or {@link #NEVER}. */
    long tidy(long nowMillis) throws IOException {
        long next = NEVER;
        for (Map.Entry<Long, Long> load : Map.copyOf(dueMillis).entrySet()) {
            if (load.getValue() <= nowMillis) {
                delete(load.getKey());
                if (dueMillis.containsKey(load.getKey())) {
                    next = Math.min(next, nowMillis + LONGER_MILLIS);
                }
            } else {
                next = Math.min(next, load.getValue());
            }
        }
        return next;
    }

    /** Deletes all loads that are in their grace period. */
    void deletePassing() throws IOException {
        tidy(NEVER - 1);
    }

    /**
     * Returns the disk space that deleting the kept files of the load after a segment would free.
     */
    long bytes(long segment) throws IOException {
        return dueMillis.containsKey(segment) ? files.bytes(segment) : 0;
    }
}
