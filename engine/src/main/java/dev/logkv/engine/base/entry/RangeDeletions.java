package dev.logkv.engine.base.entry;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, thread-safe set of range deletions. It finds the newest deletion that covers a key,
 * and the end of the range that it covers.
 *
 * <p>Nearly every lookup takes one binary search in the non-overlapping {@link Fragments}. A second
 * search, in {@link RangeDeletionIndex}, is needed only if the newest covering deletion is too new
 * for the reader: an old snapshot, or a read that a writer has overtaken. The first such reader
 * builds that index; lookups do not otherwise allocate.
 */
public final class RangeDeletions {

    /**
     * The result of {@link #covering} if no deletion covers the key; less than every sequence
     * number.
     */
    public static final long NOT_COVERED = 0;

    public static final RangeDeletions NONE = new RangeDeletions(List.of());

    private final List<RangeDeletion> ordered;
    private final Fragments fragments;
    private final long sequenceMax;

    /**
     * The index for readers that cannot see the newest deletions. It is built lazily; racing
     * threads build equal instances.
     */
    private volatile @Nullable RangeDeletionIndex covers;

    private RangeDeletions(List<RangeDeletion> ordered) {
        this.ordered = ordered;
        this.fragments = Fragments.of(ordered);
        long greatest = NOT_COVERED;
        for (RangeDeletion deletion : ordered) {
            greatest = Math.max(greatest, deletion.sequence());
        }
        this.sequenceMax = greatest;
    }

    /** Returns a set of range deletions, given in any order. */
    public static RangeDeletions of(List<RangeDeletion> deletions) {
        return deletions.isEmpty()
                ? NONE
                : new RangeDeletions(
                        deletions.stream()
                                .sorted(Comparator.comparing(RangeDeletion::from))
                                .toList());
    }

    public boolean isEmpty() {
        return ordered.isEmpty();
    }

    /** Returns the original, unfragmented deletions, ordered by {@code from}. */
    public List<RangeDeletion> all() {
        return ordered;
    }

    /** Returns the greatest sequence number, or {@link #NOT_COVERED} if there are none. */
    public long sequenceMax() {
        return sequenceMax;
    }

    /**
     * Returns the deletions visible at a sequence number, clipped to {@code [from, to)}. Takes
     * linear time; reads use {@link #newestWithin} and {@link #search}.
     */
    public List<RangeDeletion> visible(BucketKey from, BucketKey to, long sequenceMax) {
        List<RangeDeletion> visible = new ArrayList<>();
        for (RangeDeletion deletion : ordered) {
            if (deletion.from().compareTo(to) >= 0) {
                break;
            }
            if (deletion.sequence() <= sequenceMax) {
                RangeDeletion clipped = deletion.clippedTo(from, to);
                if (!clipped.isEmpty()) {
                    visible.add(clipped);
                }
            }
        }
        return visible;
    }

    /**
     * Returns the sequence number of the newest visible deletion that covers a key, or {@link
     * #NOT_COVERED}. Operations on the key with lower sequence numbers are hidden.
     */
    public long covering(int bucket, byte[] key, long sequenceMax) {
        int index = fragments.lastFrom(bucket, key);
        if (index < 0 || fragments.end(index).compareTo(bucket, key) <= 0) {
            return NOT_COVERED;
        }
        long newest = fragments.sequence(index);
        if (newest <= sequenceMax) {
            return newest;
        }
        return covers().newest(bucket, key, sequenceMax);
    }

    /** Like {@link #covering(int, byte[], long)}, for a key in native memory. */
    public long covering(
            int bucket, MemorySegment bytes, long offset, int length, long sequenceMax) {
        int index = fragments.lastFrom(bucket, bytes, offset, length);
        if (index < 0 || fragments.end(index).compareTo(bucket, bytes, offset, length) <= 0) {
            return NOT_COVERED;
        }
        long newest = fragments.sequence(index);
        if (newest <= sequenceMax) {
            return newest;
        }
        return covers().newest(bucket, bytes, offset, length, sequenceMax);
    }

    /** Returns the deleted parts of a key range, each with the newest deletion that covers it. */
    public List<RangeDeletion> newestWithin(BucketKey from, BucketKey to) {
        List<RangeDeletion> parts = new ArrayList<>();
        for (int i = Math.max(0, fragments.lastFrom(from.bucket(), from.key()));
                i < fragments.count() && fragments.start(i).compareTo(to) < 0;
                i++) {
            RangeDeletion part = fragments.get(i).clippedTo(from, to);
            if (!part.isEmpty()) {
                parts.add(part);
            }
        }
        return parts;
    }

    /** Answers a query with the newest deletion visible to its reader. */
    public void search(CoverQuery query) {
        BucketKey key = query.key();
        int index = fragments.lastFrom(key.bucket(), key.key());
        if (index + 1 < fragments.count()) {
            query.mayChangeAt(fragments.start(index + 1));
        }
        if (index >= 0
                && fragments.get(index).answers(query)
                && query.covering() > query.sequenceMax()) {
            covers().search(query);
        }
    }

    private RangeDeletionIndex covers() {
        RangeDeletionIndex known = covers;
        if (known == null) {
            known = new RangeDeletionIndex(ordered);
            covers = known;
        }
        return known;
    }

    /** Returns the deletions as non-overlapping fragments. */
    Fragments fragments() {
        return fragments;
    }
}
