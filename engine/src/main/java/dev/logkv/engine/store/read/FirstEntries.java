package dev.logkv.engine.store.read;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.OperationKind;
import dev.logkv.engine.base.entry.SkippingCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first live entries of a key range in scan order, at one sequence number. They are verified
 * copies, but may point to values, so they are valid only in the view that they were read from.
 * Immutable, as are the operations.
 */
final class FirstEntries {

    /** The maximum number of entries. It is small, because each change copies the array. */
    static final int ENTRIES_MAX = 64;

    /**
     * The number of dead (deleted or expired) keys after which {@link #read} stops. It may be
     * reading ahead, so the caller's scan might never have to step over them.
     */
    private static final int DEAD_KEYS_MAX = 256;

    /** The cached entries end before a longer one. */
    private static final int ENTRY_BYTES_MAX = 1280;

    private final KeyRange range;
    private final Operation[] entries;

    /**
     * The key up to which {@link #entries} contains every live entry, inclusive, or null if it
     * contains all live entries of the range.
     */
    private final @Nullable Operation edge;

    private final long sequence;

    /**
     * The time at which expiry was evaluated. A reader with an earlier time cannot use this object,
     * because omitted entries may still be live for it.
     */
    private final long nowMillis;

    private FirstEntries(
            KeyRange range,
            Operation[] entries,
            @Nullable Operation edge,
            long sequence,
            long nowMillis) {
        this.range = range;
        this.entries = entries;
        this.edge = edge;
        this.sequence = sequence;
        this.nowMillis = nowMillis;
    }

    /**
     * Reads the first {@code count} live entries of a range. Stops early after too many dead keys,
     * or at a long entry. Returns null if it stops early without any entry.
     */
    static @Nullable FirstEntries read(LiveEntries.Reader reader, KeyRange range, int count) {
        LiveEntries scan = LiveEntries.open(reader, range, Overlay.NONE);
        scan.giveUpAfter(DEAD_KEYS_MAX);
        List<Operation> entries = new ArrayList<>(count);
        boolean hasMore = true;
        while (entries.size() < count && (hasMore = scan.next()) && isShort(scan.current())) {
            entries.add(scan.current().copy());
        }
        boolean isComplete = !hasMore && !scan.hasGivenUp();
        if (entries.isEmpty() && !isComplete) {
            return null;
        }
        return new FirstEntries(
                range,
                entries.toArray(new Operation[0]),
                isComplete ? null : entries.getLast(),
                reader.visible(),
                reader.nowMillis());
    }

    /** Returns whether this object has all the entries that a scan with the given limit returns. */
    boolean satisfies(int limit) {
        return edge == null || entries.length >= limit;
    }

    /**
     * Returns these entries updated with the writes up to the sequence number {@code visible},
     * which must all be in the {@code active} memtable. Expired entries are removed until the first
     * {@code limit} are live at {@code timeMillis}. Returns null if the writes include a range
     * deletion in the bucket, or if the clock has gone back.
     */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    @Nullable FirstEntries advancedTo(View view, long visible, long timeMillis, int limit) {
        if (timeMillis < nowMillis) {
            return null;
        }
        Operation[] live = entries;
        Operation last = edge;
        Operation written = new Operation();
        for (long next = sequence + 1; next <= visible; next++) {
            view.active().verify(next, view.verifier(0));
            if (view.active().operation(next, written).bucket() != range.bucket()) {
                continue;
            }
            if (written.kind() == OperationKind.DELETE_RANGE) {
                return null;
            }
            if ((last == null || compare(written, last) <= 0) && range.contains(written)) {
                if (!isShort(written)) {
                    return null;
                }
                live = with(live, written, timeMillis);
                if (live.length > ENTRIES_MAX) {
                    live = Arrays.copyOf(live, ENTRIES_MAX);
                    last = live[ENTRIES_MAX - 1];
                }
            }
        }
        for (int i = 0; i < Math.min(limit, live.length); ) {
            if (live[i].isLiveAt(timeMillis)) {
                i++;
            } else {
                live = without(live, i);
            }
        }
        return live == entries && visible == sequence
                ? this
                : new FirstEntries(range, live, last, visible, timeMillis);
    }

    /** Returns a cursor over at most {@code limit} entries, all of which are live. */
    SkippingCursor cursor(int limit) {
        return new Source(Math.min(limit, entries.length));
    }

    /**
     * Returns the given entries with one put or delete applied. The given array is not modified.
     */
    private Operation[] with(Operation[] live, Operation written, long timeMillis) {
        int index = Arrays.binarySearch(live, written, this::compare);
        if (!written.isLiveAt(timeMillis)) {
            return index < 0 ? live : without(live, index);
        }
        int at = index < 0 ? ~index : index;
        int after = index < 0 ? at : at + 1;
        Operation[] changed = new Operation[at + 1 + live.length - after];
        System.arraycopy(live, 0, changed, 0, at);
        System.arraycopy(live, after, changed, at + 1, live.length - after);
        changed[at] = written.copy();
        return changed;
    }

    private static boolean isShort(Operation entry) {
        return entry.keyBytes() + entry.storedBytes() <= ENTRY_BYTES_MAX;
    }

    private static Operation[] without(Operation[] live, int index) {
        Operation[] changed = new Operation[live.length - 1];
        System.arraycopy(live, 0, changed, 0, index);
        System.arraycopy(live, index + 1, changed, index, changed.length - index);
        return changed;
    }

    /** Compares two keys of the bucket in scan order. */
    private int compare(Operation left, Operation right) {
        int order = left.compareKeyTo(right);
        return range.reversed() ? -order : order;
    }

    private final class Source implements SkippingCursor {
        private final int count;
        private int index = -1;

        Source(int count) {
            this.count = count;
        }

        @Override
        public boolean next() {
            return ++index < count;
        }

        @Override
        public boolean skip(BucketKey bound, long upTo) {
            throw new IllegalStateException("a cached range has no dead entries to skip");
        }

        @Override
        public Operation operation() {
            return entries[index];
        }

        /**
         * Returns the sequence number up to which the entries were updated, instead of the entry's
         * own. That is safe, because no range deletion up to that number covers the entry.
         */
        @Override
        public long sequence() {
            return sequence;
        }
    }
}
