package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Cursor;
import dev.logkv.LogKV;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import dev.logkv.engine.typed.codec.Schema;
import java.util.List;

/**
 * An index in a snapshot, for a tool that has neither its declaration nor its function. Format:
 * docs/format/typed-buckets.md. Thread-safe.
 */
public final class StoredIndex {

    private final History history;
    private final IndexRow row;
    private final BucketReader entries;

    /**
     * Reads the metadata of an index.
     *
     * @throws IllegalStateException if the index is missing or unbuilt, or a migration is
     *     unfinished
     */
    public StoredIndex(LogKV db, Snapshot snapshot, String bucket, String name) {
        Bucket types = db.findBucket(Rows.TYPES);
        Bucket indexes = db.findBucket(Rows.ENTRIES);
        History found = types == null ? null : History.read(snapshot.reader(types), bucket);
        byte[] stored =
                types == null || name.isEmpty()
                        ? null
                        : snapshot.get(types, Rows.key(bucket, name));
        if (found == null || stored == null) {
            List<Object> names =
                    types == null
                            ? List.of()
                            : Rows.indexes(types, bucket).keySet().stream()
                                    .map(List::getLast)
                                    .toList();
            throw new IllegalStateException(
                    "bucket '%s' has no index '%s'; its indexes are %s"
                            .formatted(bucket, name, names));
        }
        history = found;
        row = Rows.INDEXES.decode(stored);
        if (history.isMigrating() || !row.isBuilt() || indexes == null) {
            throw new IllegalStateException(
                    "%s of bucket '%s' is unfinished; let its program finish it"
                            .formatted(
                                    history.isMigrating()
                                            ? "a migration"
                                            : "the build of the index '" + name + "'",
                                    bucket));
        }
        entries = snapshot.reader(indexes);
    }

    /**
     * Returns the schema of the terms (encoded index keys), without annotations such as enum
     * constants.
     */
    public Schema terms() {
        return Schema.parse(row.keys().split("#", 2)[0]);
    }

    /**
     * Returns whether the index is marked with the store's {@linkplain Host#token token}, which
     * means that no write has bypassed the index.
     */
    public boolean hasToken(long token) {
        return row.hasToken(token);
    }

    /**
     * Returns whether the index is known to be complete for the bucket's current codecs. The stored
     * fingerprint is a hash that includes the annotations of the index key's schema. Those
     * annotations are not stored, so this method tries the likely candidates.
     */
    public boolean hasCurrentFingerprint() {
        String values = history.current().values();
        return terms().withLikelyNotes(Schema.parse(values)).stream()
                .map(terms -> Rows.fingerprint(values, terms, history.migration()))
                .anyMatch(row.keys()::endsWith);
    }

    /**
     * Returns a cursor over the index entries in a range of encoded index keys. Ignores the range's
     * limit.
     */
    public Cursor scan(Range terms, long limit) {
        return entries.scan(Scan.within(row.prefix(), terms).limit(limit));
    }

    /** Returns the key at which the entries of an encoded index key begin. */
    public byte[] entryKey(byte[] term) {
        return Rows.join(row.prefix(), term);
    }

    /** Returns the key of the record that a cursor's current entry points to. */
    public byte[] recordKey(Cursor entry) {
        return IndexDeclaration.recordKey(row.isUnique(), entry.key(), entry.value());
    }
}
