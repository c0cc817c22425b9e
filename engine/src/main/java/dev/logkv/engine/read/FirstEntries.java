package dev.logkv.engine.read;

import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.entry.Keys;
import dev.logkv.engine.entry.Operation;
import dev.logkv.engine.entry.OperationKind;
import dev.logkv.engine.entry.SkippingCursor;
import dev.logkv.engine.memtable.Memtable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first live entries of a key range in scan order, at one sequence number. They are read in
 * place, so they are valid only in the view that they were read from. Immutable, as are the
 * operations.
 */
final class FirstEntries {

    /** Each change copies the array of entries, so it must stay short. */
    static final int ENTRIES_MAX = 64;

    /** Reading stops after this many dead keys, which the caller may not need to pass. */
    private static final int DEAD_KEYS_MAX = 256;

    private final KeyRange range;
    private final Operation[] entries;

    /** The last key up to which {@link #entries} has every live one; null for the whole range. */
    private final @Nullable Operation edge;

    private final long sequence;

    /** Omitted entries have expired by this time, and may be live for an earlier one. */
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
     * Reads up to this many entries. It stops at an entry on the heap, which would retain its
     * block. Returns null if it stops before the first entry.
     */
    static @Nullable FirstEntries read(LiveEntries.Reader reader, KeyRange range, int count) {
        LiveEntries scan = LiveEntries.open(reader, range, Overlay.NONE);
        scan.giveUpAfter(DEAD_KEYS_MAX);
        List<Operation> entries = new ArrayList<>(count);
        boolean hasMore = true;
        while (entries.size() < count
                && (hasMore = scan.next())
                && scan.current().bytes().isNative()) {
            Operation entry = new Operation();
            entry.copyFrom(scan.current());
            entries.add(entry);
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

    /** Returns whether it has all that a scan with this limit returns. */
    boolean satisfies(int limit) {
        return edge == null || entries.length >= limit;
    }

    /**
     * Returns the entries after the writes up to a later sequence number, which must all be in one
     * memtable. The first ones up to a limit are live at the given time. Returns null after a range
     * deletion in the bucket, or if the clock has gone back.
     */
    @Nullable FirstEntries advancedTo(Memtable active, long visible, long timeMillis, int limit) {
        if (timeMillis < nowMillis) {
            return null;
        }
        Operation[] live = entries;
        Operation last = edge;
        Operation written = new Operation();
        for (long next = sequence + 1; next <= visible; next++) {
            if (active.operation(next, written).bucket() != range.bucket()) {
                continue;
            }
            if (written.kind() == OperationKind.DELETE_RANGE) {
                return null;
            }
            if ((last == null || compare(written, last) <= 0) && range.contains(written)) {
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

    /** Returns a source with the first entries, of which none is dead. */
    SkippingCursor cursor(int limit) {
        return new Source(Math.min(limit, entries.length));
    }

    /** Returns the entries after a write. */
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
        changed[at] = new Operation();
        changed[at].copyFrom(written);
        return changed;
    }

    private static Operation[] without(Operation[] live, int index) {
        Operation[] changed = new Operation[live.length - 1];
        System.arraycopy(live, 0, changed, 0, index);
        System.arraycopy(live, index + 1, changed, index, changed.length - index);
        return changed;
    }

    /** Compares two keys of the bucket in scan order. */
    private int compare(Operation left, Operation right) {
        int order =
                Keys.compare(
                        left.bytes(),
                        left.keyOffset(),
                        left.keyBytes(),
                        right.bytes(),
                        right.keyOffset(),
                        right.keyBytes());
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

        /** Returns that of the last update, because no range deletion up to it covers the entry. */
        @Override
        public long sequence() {
            return sequence;
        }
    }
}
