package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.Map;

/** Refuses writers that cannot check a bucket's unique index. */
public final class UniqueIndexes {
    private UniqueIndexes() {}

    /** Throws if the rows of all typed buckets have a unique index for this bucket. */
    public static void checkNone(String bucket, Bucket rows) {
        Rows.indexes(rows, bucket)
                .forEach((names, row) -> check(bucket, (String) names.getLast(), row));
    }

    /** Throws if one of a bucket's stored indexes is unique. */
    static void checkNone(String bucket, Map<String, IndexRow> indexes) {
        indexes.forEach((name, row) -> check(bucket, name, row));
    }

    private static void check(String bucket, String index, IndexRow row) {
        // An unfinished index is ignored, because its build may have failed on duplicates that must
        // be fixed.
        if (row.isUnique() && row.isBuilt()) {
            throw new IllegalStateException(
                    "bucket '%s' has the unique index '%s', which this write cannot check. Write from a program that opens the bucket with that index, or remove the index with LogKV.dropIndex or 'logkv delete --drop-index'"
                            .formatted(bucket, index));
        }
    }
}
