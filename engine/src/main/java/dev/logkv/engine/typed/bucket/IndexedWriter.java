package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.Cursor;
import dev.logkv.Entry;
import dev.logkv.Range;
import dev.logkv.Transaction;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes records together with their index entries, in a transaction. Index entries are ordinary
 * entries with the expiry of their record, so the transaction makes them atomic and serializable. A
 * <em>term</em> is an encoded index key. Not thread-safe; an instance serves one operation.
 */
final class IndexedWriter {

    /** A put, or a delete if the value is null. */
    @SuppressWarnings("ArrayRecordComponent") // equals is never called
    private record Write(byte[] key, byte @Nullable [] value) {}

    /** Runs before records change, and throws to prevent that. */
    interface Guard {
        void before(boolean isPut);
    }

    private final StoredBucket bucket;
    private final Guard guard;
    private final List<ActiveIndex> indexes;
    private final Transaction transaction;

    /**
     * The last expired record that {@link #entry} has found. A write removes its index entries too.
     */
    private @Nullable Entry expired;

    IndexedWriter(StoredBucket bucket, List<ActiveIndex> indexes, Transaction transaction) {
        this(bucket, indexes, transaction, _ -> {});
    }

    IndexedWriter(
            StoredBucket bucket, List<ActiveIndex> indexes, Transaction transaction, Guard guard) {
        this.bucket = bucket;
        this.guard = guard;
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
        return bucket.host().entry(transaction, bucket.records(), key, found -> expired = found);
    }

    /** Returns whether the last {@link #entry} of a key has found an expired record. */
    boolean hasExpired(byte[] key) {
        return expired != null && Arrays.equals(expired.key(), key);
    }

    /**
     * Replaces a record. Nothing is written until all checks have passed.
     *
     * @param old the record's current {@link #entry}, or null if it has none. Without indexes, the
     *     caller may skip the read and pass null
     * @param next the new value, or null to delete the record
     */
    void replace(
            byte[] key, @Nullable Entry old, @Nullable RecordValue next, @Nullable Instant expiry) {
        guard.before(next != null);
        var lost = new HashMap<ActiveIndex, Set<ByteBuffer>>();
        List<Write> writes = entries(key, old, next, expiry, lost);
        writes.addAll(0, findEntries(lost));
        write(transaction, bucket.writable(), key, next == null ? null : next.bytes(), expiry);
        writeEntries(writes, expiry);
    }

    /**
     * Deletes records, and returns how many existed. Without indexes, the records are not read, and
     * every key is counted.
     */
    long deleteAll(List<byte[]> keys) {
        if (!keys.isEmpty()) {
            guard.before(false);
        }
        var lost = new HashMap<ActiveIndex, Set<ByteBuffer>>();
        long count = 0;
        for (byte[] key : keys) {
            Entry old = hasIndexes() ? entry(key) : null;
            if (old != null || !hasIndexes() || hasExpired(key)) {
                List<Write> writes = entries(key, old, null, null, lost);
                transaction.delete(bucket.writable(), key);
                writeEntries(writes, null);
                count += hasIndexes() && old == null ? 0 : 1;
            }
        }
        closingOnFailure(() -> writeEntries(findEntries(lost), null));
        return count;
    }

    /**
     * Returns the index entries to put and delete when a record is replaced.
     *
     * @param lost collects the record's key under each index that fails to compute the old record's
     *     terms; {@link #findEntries} must then search for the old entries
     */
    private List<Write> entries(
            byte[] key,
            @Nullable Entry old,
            @Nullable RecordValue next,
            @Nullable Instant expiry,
            Map<ActiveIndex, Set<ByteBuffer>> lost) {
        var writes = new ArrayList<Write>();
        Entry former = old == null && hasExpired(key) ? expired : old;
        RecordValue before = former == null ? null : new RecordValue(key, former.value());
        boolean keepsExpiry = old != null && Objects.equals(old.expiry(), expiry);
        for (ActiveIndex active : indexes) {
            List<byte[]> oldTerms = List.of();
            try {
                oldTerms = before == null ? oldTerms : before.terms(active.declared());
            } catch (RuntimeException e) {
                if (old != null) {
                    lost.computeIfAbsent(active, absent -> new HashSet<>())
                            .add(ByteBuffer.wrap(key));
                }
            }
            List<byte[]> newTerms = next == null ? List.of() : next.terms(active.declared());
            for (byte[] term : oldTerms) {
                if (!IndexDeclaration.contains(newTerms, term)) {
                    release(active, term, key, writes);
                }
            }
            for (byte[] term : newTerms) {
                if (!keepsExpiry || !IndexDeclaration.contains(oldTerms, term)) {
                    writes.add(claim(active, term, key));
                }
            }
        }
        return writes;
    }

