package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.Operation;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies and collects skip hints for one scan. It finds the known {@link Gaps} that the scan can
 * skip, and reports a new gap where the scan has wasted enough steps on dead keys. Not thread-safe.
 */
final class GapTracker {

    /** Recording a gap pays off from about this many wasted steps. */
    private static final int WASTE_MAX = 16;

    /** The cost of skipping a gap, in steps. A skip seeks in several memtables and sorted runs. */
    static final int SKIP_STEPS = 4;

    private final Gaps known;
    private final Consumer<Gap> found;
    private final boolean reversed;
    private final long sequence;
    private final long nowMillis;

    /**
     * The known gap that the scan is in or will reach next, or null if there is none. Valid once
     * {@link #hasLookedAhead} is true.
     */
    private @Nullable Gap ahead;

    private boolean hasLookedAhead;

    /**
     * The latest expiry time of the entries that the scan has passed as expired. It is not reset
     * for each gap, because a skip also passes expired entries beyond the next live key.
     */
    private long expiryMillis = Long.MIN_VALUE;

    // Whether the scan is currently in a gap.
    private boolean isOpen;

    /**
     * The start of the gap that the scan is in, or null if it starts at {@link #firstKey}. That key
     * is copied into a bound only if the gap is reported.
     */
    private @Nullable BucketKey start;

    private final Operation firstKey = new Operation();
    private long waste;
    private long skippedEntries;
    private @Nullable Gap firstSkipped;
    private @Nullable Gap lastSkipped;

    /**
     * Creates the tracker of one scan.
     *
     * @param found receives new gaps
     * @param sequence the sequence number to record in new gaps
     * @param start the bound at which the scan starts
     */
    GapTracker(
            Gaps known,
            Consumer<Gap> found,
            boolean reversed,
            long sequence,
            long nowMillis,
            BucketKey start) {
        this.known = known;
        this.found = found;
        this.reversed = reversed;
        this.sequence = sequence;
        this.nowMillis = nowMillis;
        open(start);
    }

    /** Returns the gap in which the scan starts, or null. */
    @Nullable Gap at(BucketKey bound) {
        Gap gap = lookAhead(bound);
        int order = gap == null ? 0 : gap.start(reversed).compareTo(bound);
        return (reversed ? order >= 0 : order <= 0) ? ifValid(gap) : null;
    }

    /** Returns the gap that contains a key, or null. Keys must come in the scan's order. */
    @Nullable Gap at(Operation key) {
        Gap gap = ahead;
        if (!hasLookedAhead || (gap != null && !gap.end(reversed).isAheadOf(key, reversed))) {
            gap = known.isEmpty() ? null : lookAhead(BucketKey.boundBefore(key, reversed));
        }
        return gap == null || gap.start(reversed).isAheadOf(key, reversed) ? null : ifValid(gap);
    }

    private @Nullable Gap lookAhead(BucketKey bound) {
        hasLookedAhead = true;
        ahead = known.firstFrom(bound, reversed);
        return ahead;
    }

    private @Nullable Gap ifValid(@Nullable Gap gap) {
        return gap != null && gap.expiryMillis <= nowMillis ? gap : null;
    }

    /** Notes that a key is dead, and how many steps the scan has wasted on it. */
    void passed(Operation key, int steps) {
        if (!isOpen) {
            open(null);
            firstKey.copyFrom(key);
        }
        waste += steps;
    }

    /** Notes that the last key is dead because it expired at the given time. */
    void reliesOn(long expiredMillis) {
        expiryMillis = Math.max(expiryMillis, expiredMillis);
    }

    /** Notes that the scan skips a known gap, from its start or from a key that it has passed. */
    void skipped(Gap gap) {
        if (gap == lastSkipped) {
            return;
        }
        if (firstSkipped == null) {
            firstSkipped = gap;
            waste = Math.max(0, waste - 1); // the step that led to the gap is unavoidable
        } else {
            waste += SKIP_STEPS;
        }
        lastSkipped = gap;
        skippedEntries += gap.entries;
        reliesOn(gap.expiryMillis);
        if (gap.credit < gap.entries) {
            gap.credit = gap.entries;
        }
    }

    /**
     * Notes that the scan has jumped from a live key to a bound. It knows nothing about the keys in
     * between, so the next gap can start no earlier than that bound.
     */
    void jumpedTo(BucketKey bound) {
        open(bound);
    }

    /** Ends the current gap, if any, before a key. */
    void endBefore(Operation key) {
        if (isOpen && close()) {
            report(BucketKey.boundBefore(key, reversed));
        }
    }

    /** Ends the current gap, if any, at a bound. */
    void endAt(BucketKey bound) {
        if (isOpen && close()) {
            report(bound);
        }
    }

    private void open(@Nullable BucketKey bound) {
        isOpen = true;
        start = bound;
        waste = 0;
        skippedEntries = 0;
        firstSkipped = null;
        lastSkipped = null;
    }

    /**
     * Ends the current gap, and returns whether enough steps were wasted in it to record it. If the
     * scan has skipped a known gap but still wasted a few steps, that gap is outdated. The steps
     * are added to its total, so that repeated scans eventually replace it.
     */
    private boolean close() {
        isOpen = false;
        Gap outdated = firstSkipped;
        if (waste >= WASTE_MAX || waste == 0 || outdated == null) {
            return waste >= WASTE_MAX;
        }
        int total = outdated.waste + (int) waste;
        outdated.waste = total % WASTE_MAX;
        return total >= WASTE_MAX;
    }

    private void report(BucketKey end) {
        BucketKey first = start == null ? BucketKey.boundBefore(firstKey, reversed) : start;
        found.accept(
                new Gap(
                        reversed ? end : first,
                        reversed ? first : end,
                        sequence,
                        expiryMillis,
                        skippedEntries + waste));
    }
}
