package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import dev.logkv.TypedEntry;
import dev.logkv.engine.base.encoding.KeyHash;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of a query: a cursor over records, or over index entries that it follows to their
 * records. It checks each entry against its record. Not thread-safe; it must be closed.
 */
final class Scan<K, V> implements AutoCloseable {

    /**
     * The filters that a query applies within its range. A null predicate accepts everything.
     *
     * @param ofKey tests the encoded key of a record, or in an index scan the term (encoded index
     *     key)
     */
    record Conditions<V>(@Nullable Predicate<byte[]> ofKey, @Nullable Predicate<V> ofValue) {
        boolean isEmpty() {
            return ofKey == null && ofValue == null;
        }
    }

    /** The number of records that are fetched at once, so that their cache misses overlap. */
    private static final int AHEAD = 16;

    /** An index entry, and the key of its record. */
    @SuppressWarnings("ArrayRecordComponent") // equals is never called
    private record Hit(byte[] entryKey, byte[] key, @Nullable Instant expiry) {}

    private final RecordCodecs<K, V> codecs;
    private final @Nullable IndexDeclaration index;
    private final Conditions<V> conditions;
    private final @Nullable Transaction transaction;
    private final BucketReader records;

    /** The snapshot that this scan has taken and must close, or null. */
    private final @Nullable Snapshot own;

    private final byte[] prefix;
    private final Cursor cursor;
    private final int writesAtStart;
    private long left;
    private boolean readsRecords = true;

    /**
     * The value hash of each record returned so far, by key, for {@link #isRepeated}. Null unless
     * this is an index scan in a transaction.
     */
    private final @Nullable Map<ByteBuffer, Long> returned;

    // The index entries that were read ahead, their records, and the current position in both
    // lists.
    private final List<Hit> hits = new ArrayList<>();
    private List<byte @Nullable []> stored = List.of();
    private int current;

    /** The current record, or null if it has not been decoded. */
    private @Nullable V value;