    /**
     * Scans whole indexes for the entries of the given records, and returns deletions of those
     * entries. The scan runs outside the transaction, which would otherwise conflict with every
     * write. That is safe because the entries change only with their records, which the transaction
     * has read.
     */
    private List<Write> findEntries(Map<ActiveIndex, Set<ByteBuffer>> lost) {
        var writes = new ArrayList<Write>();
        lost.forEach((active, keys) -> {
            try (Cursor cursor = bucket.entries().scan(Range.prefix(active.prefix()))) {
                while (cursor.next()) {
                    byte[] entryKey = cursor.key();
                    byte[] value = cursor.value();
                    if (keys.contains(ByteBuffer.wrap(active.declared().recordKey(entryKey, value)))
                            && Arrays.equals(transaction.get(bucket.entries(), entryKey), value)) {
                        writes.add(new Write(entryKey, null));
                    }
                }
            }
        });
        return writes;
    }

    private void writeEntries(List<Write> writes, @Nullable Instant expiry) {
        closingOnFailure(() ->
                writes.forEach(write ->
                        write(transaction, bucket.entries(), write.key, write.value, expiry)));
    }

    /**
     * Runs the writes, and aborts the transaction if they throw, so that the caller cannot commit a
     * record without its index entries.
     */
    private void closingOnFailure(Runnable writes) {
        try {
            writes.run();
        } catch (RuntimeException | Error e) {
            transaction.close();
            throw e;
        }
    }

    /**
     * Adds the entries of a stored record, and returns their size in bytes.
     *
     * @param duplicates receives the entries that would violate a unique index, which are omitted
     */
    long index(RecordValue stored, @Nullable Instant expiry, Duplicates duplicates) {
        long bytes = 0;
        byte[] key = stored.key();
        for (ActiveIndex active : indexes) {
            IndexDeclaration declared = active.declared();
            for (byte[] term : stored.termsOfRecord(declared)) {
                byte[] entryKey = declared.entryKey(active.prefix(), term, key);
                byte[] owner = otherOwner(declared, entryKey, key);
                if (owner == null) {
                    write(
                            transaction,
                            bucket.entries(),
                            entryKey,
                            declared.entryValue(key),
                            expiry);
                } else {
                    duplicates.add(declared, term, owner, key);
                }
                bytes += term.length + key.length;
            }
        }
        return bytes;
    }

    /** Deletes a range of records. If there are indexes, it must be the range of all records. */
    void deleteRange(Range range) {
        guard.before(false);
        transaction.deleteRange(bucket.writable(), range);
        closingOnFailure(() ->
                indexes.forEach(active ->
                        transaction.deleteRange(bucket.entries(), Range.prefix(active.prefix()))));
    }

    /** Returns the put of a record's index entry. Throws if it would violate a unique index. */
    private Write claim(ActiveIndex active, byte[] term, byte[] key) {
        IndexDeclaration declared = active.declared();
        byte[] entryKey = declared.entryKey(active.prefix(), term, key);
        byte[] owner = otherOwner(declared, entryKey, key);
        if (owner != null) {
            throw declared.duplicate(term, owner, key);
        }
        return new Write(entryKey, declared.entryValue(key));
    }

    /** Returns the key of another record that has an entry of a unique index, or null. */
    private byte @Nullable [] otherOwner(IndexDeclaration declared, byte[] entryKey, byte[] key) {
        byte[] owner =
                declared.index().isUnique() ? transaction.get(bucket.entries(), entryKey) : null;
        return Arrays.equals(owner, key) ? null : owner;
    }

    /**
     * Adds the deletion of a record's index entry to {@code writes}. An entry of a unique index is
     * deleted only if it points to this record: during a build, it may belong to another record
     * with the same index key.
     */
    private void release(ActiveIndex active, byte[] term, byte[] key, List<Write> writes) {
        if (!active.declared().fits(term, key)) {
            // There is nothing to delete: an entry whose key is too long cannot have been stored,
            // because an index build fails on such an entry.
            return;
        }
        byte[] entryKey = active.declared().entryKey(active.prefix(), term, key);
        Consumer<Entry> deleteIfOwn =
                entry -> {
                    if (Arrays.equals(entry.value(), key)) {
                        writes.add(new Write(entryKey, null));
                    }
                };
        if (active.declared().index().isUnique()) {
            Optional.ofNullable(
                            bucket.host()
                                    .entry(transaction, bucket.entries(), entryKey, deleteIfOwn))
                    .ifPresent(deleteIfOwn);
        } else {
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
