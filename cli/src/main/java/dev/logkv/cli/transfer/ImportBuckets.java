package dev.logkv.cli.transfer;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.cli.command.ReservedBuckets;
import dev.logkv.cli.option.BucketArguments;
import dev.logkv.cli.record.BadRecordException;
import dev.logkv.cli.record.Excerpt;
import dev.logkv.cli.rows.Rows;
import dev.logkv.engine.serving.ServingBucket;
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

    private final @Nullable LogKV db;
    private final BucketArguments chosen;
    private final WriteOptions write;
    private final Set<String> named = new LinkedHashSet<>();
    private @Nullable String database;
    private String name = "";

    /** The current bucket. It is null only if a dry run would have to create it. */
    private @Nullable Bucket current;

    /**
     * Opens or creates the bucket for the import's first record.
     *
     * @param db the store, or null for a dry run without one
     * @param database the database that a dump names for that record, or null
     */
    ImportBuckets(
            @Nullable LogKV db,
            BucketArguments chosen,
            WriteOptions write,
            @Nullable String database) {
        this.db = db;
        this.chosen = chosen;
        this.write = write;
        this.database = database;
        open();
    }

    private void open() {
        if (chosen.isGiven() || database == null) {
            name = chosen.name();
        } else {
            name = database;
            named.add(name);
        }
        if (db != null) {
            ReservedBuckets.checkWritable(db, name);
            current = write.isDryRun ? db.findBucket(name) : db.bucket(name);
            if (current instanceof ServingBucket stored) {
                stored.checkPut();
            }
        }
    }

    String name() {
        return name;
    }

    /** Returns the current bucket, or null if it does not exist in a dry run. */
    @Nullable Bucket current() {
        return current;
    }

    /** Returns whether the current record comes from a different database than the previous one. */
    boolean changesAt(Rows<?> rows) {
        return !Objects.equals(rows.database(), database);
    }

    /**
     * Switches to the bucket of the current record.
     *
     * @throws BadRecordException if the import is limited to one bucket
     */
    void moveTo(Rows<?> rows) throws BadRecordException {
        database = rows.database();
        if (chosen.isGiven() || write.bulk) {
            throw BadRecordException.finalAt(
                    rows.place(),
                    "the dump has a second database%s; omit %s to import each database into the bucket of its name, or import one at a time (mdb_dump -s NAME)"
                            .formatted(
                                    database == null ? "" : ", '" + Excerpt.of(database) + "'",
                                    write.bulk ? "--bulk and --bucket" : "--bucket"));
        }
        try {
            open();
        } catch (IllegalArgumentException e) {
            throw BadRecordException.finalAt(rows.place(), String.valueOf(e.getMessage()));
        }
    }

    /** Returns the names of the buckets that were chosen by a database name in the input. */
    List<String> named() {
        return List.copyOf(named);
    }
}