    /**
     * Starts a scan.
     *
     * @param trust the index, or null to scan the records themselves
     * @param range keys of records, or of index entries without the prefix of their index
     */
    @SuppressWarnings("ReferenceEquality") // a change of the index replaces the object
    Scan(
            BucketAccess<K, V> given,
            @Nullable IndexTrust trust,
            Range range,
            Conditions<V> conditions) {
        BucketAccess<K, V> view = given.forRead();
        this.index = trust == null ? null : trust.declared;
        StoredBucket bucket = view.bucket;
        view.codecs.check(bucket.history());
        boolean needsSnapshot = index != null && view.isCurrent();
        ActiveIndex before = trust != null && needsSnapshot ? view.ifAccepted(trust) : null;
        this.codecs = view.codecs;

        this.conditions = conditions;
        this.left = range.limit();
        this.transaction = view.transaction;
        this.returned = transaction == null || index == null ? null : new HashMap<>();
        this.writesAtStart = writes();
        this.own = needsSnapshot ? bucket.host().db().snapshot() : null;
        try {
            BucketAccess<K, V> at = own == null ? view : view.in(own);
            records = at.reader(bucket.records());
            if (trust == null) {
                prefix = new byte[0];
                cursor = records.scan(conditions.isEmpty() ? range : range.limit(Long.MAX_VALUE));
            } else {
                boolean isSame = before != null && before == view.ifAccepted(trust);
                ActiveIndex active = isSame ? requireNonNull(before) : at.forQuery(trust);

                prefix = active.prefix();
                cursor = at.reader(bucket.storedEntries()).scan(within(prefix, range));
            }
        } catch (RuntimeException | Error e) {
            if (own != null) {
                own.close();
            }
            throw e;
        }
        try {
            // Check again: a migration may have begun just before the cursor was opened.
            codecs.check(bucket.history());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Converts a range of encoded index keys to a range of index entries, by prepending the index's
     * prefix. The range's limit is dropped.
     */
    static Range within(byte[] prefix, Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        Range entries =
                Range.of(
                        from == null ? prefix : Rows.join(prefix, from),
                        to == null ? Range.prefix(prefix).to() : Rows.join(prefix, to));
        return range.isReversed() ? entries.reversed() : entries;
    }

    /**
     * Counts the remaining records. An index scan reads a record only if there is a filter, or if
     * the index entry has an expiry.
     */
    long count() {
        long count = 0;
        if (index == null || !conditions.isEmpty()) {
            while (next()) {
                count++;
            }
            return count;
        }
        while (count < left && cursor.next()) {
            count += cursor.expiry() == null || !hasOwnExpiry(hit(index)) ? 1 : 0;
        }
        return count;
    }

    /**
     * Declares that only keys will be asked for. An index scan then reads a record only for a
     * filter on values, for an entry with an expiry, or in a transaction, whose writes may outdate
     * an entry.
     */
    Scan<K, V> onlyKeys() {
        readsRecords = conditions.ofValue != null || transaction != null;
        return this;
    }

    /** Advances to the next record, and returns false if there is none. */
    boolean next() {
        while (left > 0 && (index == null ? cursor.next() : nextHit(index))) {
            value = null;
            if ((index == null || follow(index)) && meetsConditions() && !isRepeated()) {
                left--;
                return true;
            }
        }
        return false;
    }

    private boolean meetsConditions() {
        Predicate<byte[]> ofKey = conditions.ofKey;
        Predicate<V> ofValue = conditions.ofValue;
        return (ofKey == null
                        || ofKey.test(
                                index == null
                                        ? position()
                                        : index.termOf(position(), encodedKey())))
                && (ofValue == null || ofValue.test(value()));
    }

    /**
     * Returns whether to skip the current record, because it was already returned under another
     * index key and the transaction has changed it since. This keeps an update loop from revisiting
     * records.
     */
    private boolean isRepeated() {
        if (returned == null) {
            return false;
        }
        long hash = KeyHash.of(0, 0, requireNonNull(stored.get(current)));
        Long earlier = returned.putIfAbsent(ByteBuffer.wrap(encodedKey().clone()), hash);
        return earlier != null && earlier != hash;
    }

    private boolean nextHit(IndexDeclaration declared) {
        if (++current < hits.size()) {
            return true;
        }
        // Do not read ahead in a transaction: it must see its own later writes, and needless reads
        // could cause conflicts.
        long wanted =
                transaction != null ? 1 : conditions.isEmpty() ? Math.min(left, AHEAD) : AHEAD;
        var keys = new ArrayList<byte[]>();
        hits.clear();
        while (hits.size() < wanted && cursor.next()) {
            hits.add(hit(declared));
            keys.add(hits.getLast().key);
        }
        current = 0;
        stored = keys.isEmpty() || !readsRecords ? List.of() : records.getAll(keys);
        return !keys.isEmpty();
    }

    private Hit hit(IndexDeclaration declared) {
        byte[] entryKey = cursor.key();
        return new Hit(entryKey, declared.recordKey(entryKey, cursor.value()), cursor.expiry());
    }

    /**
     * Decodes the record that the current index entry points to, and returns whether the record
     * still matches that entry.
     */
    private boolean follow(IndexDeclaration declared) {
        Hit hit = hits.get(current);
        if (!readsRecords) {
            return !hasOwnExpiry(hit);
        }
        if (stored.get(current) != null) {
            try {
                value = value();
            } catch (RuntimeException e) {
                // Keep an undecodable record in the result, so that it can be counted and deleted.
                // value() will throw again.
                return !hasOwnExpiry(hit);
            }
            if (declared.hasEntry(value, prefix.length, hit.entryKey)) {
                return true;
            }
        }
        // The entry does not match its record. That is legitimate if the record has just expired,
        // if the clock was set back after an expiry, or if the transaction has changed the record
        // since the cursor was opened.
        if (writes() != writesAtStart || hasOwnExpiry(hit)) {
            return false;
        }
        throw new IllegalStateException(
                "%s has an entry that the record %s does not match; if its function has changed, raise its version"
                        .formatted(declared, codecs.show(hit.key)));
    }

    private int writes() {
        return transaction == null ? 0 : transaction.count();
    }

    /**
     * Returns whether an index entry has an expiry that its record does not share, because the
     * record is gone or has a different expiry. Such an entry is stale.
     */
    private boolean hasOwnExpiry(Hit hit) {
        Entry record = hit.expiry == null ? null : records.entry(hit.key);
        return hit.expiry != null && !(record != null && hit.expiry.equals(record.expiry()));
    }

    /**
     * Returns the current record's key, or in an index scan the current entry's key without the
     * index's prefix. The scan's range has bounds of the same form.
     */
    byte[] position() {
        byte[] at = index == null ? cursor.key() : hits.get(current).entryKey;
        return Arrays.copyOfRange(at, prefix.length, at.length);
    }

    byte[] encodedKey() {
        return index == null ? cursor.key() : hits.get(current).key;
    }

    private byte[] encodedValue() {
        return index == null ? cursor.value() : requireNonNull(stored.get(current));
    }

    K key() {
        return codecs.keys.decode(encodedKey());
    }

    V value() {
        if (value == null) {
            value = codecs.decode(encodedKey(), encodedValue());
        }
        return value;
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
