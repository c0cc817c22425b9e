package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.index.Layout.Live;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes records together with their index entries, in a transaction. Index entries are ordinary
 * entries with the expiry of their record, so the transaction makes them atomic and serializable.
 * Not thread-safe; it serves one operation.
 */
final class Upkeep {

    /** A put, or a delete if the value is null. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Write(byte[] key, byte @Nullable [] value) {}

    /** A record's bytes, decoded on demand with the codecs that an index was declared with. */
    static final class Value {
        private final byte[] key;
        private final byte[] bytes;
        private @Nullable RecordCodecs<?, ?> codecs;
        private @Nullable Object decoded;

        Value(byte[] key, byte[] bytes) {
            this.key = key;
            this.bytes = bytes;
        }

        /** Encodes a value, which then need not be decoded unless its codec may change it. */
        static <V> Value of(RecordCodecs<?, V> codecs, byte[] key, V value) {
            var encoded = new Value(key, codecs.values.encode(value));
            encoded.codecs = codecs;
            encoded.decoded = codecs.isLossless ? value : null;
            return encoded;
        }

        byte[] bytes() {
            return bytes;
        }

        List<byte[]> terms(Declared index) {
            return index.terms(decode(index));
        }

        @SuppressWarnings("ReferenceEquality") // other codecs may decode to another class
        private Object decode(Declared index) {
            if (decoded == null || codecs != index.codecs()) {
                decoded = index.codecs().decode(key, bytes);
                codecs = index.codecs();
            }
            return decoded;
        }

        /** Returns a warning if the record cannot be decoded for these indexes, otherwise null. */
        @Nullable String problem(List<Live> indexes) {
            for (Live live : indexes) {
                try {
                    decode(live.declared());
                } catch (RuntimeException e) {
                    return "%s omits each record that cannot be decoded, such as %s; replace or delete it: %s"
                            .formatted(
                                    live.declared(),
                                    live.declared().codecs().show(key),
                                    e.getMessage());
                }
            }
            return null;
        }

        /** Like {@link #terms}, for a record that the caller does not know: a failure names it. */
        List<byte[]> termsOfRecord(Declared index) {
            try {
                return terms(index);
            } catch (RuntimeException e) {
                throw new IllegalStateException(
                        "%s cannot index the record %s: %s"
                                .formatted(index, index.codecs().show(key), e),
                        e);
            }
        }
    }

    private final BucketIndexes bucket;
    private final List<Live> indexes;
    private final Transaction transaction;

    Upkeep(BucketIndexes bucket, List<Live> indexes, Transaction transaction) {
        this.bucket = bucket;
        this.indexes = indexes;
        this.transaction = transaction;
    }

    Transaction transaction() {
        return transaction;
    }

    boolean hasIndexes() {
        return !indexes.isEmpty();
    }

    @Nullable Entry entry(byte[] key) {
        return transaction.entry(bucket.records(), key);
    }

    /**
     * Replaces a record. Nothing is written until all checks have passed.
     *
     * @param old the record's {@link #entry}; without indexes, it may also be null if it is unknown
     * @param next the new value, or null to delete the record
     */
    void replace(byte[] key, @Nullable Entry old, @Nullable Value next, @Nullable Instant expiry) {
        var lost = new HashMap<Live, Set<ByteBuffer>>();
        List<Write> writes = entries(key, old, next, expiry, lost);
        writes.addAll(0, findEntries(lost));
        write(transaction, bucket.writable(), key, next == null ? null : next.bytes, expiry);
        writeEntries(writes, expiry);
    }

    /** Deletes records, and returns how many existed. Without indexes, it assumes that all did. */
    long deleteAll(List<byte[]> keys) {
        var lost = new HashMap<Live, Set<ByteBuffer>>();
        long count = 0;
        for (byte[] key : keys) {
            Entry old = hasIndexes() ? entry(key) : null;
            if (old != null || !hasIndexes()) {
                List<Write> writes = entries(key, old, null, null, lost);
                transaction.delete(bucket.writable(), key);
                writeEntries(writes, null);
                count++;
            }
        }
        closingOnFailure(() -> writeEntries(findEntries(lost), null));
        return count;
    }

