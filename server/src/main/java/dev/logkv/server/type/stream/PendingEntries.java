package dev.logkv.server.type.stream;

import dev.logkv.Range;
import dev.logkv.server.keyspace.Elements;
import dev.logkv.server.keyspace.Varints;
import dev.logkv.server.storage.Bytes;
import dev.logkv.server.storage.Overlay;
import dev.logkv.server.storage.Scan;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a {@link StreamGroup} has delivered and that have not been acknowledged, by id
 * and by consumer. Not thread-safe.
 *
 * <p>The entries of one consumer are scattered among the others, and may be too many to delete in
 * one commit. Those of a deleted consumer are therefore <i>abandoned</i>: they count as absent, and
 * each write to the group purges some.
 */
final class PendingEntries {

    /**
     * A pending entry.
     *
     * @param deliveredMillis the time of the last delivery, since the epoch
     */
    record Pending(StreamId id, long consumer, long deliveredMillis, long deliveries) {

        /**
         * Increments a delivery count, capped at {@link Long#MAX_VALUE} because {@code RETRYCOUNT}
         * may set any count.
         */
        static long oneMore(long deliveries) {
            return Math.max(deliveries, deliveries + 1);
        }

        /** Returns the time since the last delivery, or 0 if the clock has gone back. */
        long idleMillis(long now) {
            return Math.max(0, now - deliveredMillis);
        }
    }

    /** A write to the group purges at most this many abandoned entries. */
    private static final int PURGED_MAX = 500;

    /**
     * Purging is skipped while the uncommitted writes exceed this size, so that it cannot push a
     * transaction over its write limit.
     */
    private static final long PURGING_ROUND_BYTES_MAX = 128 << 10;

    /** The cost of one seek in a consumer's index, measured in scanned entries. */
    private static final int STEPS_PER_SEARCH = 8;

    private final Elements elements;
    private final long group;
    private final StreamConsumers consumers;
    private final byte[] prefix;
    private long count;

    /** The number of deleted consumers whose entries have not all been purged. */
    private long deletedConsumers;

    PendingEntries(Elements elements, long group, StreamConsumers consumers, ByteBuffer fields) {
        this.elements = elements;
        this.group = group;
        this.consumers = consumers;
        prefix = StreamKeys.in(group, StreamKeys.PENDING);
        count = Varints.get(fields);
        deletedConsumers = Varints.get(fields);
    }

    long count() {
        return count;
    }

    @Nullable Pending get(StreamId id) {
        Pending stored = count == 0 ? null : stored(id);
        return stored == null || isAbandoned(stored) ? null : stored;
    }

    /**
     * Visits the entries in inclusive bounds, for as long as the visitor returns true. The visitor
     * may change or remove the entry that it gets.
     */
    void forEach(StreamId min, StreamId max, boolean reversed, Predicate<Pending> visitor) {
        StreamId start = reversed ? max : min;
        while (start != null && count > 0 && !min.isAfter(max)) {
            start = visitFrom(start, reversed ? min : max, reversed, visitor);
        }
    }

    /** Visits the entries of one consumer in ascending order, like {@link #forEach}. */
    void forEachOf(long consumer, StreamId min, StreamId max, Predicate<Pending> visitor) {
        if (min.isAfter(max) || consumers.state(consumer).pendingCount() == 0) {
            return;
        }
        try (Scan scan = scan(ownedPrefix(consumer), min, max, false)) {
            for (boolean proceeds = true; proceeds && scan.next(); ) {
                Pending entry = stored(StreamId.ofKey(scan.key()));
                proceeds = visitor.test(Objects.requireNonNull(entry, "a pending entry is lost"));
            }
        }
    }

    /**
     * Adds or replaces an entry.
     *
     * @param old what {@link #get} returns for its id
     */
    void put(@Nullable Pending old, Pending entry) {
        if (old == null || old.consumer() != entry.consumer()) {
            if (old != null) {
                disown(old);
            }
            elements.put(entry.id().key(ownedPrefix(entry.consumer())), Bytes.EMPTY);
            consumers.addPending(entry.consumer(), 1);
            count++;
        }
        elements.put(
                entry.id().key(prefix),
                Varints.encode(entry.consumer(), entry.deliveredMillis(), entry.deliveries()));
    }

    void remove(Pending entry) {
        elements.delete(entry.id().key(prefix));
        disown(entry);
    }

    void encode(ByteBuffer fields) {
        Varints.put(fields, count);
        Varints.put(fields, deletedConsumers);
    }

