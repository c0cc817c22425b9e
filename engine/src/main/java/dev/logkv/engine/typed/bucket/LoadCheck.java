package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Cursor;
import dev.logkv.Load;
import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks a bulk load against the unique indexes before it is installed. So that the load may exceed
 * memory, the check sorts the terms in scratch entries of the store. They have the index id 0, and
 * {@link SystemBuckets} deletes whatever a crash leaves. Not thread-safe.
 */
final class LoadCheck implements Load, AutoCloseable {
    private static final int BATCH_ENTRIES = 2_000;

    /**
     * A unique index, with the prefix of its scratch entries. They map a term and a record's
     * position in the load to the record's key.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Terms(ActiveIndex active, byte[] prefix) {}

    private final StoredBucket bucket;
    private final Load target;
    private final List<Terms> indexes;

    /**
     * The prefix of the scratch entries that map each key that may replace another record to its
     * last position in the load.
     */
    private final byte[] positions;

    private final List<Map.Entry<byte[], byte[]>> pending = new ArrayList<>();
    private final boolean hasStored;
    private byte @Nullable [] greatest;
    private long position;

    LoadCheck(StoredBucket bucket, List<ActiveIndex> unique, Load target) {
        this.bucket = bucket;
        this.target = target;
        this.positions = newPrefix(bucket);
        this.indexes = unique.stream().map(active -> new Terms(active, newPrefix(bucket))).toList();
        hasStored = bucket.records().first() != null;
    }

    private static byte[] newPrefix(StoredBucket bucket) {
        return bucket.system.newScratchPrefix();
    }

    @Override
    public void put(byte[] key, byte[] value) {
        put(key, value, null);
    }

    @Override
    public void put(byte[] key, byte[] value, @Nullable Instant expiry) {
        target.put(key, value, expiry);
        byte[] at = ByteBuffer.allocate(Long.BYTES).putLong(position++).array();
        boolean isGreatest = greatest == null || Arrays.compareUnsigned(key, greatest) > 0;
        greatest = isGreatest ? key.clone() : greatest;
        if (hasStored || !isGreatest) {
            pending.add(Map.entry(Rows.join(positions, key), at));
        }
        if (expiry == null || expiry.isAfter(bucket.host().now())) {
            var record = new RecordValue(key, value);
            for (Terms terms : indexes) {
                for (byte[] term : record.termsOfRecord(terms.active.declared())) {
                    pending.add(
                            Map.entry(Rows.join(Rows.join(terms.prefix, term), at), key.clone()));
                }
            }
        }
        if (pending.size() >= BATCH_ENTRIES) {
            flush();
        }
    }

    private void flush() {
        bucket.host()
                .write(batch ->
                        pending.forEach(entry ->
                                batch.put(bucket.entries(), entry.getKey(), entry.getValue())));
        pending.clear();
    }

    /**
     * Throws if two records of the load have the same term, or one has that of a stored record that
     * stays.
     */
    void finish() {
        flush();
        var duplicates = new Duplicates();
        indexes.forEach(terms -> findDuplicates(terms, duplicates));
        if (!duplicates.isEmpty()) {
            throw duplicates.refusalOfLoad();
        }
    }

    private void findDuplicates(Terms terms, Duplicates duplicates) {
        IndexDeclaration declared = terms.active.declared();
        byte[] term = null;
        byte[] owner = null;
        byte[] ownerPosition = null; // null for a stored record
        try (Cursor cursor = bucket.entries().scan(Range.prefix(terms.prefix))) {
            while (cursor.next()) {
                byte[] entry = cursor.key();
                byte[] key = cursor.value();
                byte[] next =
                        Arrays.copyOfRange(entry, terms.prefix.length, entry.length - Long.BYTES);
                byte[] at = Arrays.copyOfRange(entry, entry.length - Long.BYTES, entry.length);
                if (!Arrays.equals(next, term)) {
                    term = next;
                    owner =
                            hasStored
                                    ? bucket.entries()
                                            .get(
                                                    declared.entryKey(
                                                            terms.active.prefix(), term, key))
                                    : null;
                    ownerPosition = null;
                }
                if (owner == null || !isFinal(owner, ownerPosition)) {
                    owner = key;
                    ownerPosition = at;
                } else if (isFinal(key, at)) {
                    duplicates.add(declared, requireNonNull(term), owner, key);
                }
            }
        }
    }

    /** Returns whether no later entry of the load replaces a record. */
    private boolean isFinal(byte[] key, byte @Nullable [] at) {
        byte[] last = bucket.entries().get(Rows.join(positions, key));
        return last == null || Arrays.equals(last, at);
    }

    private void clear() {
        bucket.host()
                .write(batch -> {
                    batch.deleteRange(bucket.entries(), Range.prefix(positions));
                    indexes.forEach(terms ->
                            batch.deleteRange(bucket.entries(), Range.prefix(terms.prefix)));
                });
    }

    @Override
    public void close() {
        clear();
    }
}