    /**
     * Returns the changes of the indexes for a write.
     *
     * @param lost receives the key for each index that cannot derive the terms of the old record
     */
    private List<Write> entries(
            byte[] key,
            @Nullable Entry old,
            @Nullable Value next,
            @Nullable Instant expiry,
            Map<Live, Set<ByteBuffer>> lost) {
        var writes = new ArrayList<Write>();
        Value before = old == null ? null : new Value(key, old.value());
        boolean keepsExpiry = old != null && Objects.equals(old.expiry(), expiry);
        for (Live live : indexes) {
            List<byte[]> oldTerms = List.of();
            try {
                oldTerms = before == null ? oldTerms : before.terms(live.declared());
            } catch (RuntimeException e) {
                lost.computeIfAbsent(live, absent -> new HashSet<>()).add(ByteBuffer.wrap(key));
            }
            List<byte[]> newTerms = next == null ? List.of() : next.terms(live.declared());
            for (byte[] term : oldTerms) {
                if (!Declared.contains(newTerms, term)) {
                    release(live, term, key, writes);
                }
            }
            for (byte[] term : newTerms) {
                if (!keepsExpiry || !Declared.contains(oldTerms, term)) {
                    writes.add(claim(live, term, key));
                }
            }
        }
        return writes;
    }

    /**
     * Searches whole indexes for the entries of some records, and returns their deletions. It reads
     * past the transaction, which would otherwise conflict with every write. Those entries change
     * only with their records, which the transaction has read.
     */
    private List<Write> findEntries(Map<Live, Set<ByteBuffer>> lost) {
        var writes = new ArrayList<Write>();
        lost.forEach(
                (live, keys) -> {
                    try (Cursor cursor = bucket.entries().scan(Range.prefix(live.prefix()))) {
                        while (cursor.next()) {
                            byte[] entryKey = cursor.key();
                            byte[] value = cursor.value();
                            if (keys.contains(
                                            ByteBuffer.wrap(
                                                    live.declared().recordKey(entryKey, value)))
                                    && Arrays.equals(
                                            transaction.get(bucket.entries(), entryKey), value)) {
                                writes.add(new Write(entryKey, null));
                            }
                        }
                    }
                });
        return writes;
    }

    private void writeEntries(List<Write> writes, @Nullable Instant expiry) {
        closingOnFailure(
                () ->
                        writes.forEach(
                                write ->
                                        write(
                                                transaction,
                                                bucket.entries(),
                                                write.key,
                                                write.value,
                                                expiry)));
    }

    /** Keeps the caller from committing a record without its entries. */
    private void closingOnFailure(Runnable writes) {
        try {
            writes.run();
        } catch (RuntimeException | Error e) {
            transaction.close();
            throw e;
        }
    }

    /** Adds the entries of a stored record, and returns their size in bytes. */
    long index(Value stored, @Nullable Instant expiry) {
        long bytes = 0;
        for (Live live : indexes) {
            for (byte[] term : stored.termsOfRecord(live.declared())) {
                Write entry = claim(live, term, stored.key);
                write(transaction, bucket.entries(), entry.key, entry.value, expiry);
                bytes += term.length + stored.key.length;
            }
        }
        return bytes;
    }

    /** Deletes a range of records. If there are indexes, it must be the range of all records. */
    void deleteRange(Range range) {
        transaction.deleteRange(bucket.writable(), range);
        closingOnFailure(
                () ->
                        indexes.forEach(
                                live ->
                                        transaction.deleteRange(
                                                bucket.entries(), Range.prefix(live.prefix()))));
    }

    private Write claim(Live live, byte[] term, byte[] key) {
        Declared declared = live.declared();
        byte[] entryKey = declared.entryKey(live.prefix(), term, key);
        if (declared.index().isUnique()) {
            byte[] owner = transaction.get(bucket.entries(), entryKey);
            if (owner != null && !Arrays.equals(owner, key)) {
                throw declared.duplicate(term, owner, key);
            }
        }
        return new Write(entryKey, declared.entryValue(key));
    }

    /** During a build, the entry of a unique index may belong to a duplicate of the record. */
    private void release(Live live, byte[] term, byte[] key, List<Write> writes) {
        if (!live.declared().fits(term, key)) {
            return; // it has made the build fail
        }
        byte[] entryKey = live.declared().entryKey(live.prefix(), term, key);
        if (!live.declared().index().isUnique()
                || Arrays.equals(transaction.get(bucket.entries(), entryKey), key)) {
            writes.add(new Write(entryKey, null));
        }
    }

    /** Adds a put, or a delete if the value is null. */
    static void write(
            Transaction transaction,
            Bucket target,
            byte[] key,
            byte @Nullable [] value,
            @Nullable Instant expiry) {
        if (value == null) {
            transaction.delete(target, key);
        } else if (expiry == null) {
            transaction.put(target, key, value);
        } else {
            transaction.put(target, key, value, expiry);
        }
    }
}
