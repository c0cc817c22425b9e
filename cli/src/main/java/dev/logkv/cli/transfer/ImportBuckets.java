package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.record.RecordReader;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the bucket of each imported record. That is {@code --bucket} if given. Otherwise, a
 * record of a named database in an LMDB dump goes to the bucket of that name, and any other record
 * to the default bucket. Two databases are never merged. Not thread-safe.
 */
final class ImportBuckets {

    private final LogKV db;
    private final BucketArguments chosen;
    private final boolean isBulk;
    private final Set<String> named = new LinkedHashSet<>();
    private @Nullable String database;
    private Bucket current;

    /** Opens or creates the bucket for the import's first record. */
    ImportBuckets(LogKV db, BucketArguments chosen, boolean isBulk, RecordReader first) {
        this.db = db;
        this.chosen = chosen;
        this.isBulk = isBulk;
        database = first.bucket();
        current = open();
    }

    private Bucket open() {
        if (chosen.isGiven() || database == null) {
            return chosen.create(db);
        }
        ReservedBuckets.checkWritable(db, database);
        named.add(database);
        return db.bucket(database);
    }

    Bucket current() {
        return current;
    }

    /** Returns whether the current record comes from a different database than the previous one. */
    boolean changesAt(RecordReader records) {
        return !Objects.equals(records.bucket(), database);
    }

    /**
     * Switches to the bucket of the current record.
     *
     * @throws BadRecordException if the import is limited to one bucket
     */
    void moveTo(RecordReader records) throws BadRecordException {
        database = records.bucket();
        if (chosen.isGiven() || isBulk) {
            throw BadRecordException.finalAt(
                    records.place(),
                    "the dump has a second database%s; omit %s to import each database into the bucket of its name, or import one at a time (mdb_dump -s NAME)"
                            .formatted(
                                    database == null ? "" : ", '" + Excerpt.of(database) + "'",
                                    isBulk ? "--bulk and --bucket" : "--bucket"));
        }
        try {
            current = open();
        } catch (IllegalArgumentException e) {
            throw BadRecordException.finalAt(records.place(), String.valueOf(e.getMessage()));
        }
    }

    /** Returns the names of the buckets that were chosen by a database name in the input. */
    List<String> named() {
        return List.copyOf(named);
    }
}
