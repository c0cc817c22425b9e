package dev.logkv.server.keyspace;

import dev.logkv.Range;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines (expiry times) of a hash's fields. They are stored among the hash's {@link
 * Elements} in two indexes, by name and by deadline, and summarized in the key's entry. The summary
 * tells without a further read whether any or all fields have expired. Fields are given by their
 * {@linkplain Names#stored stored names}. The caller saves the key after a change. Not thread-safe.
 */
public final class FieldDeadlines {
    // The first byte of an element's key. On disk: never renumber.
    private static final byte BY_NAME = 4;
    private static final byte BY_DEADLINE = 5;

    /**
     * The number of fields with a deadline, at least 1, and the bounds of those deadlines.
     *
     * @param hasEarliest whether {@code earliest} is exact, not merely a bound. Stored summaries
     *     are always exact
     * @param hasLatest likewise
     */
    record Summary(long count, long earliest, long latest, boolean hasEarliest, boolean hasLatest) {
        static final int BYTES = 3 * Long.BYTES;

        static Summary read(ByteBuffer source) {
            return new Summary(source.getLong(), source.getLong(), source.getLong(), true, true);
        }

        void write(ByteBuffer target) {
            target.putLong(count).putLong(earliest).putLong(latest);
        }

        Summary with(long deadline) {
            return new Summary(
                    count + 1,
                    Math.min(earliest, deadline),
                    Math.max(latest, deadline),
                    hasEarliest || deadline <= earliest,
                    hasLatest || deadline >= latest);
        }

        boolean isTight() {
            return hasEarliest && hasLatest;
        }

        @Nullable Summary without(long deadline) {

            return count == 1
                    ? null
                    : new Summary(
                            count - 1,
                            earliest,
                            latest,
                            hasEarliest && earliest < deadline,
                            hasLatest && deadline < latest);
        }
    }

    private final Item item;

    public FieldDeadlines(Item item) {
        this.item = item;
    }

    /** Returns a field's deadline, which may have passed, or {@link Item#NO_DEADLINE}. */
    public long get(byte[] name) {
        byte[] stored = item.hasFieldDeadlines() ? item.elements().get(nameKey(name)) : null;
        return stored == null ? Item.NO_DEADLINE : ByteBuffer.wrap(stored).getLong();
    }

    /**
     * Sets or removes the deadline of a field. Setting a deadline requires a hash that is not
     * {@linkplain Item#isInline inline}.
     */
    public void set(byte[] name, long deadline) {
        long old = get(name);
        if (old != deadline && old != Item.NO_DEADLINE) {
            remove(name, old);
        }
        if (old != deadline && deadline != Item.NO_DEADLINE) {
            add(name, deadline);
        }
    }

    /** Counts the expired fields that have not been deleted, in time linear in their number. */
    public long countExpired() {
        long count = 0;
        try (Scan scan = scanExpired()) {
            while (scan.next()) {
                count++;
            }
        }
        return count;
    }

    /**
     * Removes the deadlines that have passed, oldest first.
     *
     * @param deleter deletes the field with a name, and returns whether to continue
     */
    public void removeExpired(Predicate<byte[]> deleter) {
        try (Scan scan = scanExpired()) {
            boolean proceeds = true;
            while (proceeds && scan.next()) {
                byte[] key = scan.key();
                byte[] name = Arrays.copyOfRange(key, 1 + Long.BYTES, key.length);
                remove(name, deadlineOf(key));
                proceeds = deleter.test(name);
            }
        }
        // Recompute the summary even if nothing was removed: a store repair may have lost the index
        // entry of the earliest deadline.
        tighten(true);
    }

    /** Returns the first deadline that has not passed, or {@link Item#NO_DEADLINE}. */
    public long next() {
        return item.mayHaveExpiredFields()
                ? firstIn(between(item.keyspace().now(), Long.MAX_VALUE))
                : item.earliestFieldDeadline();
    }

    /**
     * Recomputes the summary's inexact bounds, or both. It scans only within the old bounds, which
     * skips the tombstones of deadlines removed earlier.
     */
    void tighten(boolean both) {
        Summary old = item.fields();
        if (old != null) {
            Range range = between(old.earliest(), old.latest() + 1);
            long earliest = old.hasEarliest() && !both ? old.earliest() : firstIn(range);
            long latest = old.hasLatest() && !both ? old.latest() : firstIn(range.reversed());
            item.setFields(
                    earliest == Item.NO_DEADLINE
                            ? null
                            : new Summary(old.count(), earliest, latest, true, true));
        }
    }

    private void add(byte[] name, long deadline) {
        Summary old = item.fields();
        if (old == null) {
            item.keyspace().raiseLayout();
        }
        item.elements().put(nameKey(name), Bytes.ofLong(deadline));
        item.elements().put(deadlineKey(deadline, name), Bytes.EMPTY);
        item.setFields(
                old == null ? new Summary(1, deadline, deadline, true, true) : old.with(deadline));
    }

    private void remove(byte[] name, long deadline) {
        Summary old = item.fields();
        item.elements().delete(nameKey(name));
        item.elements().delete(deadlineKey(deadline, name));
        item.setFields(old == null ? null : old.without(deadline));
    }

    private Scan scanExpired() {
        assert item.mayHaveExpiredFields();
        return item.elements().scan(between(item.earliestFieldDeadline(), item.keyspace().now()));
    }

    private long firstIn(Range range) {
        try (Scan scan = item.elements().scan(range)) {
            return scan.next() ? deadlineOf(scan.key()) : Item.NO_DEADLINE;
        }
    }

    private static Range between(long from, long to) {
        return Range.of(deadlineKey(from, Bytes.EMPTY), deadlineKey(to, Bytes.EMPTY));
    }

    private static byte[] nameKey(byte[] name) {
        return Bytes.concat(new byte[] {BY_NAME}, name);
    }

    private static byte[] deadlineKey(long deadline, byte[] name) {
        return ByteBuffer.allocate(1 + Long.BYTES + name.length)
                .put(BY_DEADLINE)
                .putLong(deadline)
                .put(name)
                .array();
    }

    private static long deadlineOf(byte[] deadlineKey) {
        return ByteBuffer.wrap(deadlineKey).getLong(1);
    }

    /**
     * Visits the deadlines that a repair has left, by stored name. Each is stored twice, and the
     * one that a lookup uses comes last.
     */
    public static void salvage(Remains remains, ObjLongConsumer<byte[]> visitor) {
        remains.forEach(
                new byte[] {BY_DEADLINE},
                (key, _) ->
                        visitor.accept(
                                Arrays.copyOfRange(key, 1 + Long.BYTES, key.length),
                                deadlineOf(key)));
        remains.forEach(
                new byte[] {BY_NAME},
                (key, value) ->
                        visitor.accept(
                                Arrays.copyOfRange(key, 1, key.length),
                                ByteBuffer.wrap(value).getLong()));
    }
}
