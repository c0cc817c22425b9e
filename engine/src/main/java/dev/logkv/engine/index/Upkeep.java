package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.index.Layout.Live;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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

    /** A value's bytes, decoded on demand with the codec that an index was declared with. */
    static final class Value {
        private final byte[] bytes;
        private @Nullable Codec<?> codec;
        private @Nullable Object decoded;
        private boolean isUnstored;

        Value(byte[] bytes) {
            this.bytes = bytes;
        }

        /** Encodes a value, which then need not be decoded. */
        static <V> Value of(Codec<V> codec, V value) {
            var encoded = new Value(codec.encode(value));
            encoded.codec = codec;
            encoded.decoded = value;
            encoded.isUnstored = true;
            return encoded;
        }

        byte[] bytes() {
            return bytes;
        }

        @SuppressWarnings("ReferenceEquality") // another codec may decode to another class
        List<byte[]> terms(Declared index) {
            if (decoded == null
                    || codec != index.values()
                    || (isUnstored && !index.acceptsUnstored())) {
                decoded = index.values().decode(bytes);
                codec = index.values();
                isUnstored = false;
            }
            return index.terms(decoded);
        }

        /** Like {@link #terms}, for a record that the caller does not know: a failure names it. */
        List<byte[]> termsOfRecord(Declared index, byte[] key) {
            try {
                return terms(index);
            } catch (RuntimeException e) {
                throw new IllegalStateException(
                        "%s cannot take the record %s: %s".formatted(index, index.show(key), e), e);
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
        var writes = new ArrayList<Write>();
        Value before = old == null ? null : new Value(old.value());
        boolean keepsExpiry = old != null && Objects.equals(old.expiry(), expiry);
        for (Live live : indexes) {
            List<byte[]> oldTerms = before == null ? List.of() : storedTerms(live, before);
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
        write(bucket.writable(), new Write(key, next == null ? null : next.bytes), expiry);
        try {
            for (Write write : writes) {
                write(bucket.entries(), write, expiry);
            }
        } catch (RuntimeException | Error e) {
            transaction.close(); // the caller must not commit the record without its entries
            throw e;
        }
    }

    void delete(byte[] key) {
        replace(key, hasIndexes() ? entry(key) : null, null, null);
    }

    /** Adds the entries of a stored record, and returns their size in bytes. */
    long index(byte[] key, byte[] value, @Nullable Instant expiry) {
        long bytes = 0;
        var stored = new Value(value);
        for (Live live : indexes) {
            for (byte[] term : stored.termsOfRecord(live.declared(), key)) {
                write(bucket.entries(), claim(live, term, key), expiry);
                bytes += term.length + key.length;
            }
        }
        return bytes;
    }

    /** Deletes a range of records. If there are indexes, it must be the range of all records. */
    void deleteRange(Range range) {
        transaction.deleteRange(bucket.writable(), range);
        try {
            for (Live live : indexes) {
                transaction.deleteRange(bucket.entries(), Range.prefix(live.prefix()));
            }
        } catch (RuntimeException | Error e) {
            transaction.close(); // as in replace
            throw e;
        }
    }

    /** A record that makes a build fail is not in the index, and must remain replaceable. */
    private static List<byte[]> storedTerms(Live live, Value value) {
        try {
            return value.terms(live.declared());
        } catch (RuntimeException e) {
            if (live.row().isBuilt()) {
                throw e;
            }
            return List.of();
        }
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

    private void write(Bucket target, Write write, @Nullable Instant expiry) {
        if (write.value == null) {
            transaction.delete(target, write.key);
        } else if (expiry == null) {
            transaction.put(target, write.key, write.value);
        } else {
            transaction.put(target, write.key, write.value, expiry);
        }
    }
}
