package dev.logkv.engine.index;

import dev.logkv.Bucket;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.Map;

/** Refuses writers that cannot check a bucket's unique index. */
public final class UniqueIndexes {
    /** The failure of a write that cannot be checked. */
    public static final class Refusal extends IllegalStateException {
        private static final long serialVersionUID = 1;

        Refusal(String message) {
            super(message);
        }
    }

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

    /** Throws if a declaration would take the uniqueness from a stored index. */
    static void checkKept(String bucket, IndexDeclaration declared, Map<String, IndexRow> indexes) {
        IndexRow row = indexes.get(declared.name());
        if (row != null && row.isUnique() && row.isBuilt() && !declared.index().isUnique()) {
            throw new IllegalStateException(
                    "the index '%s' of bucket '%s' is unique. Declare it so, or first remove it with LogKV.dropIndex"
                            .formatted(declared.name(), bucket));
        }
    }

    private static void check(String bucket, String index, IndexRow row) {
        // An unfinished index is ignored, because its build may have failed on duplicates that must
        // be fixed.
        if (row.isUnique() && row.isBuilt()) {
            throw new Refusal(
                    "bucket '%s' has the unique index '%s', which this write cannot check. Write from a program that opens the bucket with that index, or remove the index with LogKV.dropIndex or 'logkv delete --drop-index'"
                            .formatted(bucket, index));
        }
    }
}
