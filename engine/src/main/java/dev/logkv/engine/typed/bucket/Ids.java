package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.KeyCodec;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.engine.typed.bucket.Host.WriteKind;
import dev.logkv.engine.typed.codec.Schema;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Generates the ids of a bucket. Each id is greater than all earlier ids and, if the bucket's keys
 * are integers, than every key that the bucket has had. Thread-safe.
 *
 * <p>The bucket's <em>id row</em> is a persistent high-water mark, and a <em>reservation</em>
 * raises it. After a restart, ids continue above both the row and the greatest stored key. The
 * invariant is therefore that <em>the row is at least as high as each id before the id is returned,
 * and as each key before the key can disappear</em> by a deletion or an expiry. Other keys cost no
 * write. The row precedes the writes that it covers in the log, so no crash loses only the row.
 */
final class Ids implements KeyObserver {

    private static final int AHEAD_MAX = 1023;

    /**
     * The divisor that sets the minimum size of a reservation: the id row is raised to at least
     * {@code id + id / AHEAD_PART}. If keys are epoch timestamps, in any unit, the row is thus
     * written about once per half hour.
     */
    private static final int AHEAD_PART = 1_000_000;

    private final Host host;
    private final Bucket records;

    private final byte[] rowKey;

    /** The key length in bytes if the bucket's keys are ints or longs, otherwise 0. */
    private final int keyBytes;

    private final boolean isDescending;

    /**
     * The greatest id or key seen so far. It includes the id row and the stored keys once {@link
     * #isLoaded} is true.
     */
    private final AtomicLong greatest = new AtomicLong();

    /**
     * An upper bound of the keys that may disappear by a deletion or an expiry. Puts check this
     * bound too, because a deletion that is waiting in a batch may commit after a later put.
     */
    private final AtomicLong removable = new AtomicLong();

    // Whether load() has run, and the value of the id row. Both are written under this object's
    // lock.
    private volatile boolean isLoaded;
    private volatile long reserved;

    /**
     * How many extra ids the next reservation covers. It starts at 0 and grows, so that a
     * short-lived process wastes few ids.
     */
    private int ahead;

    Ids(Host host, Bucket records, Schema keys) {
        this.host = host;
        this.records = host.unguarded(records);

        this.rowKey = Rows.idKey(records.name());
        Schema inner = keys;
        boolean isReversed = false;
        while (inner.parts().size() == 1 && Set.of("key", "reversed").contains(inner.kind())) {
            isReversed ^= inner.kind().equals("reversed");
            inner = inner.parts().getFirst();
        }
        this.isDescending = isReversed;
        this.keyBytes =
                Map.of("long", Long.BYTES, "int", Integer.BYTES).getOrDefault(inner.kind(), 0);
    }

    boolean hasIntegerKeys() {
        return keyBytes > 0;
    }

    /**
     * Generates the next id.
     *
     * @param durability how to write the id row, or null in a transaction, whose commit makes the
     *     id durable. Transactions reserve several ids at once, because each write of the row would
     *     make the transaction wait for other threads' fsyncs
     */
    synchronized long next(@Nullable Durability durability) {
        load();
        long id = greatest.updateAndGet(this::successor);
        if (durability != null) {
            save(Math.max(reserved, id), WriteKind.PUT, durability);
        } else if (id > reserved) {
            reserveFrom(id, WriteKind.PUT);
        }
        return id;
    }

    private long successor(long id) {
        if (id == Long.MAX_VALUE) {
            throw new ArithmeticException(
                    "bucket '%s' has no ids left, because it has had the key %s; copy its other records to a new bucket"
                            .formatted(records.name(), id));
        }
        return id + 1;
    }

    @Override
    public void beforePut(byte[] key, boolean expires) {
        if (key.length == keyBytes) {
            long number = number(key);
            raise(greatest, number);
            cover(expires ? number : 0, WriteKind.PUT);
        }
    }

    @Override
    public void beforeDelete(byte[] first, byte[] last) {
        boolean isOneKey = last.length > 0 && Arrays.equals(first, last);
        byte[] highest = isDescending ? first : last;
        cover(
                highest.length == keyBytes ? number(highest) : Long.MAX_VALUE,
                isOneKey ? WriteKind.DELETE : WriteKind.DELETE_RANGE);
    }

    /** Notes that the keys up to a number can disappear, and raises the id row if necessary. */
    private void cover(long number, WriteKind cause) {
        raise(removable, number);
        if (needsReservation()) {
            CacheOnly.suspend(() -> reserve(cause));
        }
    }

    private boolean needsReservation() {
        return removable.get() > reserved && (!isLoaded || greatest.get() > reserved);
    }

    private synchronized void reserve(WriteKind cause) {
        try {
            load();
            // Reread the id row, because an import may have stored a higher value in it.
            readRow();
        } catch (LogKVException.Corruption e) {
            return; // a corrupt table must not prevent a deletion; next() still reports it
        }
        if (needsReservation()) {
            reserveFrom(greatest.get(), cause);
        }
    }

    /** Reads the id row and the greatest stored key, unless that was done before. */
    private void load() {
        if (isLoaded) {
            return;
        }
        readRow();
        if (hasIntegerKeys()) {
            try (Cursor keys = records.scan(isDescending ? Range.all() : Range.all().reversed())) {
                while (keys.next()) {
                    // Skip keys of other lengths, which only untyped writes can have stored.
                    if (keys.key().length == keyBytes) {
                        raise(greatest, number(keys.key()));
                        break;
                    }
                }
            }
        }
        isLoaded = true;
    }

    /**
     * Returns the internal bucket that holds the id row, or null if it was dropped through the
     * untyped API.
     */
    private @Nullable Bucket types() {
        Bucket stored = host.db().findBucket(Rows.TYPES);
        return stored == null ? null : host.unguarded(stored);
    }

    private void readRow() {
        Bucket types = types();
        byte[] stored = types == null ? null : types.get(rowKey);
        long row = stored == null ? 0 : Codec.ofLong().decode(stored);
        if (row > reserved) {
            raise(greatest, row);
            reserved = row;
        }
    }

    private void reserveFrom(long id, WriteKind cause) {
        long further = Math.max(ahead, id / AHEAD_PART);
        save(id + Math.min(further, (Long.MAX_VALUE - id) / 2), cause, Durability.BUFFERED);
        ahead = Math.min(2 * ahead + 1, AHEAD_MAX);
    }

    /**
     * Writes the id row. If the cause is a deletion, the write may use the disk space that is
     * reserved for deletions.
     */
    private void save(long value, WriteKind cause, Durability durability) {
        assert value >= reserved;
        Bucket types = types();
        if (types != null) {
            host.putRow(types, rowKey, Codec.ofLong().encode(value), cause, durability);
        }
        reserved = value;
    }

    /** Decodes a key. Descending order inverts all bits of the encoding, and thus of the number. */
    private long number(byte[] key) {
        long number =
                keyBytes == Long.BYTES
                        ? KeyCodec.ofLong().decode(key)
                        : KeyCodec.ofInt().decode(key);
        return isDescending ? ~number : number;
    }

    private static void raise(AtomicLong maximum, long value) {
        if (value > maximum.get()) {
            maximum.accumulateAndGet(value, Math::max);
        }
    }
}
