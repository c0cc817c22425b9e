package dev.logkv.engine.typed.bucket;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Codec;
import dev.logkv.engine.typed.bucket.Rows.CodecRow;
import dev.logkv.engine.typed.codec.Schema;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The recorded schemas and migration state of a typed bucket. This record is an on-disk format and
 * must not change; see docs/format/typed-buckets.md.
 *
 * @param schemas all schemas that stored records may have; the last is from the latest writable
 *     open
 * @param migration the number of the last completed migration, or 0
 * @param run the last migration that has begun, or null
 */
public record History(List<CodecRow> schemas, int migration, @Nullable Run run) {

    /**
     * The progress of one rewrite of a bucket's records by one or more migrations.
     *
     * @param number the bucket's migration number once the run is complete, negated if the run
     *     chains several functions. The negative number keeps LogKV release 0.4.0, which would
     *     apply only the first function, from resuming the run
     * @param function the number of the first migration whose function the run applies
     * @param target the schemas that the run writes
     * @param store the id of the store in which the run began
     * @param earlier the {@code sequence} of the previous run in that store, or 0
     * @param sequence the last sequence number of that store before the run began
     * @param next the first key not yet rewritten, or null once the run is complete
     */
    @SuppressWarnings("ArrayRecordComponent") // equals is never called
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
     * The placeholder that replaces the value schema in the bucket's codec row once a migration has
     * begun. It matches no codec, so LogKV release 0.3.1, which knows no migrations, refuses to
     * open the bucket.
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
        // Ignore a history that disagrees with the codec row. LogKV release 0.3.1 does not
        // update the history when it changes or drops the bucket.
        return history != null && history.summary().equals(row) ? history : of(row.bare(), 0);
    }

    static History of(CodecRow schema, int migration) {
        return new History(List.of(schema), migration, null);
    }

    /**
     * Adds this history and the bucket's codec row to a batch. Typed write transactions watch the
     * codec row, so any that are running will conflict with the batch.
     */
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

    /**
     * Returns whether the history contains these key and value schemas, ignoring their annotations.
     */
    boolean has(CodecRow schema) {
        return schemas.stream().map(CodecRow::plain).anyMatch(schema.plain()::equals);
    }

    /** Returns a copy of this history in which the given schema is the current (last) schema. */
    History with(CodecRow schema) {
        var all = new ArrayList<>(schemas);
        all.removeAll(List.of(schema, schema.bare()));
        all.add(schema);
        return new History(List.copyOf(all), migration, run);
    }

    /**
     * Returns a copy of this history with a migration's progress updated.
     *
     * @param next the first key that is not yet rewritten, or null if the migration is complete
     */
    History migrating(Run begun, byte @Nullable [] next) {
        var at = begun.at(begun.sequence, next);
        return next == null
                ? new History(List.of(at.target), Math.abs(at.number), at)
                : new History(schemas, migration, at);
    }
}
