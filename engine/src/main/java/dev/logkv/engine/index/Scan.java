package dev.logkv.engine.index;

import static java.util.Objects.requireNonNull;

import dev.logkv.Cursor;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.TypedEntry;
import dev.logkv.engine.index.Layout.Live;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of a query: a cursor over records, or over index entries that it follows to their
 * records. It checks each entry against its record. Not thread-safe; it must be closed.
 */
final class Scan<K, V> implements AutoCloseable {

    /** The number of records that are fetched at once, so that their cache misses overlap. */
    private static final int AHEAD = 16;

    /** An index entry, and the key of its record. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Hit(byte[] entryKey, byte[] key, @Nullable Instant expiry) {}

    private final BucketView<K, V> view;
    private final @Nullable Declared index;
    private final Reads reads;

    /** The snapshot that this scan has taken, or null. */
    private final @Nullable Snapshot own;

    private final byte[] prefix;
    private final Cursor cursor;
    private final int writesAtStart;
    private long left;

    // The index entries that were read ahead, their records, and the current one of both.
    private final List<Hit> hits = new ArrayList<>();
    private List<byte @Nullable []> stored = List.of();
    private int current;
    private @Nullable V value;

    /**
     * Starts a scan.
     *
     * @param index null to scan the records themselves
     * @param range keys of records, or of index entries without the prefix of their index
     */
    @SuppressWarnings("ReferenceEquality") // a change of the index replaces the object
    Scan(BucketView<K, V> view, @Nullable Declared index, Range range) {
        BucketIndexes bucket = view.bucket;
        boolean needsSnapshot = index != null && view.reads() instanceof Reads.Current;
        Live before = index != null && needsSnapshot ? bucket.ifBuilt(index) : null;
        this.view = view;
        this.index = index;
        this.left = range.limit();
        this.own = needsSnapshot ? bucket.host().db().snapshot() : null;
        try {
            reads = own == null ? view.reads() : new Reads.At(own);
            writesAtStart = reads.writes();
            if (index == null) {
                prefix = new byte[0];
                cursor = reads.scan(bucket.records(), range);
            } else {
                boolean isSame = before != null && before == bucket.ifBuilt(index);
                prefix = (isSame ? requireNonNull(before) : bucket.forQuery(index, reads)).prefix();
                cursor = reads.scan(bucket.storedEntries(), within(prefix, range));
            }
        } catch (RuntimeException | Error e) {
            if (own != null) {
                own.close();
            }
            throw e;
        }
    }

    private static Range within(byte[] prefix, Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        Range entries =
                Range.of(
                        from == null ? prefix : join(prefix, from),
                        to == null ? Range.prefix(prefix).to() : join(prefix, to));
        return range.isReversed() ? entries.reversed() : entries;
    }

    private static byte[] join(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    /** Advances to the next record, and returns false if there is none. */
    boolean next() {
        while (left > 0 && (index == null ? cursor.next() : nextHit(index))) {
            if (index == null || follow(index)) {
                left--;
                return true;
            }
        }
        return false;
    }

    private boolean nextHit(Declared declared) {
        if (++current < hits.size()) {
            return true;
        }
        // A transaction must see its own later writes, and should read nothing needlessly.
        long wanted = reads instanceof Reads.At ? Math.min(left, AHEAD) : 1;
        var keys = new ArrayList<byte[]>();
        hits.clear();
        while (hits.size() < wanted && cursor.next()) {
            byte[] entryKey = cursor.key();
            keys.add(declared.recordKey(entryKey, cursor.value()));
            hits.add(new Hit(entryKey, keys.getLast(), cursor.expiry()));
        }
        current = 0;
        stored = keys.isEmpty() ? List.of() : reads.getAll(view.bucket.records(), keys);
        return !keys.isEmpty();
    }

    /** Decodes the record of the current entry, and returns whether it still has this entry. */
    private boolean follow(Declared declared) {
        Hit hit = hits.get(current);
        byte[] bytes = stored.get(current);
        value = bytes == null ? null : view.values.decode(bytes);
        if (value != null && declared.hasEntry(value, prefix, hit.entryKey)) {
            return true;
        }
        // An entry outlives its record if that has just expired, if the clock was set back after
        // an expiry, or if the transaction has changed the record since the cursor was opened.
        if (reads.writes() != writesAtStart || hasOwnExpiry(hit)) {
            return false;
        }
        throw new IllegalStateException(
                "%s has an entry that the record %s does not match; if its function has changed, raise its version"
                        .formatted(declared, declared.show(hit.key)));
    }

    /** Returns whether an entry expires, and its record is gone or has another expiry. */
    private boolean hasOwnExpiry(Hit hit) {
        Range one = Range.of(hit.key, Arrays.copyOf(hit.key, hit.key.length + 1));
        try (Cursor record = reads.scan(view.bucket.records(), one)) {
            return hit.expiry != null && !(record.next() && hit.expiry.equals(record.expiry()));
        }
    }

    /** Returns where the scan is, in the terms of its range. */
    byte[] position() {
        byte[] at = index == null ? cursor.key() : hits.get(current).entryKey;
        return Arrays.copyOfRange(at, prefix.length, at.length);
    }

    byte[] encodedKey() {
        return index == null ? cursor.key() : hits.get(current).key;
    }

    K key() {
        return view.keys.decode(encodedKey());
    }

    V value() {
        return index == null ? view.values.decode(cursor.value()) : requireNonNull(value);
    }

    TypedEntry<K, V> entry() {
        return new TypedEntry<>(
                key(), value(), index == null ? cursor.expiry() : hits.get(current).expiry);
    }

    @Override
    public void close() {
        try {
            cursor.close();
        } finally {
            if (own != null) {
                own.close();
            }
        }
    }
}
