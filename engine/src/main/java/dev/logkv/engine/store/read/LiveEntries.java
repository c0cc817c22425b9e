package dev.logkv.engine.store.read;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CoverQuery;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.MergingCursor;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.SkippingCursor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the live entries of a key range, like RocksDB's {@code DBIter}. It merges the
 * memtables and sorted runs of a view, picks the version of each key that the reader sees, and
 * omits dead keys. A key is dead if that version is a tombstone, has expired or is covered by a
 * range deletion, or if all its versions are too new.
 *
 * <p>Dead keys are skipped where a range deletion or a {@link Gap} allows it. Otherwise they are
 * stepped over and recorded as a gap. A transaction's own deletions are tracked separately and end
 * any gap in committed data, so that other readers never rely on them. Not thread-safe.
 */
final class LiveEntries {

    /** A key with more versions than this is resolved by a point lookup. */
    private static final int VERSIONS_MAX = 8;

    /**
     * The number of steps to wait before trying again to skip a gap, after a table with entries
     * newer than the gap has blocked the skip.
     */
    private static final int RETRY_STEPS = 16;

    /** A sentinel sequence number: the reader sees no version of the key. */
    private static final long INVISIBLE = -1;

    // A scan reports its wasted steps in batches, which double in size. Fewer than the first cost
    // less than its seek.
    private static final int DEAD_BATCH_MIN = 32;
    private static final int DEAD_BATCH_MAX = 512;

    private final View view;
    private final Reader reader;
    private final KeyRange range;
    private final boolean reversed;
    private final long visible;
    private final long nowMillis;
    private final long hashSeed;
    private final MergingCursor merge;
    private final int sourceCount;
    private final GapTracker gaps;

    /**
     * Tracks the ranges that the scan's transaction has deleted. Null outside a transaction, or if
     * it has deleted nothing.
     */
    private final @Nullable GapTracker hidden;

    /** Finds the range deletions that cover a key. Null if the view has none. */
    private final @Nullable ScanDeletions deletions;

    /** Whether sequence numbers matter, for visibility or range deletions. */
    private final boolean needsSequences;

    private final Operation current = new Operation();

    private boolean isStarted;

    /** Whether {@link #current} is the live entry that {@link #next} has returned last. */
    private boolean isAtEntry;

    /**
     * Whether the merging cursor is at an operation. {@link #isKeyPassed} tells whether the cursor
     * has moved past all versions of the current key.
     */
    private boolean hasEntry;

    private boolean isKeyPassed = true;
    private int retrySteps;
    private int deadBatch = DEAD_BATCH_MIN;
    private int unreportedSteps;
    private long deadKeysLeft = Long.MAX_VALUE;

    /**
     * The view, sequence number and time at which a scan reads.
     *
     * @param gaps the known gaps, read from {@code hints} before the view was pinned
     */
    record Reader(
            View view, long visible, long nowMillis, SkipHints hints, Gaps gaps, long hashSeed) {

        Reader withoutGaps() {
            return new Reader(view, visible, nowMillis, hints, Gaps.NONE, hashSeed);
        }

        /** Returns a copy of this reader that uses other skip hints, and their current gaps. */
        Reader with(SkipHints fork) {
            return new Reader(view, visible, nowMillis, fork, fork.gaps(), hashSeed);
        }
    }

    /**
     * Creates the iterator.
     *
     * @param sources newest first; null for a source with no relevant entries
     */
    LiveEntries(
            Reader reader,
            KeyRange range,
            @Nullable SkippingCursor[] sources,
            ScanDeletions all,
            Overlay overlay) {
        this.view = reader.view();
        this.reader = reader;
        this.range = range;
        this.reversed = range.reversed();
        this.visible = reader.visible();
        this.nowMillis = reader.nowMillis();
        this.hashSeed = reader.hashSeed();
        this.deletions = view.hasRangeDeletions() ? all : null;
        this.sourceCount = sources.length;
        this.merge = MergingCursor.ofSkipping(sources, reversed);
        this.needsSequences = deletions != null || view.lastSequence() > visible;
        // Record new gaps at a sequence number that this view fully contains. A view that was just
        // replaced lacks the newest visible operations.
        long sequence = Math.min(visible, view.active().lastSequence());
        BucketKey start = range.start();
        Consumer<Gap> record =
                gap -> {
                    ReadPath.settle(view);
                    if (!all.hasHiddenCorruption()) {
                        reader.hints().add(gap);
                    }
                };
        this.gaps = new GapTracker(reader.gaps(), record, reversed, sequence, nowMillis, start);
        Consumer<Gap> widen =
                gap -> {
                    ReadPath.settle(view);
                    overlay.widen(gap);
                };
        this.hidden =
                overlay.hidden().isEmpty()
                        ? null
                        : new GapTracker(
                                overlay.hidden(),
                                widen,
                                reversed,
                                Long.MAX_VALUE,
                                nowMillis,
                                start);
    }

