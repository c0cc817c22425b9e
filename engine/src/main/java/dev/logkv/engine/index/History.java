package dev.logkv.engine.index;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Codec;
import dev.logkv.engine.index.Rows.CodecRow;
import dev.logkv.engine.typed.Schema;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a store has recorded about the schemas of a bucket. On disk: never change it; see
 * docs/format/typed-buckets.md.
 *
 * @param schemas all that may be stored; the last is that of the latest writable open
 * @param migration the number of the last migration that the bucket has had, or 0
 * @param run the last migration that has begun, or null
 */
public record History(List<CodecRow> schemas, int migration, @Nullable Run run) {

    /**
     * A run of a migration.
     *
     * @param number the bucket's migration once this is complete, negated if the run chains several
     *     functions. Release 0cce96be, which would apply only the first, then refuses to resume it
     * @param function the number of the first migration whose function it applies
     * @param target the schemas that it writes
     * @param store the id of the store in which it began
     * @param earlier the {@code sequence} of the run before it in that store, or 0
     * @param sequence the last sequence number of that store before it began
     * @param next the first key that it has not rewritten, or null once it is complete
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Run(
            int number,
            int function,
            CodecRow target,
            UUID store,
            long earlier,
            long sequence,
            byte @Nullable [] next) {

        Run at(long began, byte @Nullable [] key) {
            return new Run(number, function, target, store, earlier, began, key);
        }
    }

    private static final Codec<History> CODEC =
            Codec.ofRecord(MethodHandles.lookup(), History.class);

    /**
     * Stands for the values in the row of codecs once a migration has begun. No codec has this
     * schema, so release 045537da refuses the bucket.
     */
    private static final String MIGRATED = "migrated";

    /** Returns the history of a bucket, or null if it was never opened as a typed one. */
    public static @Nullable History read(@Nullable BucketReader types, String bucket) {
        List<byte[]> keys = List.of(Rows.key(bucket, ""), Rows.historyKey(bucket));
        List<byte @Nullable []> rows = types == null ? null : types.getAll(keys);
        byte[] codecs = rows == null ? null : rows.getFirst();
        if (rows == null || codecs == null) {
            return null;
        }
        CodecRow row = Rows.CODECS.decode(codecs);
        byte[] stored = rows.getLast();
        History history = stored == null ? null : CODEC.decode(stored);
        // Release 045537da leaves the history behind when it changes or drops the bucket.
        return history != null && history.summary().equals(row) ? history : of(row.bare(), 0);
    }

    static History of(CodecRow schema, int migration) {
        return new History(List.of(schema), migration, null);
    }

    /** Adds the puts of this history and of the row of codecs, which typed transactions watch. */
    void write(Batch batch, Bucket types, String bucket) {
        batch.put(types, Rows.key(bucket, ""), Rows.CODECS.encode(summary()));
        batch.put(types, Rows.historyKey(bucket), CODEC.encode(this));
    }

    private CodecRow summary() {
        CodecRow plain = current().plain();
        return migration > 0 || run != null ? new CodecRow(plain.keys(), MIGRATED) : plain;
    }

    CodecRow current() {
        return schemas.getLast();
    }

    /** Returns whether some records may have been migrated, and others not. */
    public boolean isMigrating() {
        return run != null && run.next != null;
    }

    /** Returns the schema of the keys. */
    public Schema keys() {
        return Schema.parse(current().keys());
    }

    /** Returns the union of the schemas of the values. */
    public Schema values() {
        return schemas.reversed().stream()
                .map(row -> Schema.parse(row.values()))
                .reduce(Schema::union)
                .orElseThrow();
    }

    /** Returns whether a release with these schemas has had the bucket open before. */
    boolean has(CodecRow schema) {
        return schemas.stream().map(CodecRow::plain).anyMatch(schema.plain()::equals);
    }

    /** Returns this history with another current schema. */
    History with(CodecRow schema) {
        var all = new ArrayList<>(schemas);
        all.removeAll(List.of(schema, schema.bare()));
        all.add(schema);
        return new History(List.copyOf(all), migration, run);
    }

    /** Returns this history with a migration at a key, or after it if the key is null. */
    History migrating(Run begun, byte @Nullable [] next) {
        var at = begun.at(begun.sequence, next);
        return next == null
                ? new History(List.of(at.target), Math.abs(at.number), at)
                : new History(schemas, migration, at);
    }
}
