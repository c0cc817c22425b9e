package dev.logkv.engine.log.retention;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * How long {@link LoadedFiles} stay: as long as the segment of the log before them, and a little
 * longer, for those who read the log without a hold. For one thread at a time.
 */
final class KeptLoads {

    /** Whoever keeps up has read it by then. */
    private static final long LONGER_MILLIS = 10_000;

    private static final long NEVER = FinishedSegments.NEVER;

    private final LoadedFiles files;

    /** When to delete what was loaded after a segment; {@link #NEVER} while that is there. */
    private final Map<Long, Long> dueMillis = new HashMap<>();

    KeptLoads(LoadedFiles files) {
        this.files = files;
    }

    /** Takes what was there when the store was opened, and deletes what nobody reads any more. */
    void takeOver(LongPredicate isKept) throws IOException {
        for (long segment : files.segments()) {
            if (isKept.test(segment)) {
                add(segment);
            } else {
                files.delete(segment);
            }
        }
    }

    /** Takes what was loaded after a segment that is still there. */
    void add(long segment) {
        dueMillis.put(segment, NEVER);
    }

    /** Says that a segment stays after all. */
    void keep(long segment) {
        dueMillis.computeIfPresent(segment, (_, _) -> NEVER);
    }

    /** Says that a segment is gone. */
    void segmentGone(long segment, long nowMillis) {
        dueMillis.computeIfPresent(segment, (_, _) -> nowMillis + LONGER_MILLIS);
    }

    /** Deletes what was loaded after a segment at once, to make room. */
    void delete(long segment) throws IOException {
        if (dueMillis.containsKey(segment)) {
            files.delete(segment);
            dueMillis.remove(segment);
        }
    }

    /** Deletes what is due; returns when to call this again, or {@link #NEVER}. */
    long tidy(long nowMillis) throws IOException {
        long next = NEVER;
        for (Map.Entry<Long, Long> load : Map.copyOf(dueMillis).entrySet()) {
            if (load.getValue() <= nowMillis) {
                delete(load.getKey());
            } else {
                next = Math.min(next, load.getValue());
            }
        }
        return next;
    }

    /** Deletes what is left of segments that are gone. */
    void deletePassing() throws IOException {
        tidy(NEVER - 1);
    }

    /** Returns how much space is taken for readers alone by what was loaded after a segment. */
    long bytes(long segment) throws IOException {
        return dueMillis.containsKey(segment) ? files.bytes(segment) : 0;
    }
}