    /** Opens a source for each memtable and sorted run of the reader's view. */
    static LiveEntries open(Reader reader, KeyRange keys, Overlay overlay) {
        View view = reader.view();
        long visible = reader.visible();
        BucketKey from = keys.first();
        BucketKey to = keys.end();
        ScanDeletions deletions = new ScanDeletions(view, visible, keys.reversed());
        int memtables = view.memtables.length;
        @Nullable SkippingCursor[] sources = new SkippingCursor[memtables + view.runs.length];
        int count = keys.isEmpty() ? 0 : sources.length;
        for (int i = 0; i < count; i++) {
            int source = i;
            if (i < memtables) {
                sources[i] = view.memtables[i].scan(keys, visible, view.verifier(i));
            } else if (view.runs[i - memtables].sequenceMin() <= visible) {
                sources[i] =
                        new TableRunCursor(
                                view.runs[i - memtables],
                                from,
                                to,
                                keys.reversed(),
                                lost -> deletions.hideAll(lost, source, overlay.hidden()));
            }
        }
        return new LiveEntries(reader, keys, sources, deletions, overlay);
    }

    /** Returns the current entry. It is always the same object, which {@link #next} repositions. */
    Operation current() {
        return current;
    }

    /** Makes {@link #next} return false once the scan has stepped over this many dead keys. */
    void giveUpAfter(long deadKeys) {
        deadKeysLeft = deadKeys;
    }

    boolean hasGivenUp() {
        return deadKeysLeft < 0;
    }

    boolean next() {
        return stepToLiveKey() || findLiveKey();
    }

    /**
     * Moves the open sources to the start of {@code rest}, if that is a part of the range after the
     * current entry. If this returns false, the iterator must no longer be used.
     */
    boolean seekAhead(KeyRange rest) {
        if (!isAtEntry || !rest.endsLike(range) || rest.isEmpty()) {
            return false;
        }
        BucketKey bound = rest.start();
        if (!bound.isAheadOf(current, reversed)) {
            return false;
        }
        isAtEntry = false;
        isKeyPassed = true;
        hasEntry = hasEntry && merge.seek(bound);
        gaps.jumpedTo(bound);
        if (hidden != null) {
            hidden.jumpedTo(bound);
        }
        // A source cannot pass the barrier before a corrupt block, but a new one starts beyond it.
        return !hasEntry || !bound.isAheadOf(merge.operation(), reversed);
    }

    /**
     * Tries the fast path of a forward scan that is at a live key: advances by one operation, and
     * returns true if that is the live version of another key. Otherwise {@link #findLiveKey}
     * continues from that operation.
     */
    private boolean stepToLiveKey() {
        if (isKeyPassed || needsSequences || hidden != null || nextVersion() || !hasEntry) {
            return false;
        }
        Operation next = merge.operation();
        if (!next.isLiveAt(nowMillis)) {
            return false;
        }
        current.copyFrom(next);
        isKeyPassed = false;
        return true;
    }

    private boolean findLiveKey() {
        isAtEntry = false;
        if (isStarted) {
            passKey();
        } else {
            begin();
        }
        while (hasEntry) {
            long sequence = reversed ? resolveReversed() : resolveForward();
            if (!skipIfHidden() && !passIfDead(sequence)) {
                gaps.endBefore(current);
                if (hidden != null) {
                    hidden.endBefore(current);
                }
                isAtEntry = true;
                return true;
            }
            if (hasEntry && --deadKeysLeft < 0) {
                gaps.endBefore(merge.operation());
                return false;
            }
        }
        BucketKey end = reversed ? range.first() : range.end();
        gaps.endAt(end);
        if (hidden != null) {
            hidden.endAt(end);
        }
        return false;
    }

    private void begin() {
        isStarted = true;
        Gap gap = gaps.at(range.start());
        if (gap == null) {
            hasEntry = merge.next();
        } else {
            skip(gap);
        }
    }

    /**
     * Sets {@link #current} to the newest version of the next key that the reader can see. Versions
     * arrive newest first, so this skips those above the reader's sequence number.
     *
     * @return the sequence number to compare with range deletions, or {@link #INVISIBLE} if the
     *     reader sees no version
     */
    private long resolveForward() {
        isKeyPassed = false;
        for (int versions = 0; versions < VERSIONS_MAX; versions++) {
            current.copyFrom(merge.operation());
            long sequence = needsSequences ? merge.sequence() : visible;
            if (sequence <= visible) {
                return sequence;
            }
            if (!nextVersion()) {
                return INVISIBLE;
            }
        }
        return lookUp();
    }

