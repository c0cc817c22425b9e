package dev.logkv.engine.base.entry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The range deletions of a memtable, in sequence order. Supports one writer and any number of
 * concurrent readers.
 *
 * <p>Appending does not sort. A reader checks the newest few deletions one by one, and stops at the
 * first that is older than the operation being read. Only if it needs more does it sort them into
 * groups, each at least twice as large as the next newer one. A deletion is thus sorted O(log n)
 * times, and a search visits O(log n) groups.
 */
public final class RangeDeletionLog {

    /** At most this many deletions are checked one by one. */
    private static final int UNSORTED_MAX = 16;

    /** After this many searches through all unsorted deletions, they are sorted anyway. */
    private static final int SEARCHES_MAX = 32;

    /** Approximate heap bytes of a sorted deletion, without its keys. */
    private static final long OBJECT_BYTES = 200;

    /** The deletions from {@code start} to {@code end}, exclusive, and a link to older groups. */
    private record Group(RangeDeletions sorted, int start, int end, @Nullable Group older) {}

    /**
     * A deletion, with a link that skips the directly preceding deletions whose ranges it contains.
     * This helps with a sliding window, which deletes ever larger ranges, of which only the last
     * must be checked.
     *
     * @param before the number of earlier deletions that are not skipped; a search continues at
     *     index {@code before - 1}
     */
    private record Logged(RangeDeletion deletion, int before) {}

    private final Object sorting = new Object();

    /**
     * The deletions, oldest first. The writer replaces the array before it increments {@link
     * #count}, so readers must read the count first.
     */
    private volatile Logged[] deletions = {};

    private volatile int count;
    private volatile long bytes;
    private volatile @Nullable Group newestGroup;

    /**
     * The number of searches through all unsorted deletions since the last sort. A lost update is
     * harmless.
     */
    private int searches;

    /** Appends a deletion that is newer than all others. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    public void add(RangeDeletion deletion) {
        if (count == deletions.length) {
            deletions = Arrays.copyOf(deletions, Math.max(UNSORTED_MAX, 2 * count));
        }
        int before = count;
        while (before > 0 && deletion.contains(deletions[before - 1].deletion())) {
            before = deletions[before - 1].before();
        }
        deletions[count] = new Logged(deletion, before);
        bytes += OBJECT_BYTES + deletion.from().key().length + deletion.to().key().length;
        count++;
    }

    /**
     * Returns the sequence number of the newest deletion that covers a key, or {@link
     * RangeDeletions#NOT_COVERED}.
     *
     * @param newerThan deletions up to this sequence number may be ignored
     * @param sequenceMax the newest sequence number visible to the reader
     */
    public long covering(int bucket, byte[] key, long newerThan, long sequenceMax) {
        CoverQuery query = CoverQuery.ofPoint(new BucketKey(bucket, key), newerThan, sequenceMax);
        search(query);
        return query.covering();
    }

    /** Answers a query, newest deletion first. */
    public void search(CoverQuery query) {
        int end = countUpTo(query.sequenceMax());
        Logged[] all = deletions;
        Group group = newestGroup;
        int sortedEnd = group == null ? 0 : group.end();
        int next = end;
        int checked = 0;
        for (; next > sortedEnd && checked < UNSORTED_MAX; checked++) {
            RangeDeletion deletion = all[next - 1].deletion();
            if (!query.needs(deletion.sequence()) || deletion.answers(query)) {
                return;
            }
            next = all[next - 1].before();
        }
        if (next > sortedEnd || (checked > 1 && ++searches > SEARCHES_MAX)) {
            group = sortUpTo(end);
        }
        for (; group != null && !query.isCovered(); group = group.older()) {
            if (group.start() < next && query.needs(group.sorted().sequenceMax())) {
                group.sorted().search(query);
            }
        }
    }

    /**
     * Returns the deletions with sequence numbers in {@code (newerThan, sequenceMax]}, oldest
     * first.
     */
    public List<RangeDeletion> between(long newerThan, long sequenceMax) {
        int end = countUpTo(sequenceMax);
        return range(countUpTo(newerThan), end);
    }

    /** Returns the deleted parts of a key range; they may overlap. */
    public List<RangeDeletion> within(BucketKey from, BucketKey to) {
        List<RangeDeletion> parts = new ArrayList<>();
        for (Group group = sortUpTo(count); group != null; group = group.older()) {
            parts.addAll(group.sorted().newestWithin(from, to));
        }
        return parts;
    }

    /** Returns the approximate heap usage, in bytes. */
    public long bytes() {
        return bytes;
    }

    private List<RangeDeletion> range(int start, int end) {
        Logged[] all = deletions;
        List<RangeDeletion> range = new ArrayList<>();
        for (int i = start; i < end; i++) {
            range.add(all[i].deletion());
        }
        return range;
    }

    private int countUpTo(long sequenceMax) {
        int high = count;
        Logged[] all = deletions;
        int low = high > 0 && all[high - 1].deletion().sequence() <= sequenceMax ? high : 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (all[middle].deletion().sequence() <= sequenceMax) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private @Nullable Group sortUpTo(int end) {
        synchronized (sorting) {
            searches = 0;
            Group older = newestGroup;
            int start = older == null ? 0 : older.end();
            if (start >= end) {
                return older;
            }
            List<RangeDeletion> members = range(start, end);
            while (older != null && older.end() - older.start() < 2 * members.size()) {
                members.addAll(older.sorted().all());
                start = older.start();
                older = older.older();
            }
            newestGroup = new Group(RangeDeletions.of(members), start, end, older);
            return newestGroup;
        }
    }
}