    /** Removes the entries of a consumer that is about to be deleted, and returns their number. */
    long abandon(long consumer) {
        long owned = consumers.state(consumer).pendingCount();
        count -= owned;
        if (owned > 0 && count == 0) {
            elements.deleteRange(Range.of(prefix, Range.prefix(StreamKeys.in(group)).to()));
            deletedConsumers = 0;
        } else if (owned > 0) {
            elements.put(StreamKeys.in(group, StreamKeys.DELETED_CONSUMER, consumer), Bytes.EMPTY);
            deletedConsumers++;
        }
        return owned;
    }

    /** Deletes some abandoned entries, if there are any. */
    void purge(Overlay overlay) {
        if (deletedConsumers == 0 || overlay.bytes() > PURGING_ROUND_BYTES_MAX) {
            return;
        }
        byte[] deletedPrefix = StreamKeys.in(group, StreamKeys.DELETED_CONSUMER);
        try (Scan deleted = elements.scan(Range.prefix(deletedPrefix))) {
            if (deleted.next()
                    && purge(
                            ByteBuffer.wrap(deleted.key()).getLong(deletedPrefix.length),
                            overlay)) {
                elements.delete(deleted.key());
                deletedConsumers--;
            }
        }
    }

    /**
     * Visits entries, but stops at a run of abandoned entries that is cheaper to seek past than to
     * scan. Returns the first live id after that run, or null if the visit is complete.
     */
    private @Nullable StreamId visitFrom(
            StreamId start, StreamId end, boolean reversed, Predicate<Pending> visitor) {
        long run = 0;
        try (Scan scan = scan(prefix, start, end, reversed)) {
            while (scan.next()) {
                Pending entry = decode(StreamId.ofKey(scan.key()), scan.value());
                run = isAbandoned(entry) ? run + 1 : 0;
                if (run > STEPS_PER_SEARCH * consumers.count()) {
                    return firstOwned(entry.id(), end, reversed);
                }
                if (run == 0 && !visitor.test(entry)) {
                    break;
                }
            }
        }
        return null;
    }

    /** Returns the first id from a start to an end that an existing consumer owns, or null. */
    private @Nullable StreamId firstOwned(StreamId start, StreamId end, boolean reversed) {
        var firsts = new TreeSet<StreamId>();
        consumers.forEach(consumer -> {
            if (consumer.pendingCount() > 0) {
                try (Scan owned = scan(ownedPrefix(consumer.number()), start, end, reversed)) {
                    if (owned.next()) {
                        firsts.add(StreamId.ofKey(owned.key()));
                    }
                }
            }
        });
        return reversed ? firsts.pollLast() : firsts.pollFirst();
    }

    /**
     * Opens a scan of the ids from {@code start} to {@code end}, inclusive. In a reversed scan,
     * {@code start} is the higher id.
     */
    private Scan scan(byte[] keyPrefix, StreamId start, StreamId end, boolean reversed) {
        return elements.scan(
                reversed
                        ? StreamId.range(keyPrefix, end, start).reversed()
                        : StreamId.range(keyPrefix, start, end));
    }

    /** Deletes some entries of a deleted consumer, and returns true if none are left. */
    private boolean purge(long consumer, Overlay overlay) {
        try (Scan owned = elements.scan(Range.prefix(ownedPrefix(consumer)))) {
            for (int purged = 0; owned.next(); purged++) {
                if (purged == PURGED_MAX || overlay.isHalfFull()) {
                    return false;
                }
                // Check the owner: the entry may since have been delivered to another consumer.
                Pending entry = stored(StreamId.ofKey(owned.key()));
                if (entry != null && entry.consumer() == consumer) {
                    elements.delete(entry.id().key(prefix));
                }
                elements.delete(owned.key());
            }
        }
        return true;
    }

    private void disown(Pending entry) {
        elements.delete(entry.id().key(ownedPrefix(entry.consumer())));
        consumers.addPending(entry.consumer(), -1);
        count--;
    }

    private boolean isAbandoned(Pending entry) {
        return deletedConsumers > 0 && !consumers.exists(entry.consumer());
    }

    private @Nullable Pending stored(StreamId id) {
        byte[] encoded = elements.get(id.key(prefix));
        return encoded == null ? null : decode(id, encoded);
    }

    private byte[] ownedPrefix(long consumer) {
        return StreamKeys.in(group, StreamKeys.OWNED, consumer);
    }

    static Pending decode(StreamId id, byte[] encoded) {
        ByteBuffer fields = ByteBuffer.wrap(encoded);
        return new Pending(id, Varints.get(fields), Varints.get(fields), Varints.get(fields));
    }
}