    /**
     * Like {@link #resolveForward}, for a reverse scan. Versions arrive oldest first, so the last
     * visible one is chosen.
     */
    private long resolveReversed() {
        long newest = INVISIBLE;
        for (int versions = 0; versions < VERSIONS_MAX; versions++) {
            long sequence = needsSequences ? merge.sequence() : visible;
            if (sequence <= visible) {
                newest = sequence;
            }
            if (sequence <= visible || versions == 0) {
                current.copyFrom(merge.operation());
            }
            if (!nextVersion()) {
                return newest;
            }
        }
        return lookUp();
    }

    /** Advances the merging cursor, and returns whether it is still at the current key. */
    private boolean nextVersion() {
        hasEntry = merge.next();
        isKeyPassed = !hasEntry || !current.isOnKeyOf(merge.operation());
        if (!isKeyPassed) {
            countDeadStep();
        }
        return !isKeyPassed;
    }

    private void countDeadStep() {
        if (++unreportedSteps == deadBatch) {
            reader.hints().deadSteps().add(reader, current, deadBatch);
            unreportedSteps = 0;
            deadBatch = Math.min(DEAD_BATCH_MAX, 2 * deadBatch);
        }
    }

    private long lookUp() {
        BucketKey key = BucketKey.of(current);
        long hash = KeyHash.of(hashSeed, key.bucket(), key.key());
        Operation found = KeySearch.find(view, hash, key.bucket(), key.key(), visible);
        seekPastKey();
        if (found == null) {
            return INVISIBLE;
        }
        current.copyFrom(found);
        return visible;
    }

    /** Moves the merge past the remaining versions of the current key. */
    private void passKey() {
        for (int versions = 0; !isKeyPassed && nextVersion(); versions++) {
            if (versions == VERSIONS_MAX) {
                seekPastKey();
            }
        }
    }

    private void seekPastKey() {
        hasEntry = merge.skip(BucketKey.boundBefore(current, !reversed), Long.MAX_VALUE, 0);
        while (hasEntry && current.isOnKeyOf(merge.operation())) {
            // The seek has stopped at a barrier on this key: the artificial tombstone that a
            // cursor returns just before a corrupt block.
            hasEntry = merge.next();
        }
        isKeyPassed = true;
    }

    /**
     * If the transaction has deleted the current key, skips the whole deleted range and returns
     * true.
     */
    private boolean skipIfHidden() {
        Gap own = hidden == null ? null : hidden.at(current);
        if (hidden == null || own == null) {
            return false;
        }
        gaps.endBefore(current);
        hidden.passed(current, 1);
        hidden.skipped(own);
        passKey();
        hasEntry = merge.skip(own.end(reversed), Long.MAX_VALUE, 0);
        return true;
    }

    /**
     * If the current key is dead, moves past it and any following keys that are known to be dead,
     * and returns true.
     */
    private boolean passIfDead(long sequence) {
        if (deletions != null && sequence != INVISIBLE) {
            CoverQuery deletion = deletions.hiding(current, sequence);
            if (deletion != null) {
                gaps.passed(current, GapTracker.SKIP_STEPS);
                passKey();
                if (!skipGap()) {
                    hasEntry =
                            merge.skip(
                                    deletion.bound(),
                                    deletion.covering(),
                                    deletions.firstHiddenSource());
                }
                return true;
            }
        }
        if (sequence != INVISIBLE && current.isLiveAt(nowMillis)) {
            return false;
        }
        gaps.passed(current, 1);
        if (sequence != INVISIBLE) {
            countDeadStep();
        }
        if (sequence != INVISIBLE && OperationKind.isPut(current.kind())) {
            gaps.reliesOn(current.expiryMillis());
        }
        passKey();
        skipGap();
        return true;
    }

    /**
     * Tries to skip the known gap at the merging cursor's position. Returns whether a skip was
     * attempted.
     */
    private boolean skipGap() {
        Gap gap = hasEntry ? gaps.at(merge.operation()) : null;
        if (gap == null || !isSkippable(gap) || retrySteps-- > 0) {
            return false;
        }
        skip(gap);
        return true;
    }

    private void skip(Gap gap) {
        gaps.skipped(gap);
        // If the reader sees no write that is newer than the gap, skip every entry in the gap,
        // because any newer entry is invisible to this reader.
        int firstHidden = gap.sequence >= visible ? 0 : sourceCount;
        hasEntry = merge.skip(gap.end(reversed), gap.sequence, firstHidden);
        boolean isBlocked =
                hasEntry
                        && gap.end(reversed).isAheadOf(merge.operation(), reversed)
                        && isSkippable(gap);
        retrySteps = isBlocked ? RETRY_STEPS : 0;
    }

    private boolean isSkippable(Gap gap) {
        return gap.sequence >= visible || merge.sequence() <= gap.sequence;
    }
}
