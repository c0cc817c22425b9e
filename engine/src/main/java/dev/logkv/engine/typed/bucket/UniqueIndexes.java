package dev.logkv.engine.typed.bucket;

import dev.logkv.Bucket;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import java.util.Map;
import org.jspecify.annotations.Nullable;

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
        checkNone(bucket, Rows.indexesOf(rows, bucket));
    }

    /** Refuses a write if one of the stored indexes that it cannot check is unique. */
    static void checkNone(String bucket, Map<String, IndexRow> unchecked) {
        String unique = find(unchecked);
        if (unique != null) {
            throw refusal(bucket, unique);
        }
    }

    /** Refuses an open if one of the stored indexes that it does not declare is unique. */
    static void checkDeclared(String bucket, Map<String, IndexRow> undeclared) {
        String unique = find(undeclared);
        if (unique != null) {
            throw new IllegalStateException(
                    "bucket '%1$s' has the unique index '%2$s', which this program does not declare. Declare it too, or open the store with LogKV.openReadOnly. To roll back to a program without it, or to rename it, first remove it: call db.dropIndex(\"%1$s\", \"%2$s\") before db.bucket, or run 'logkv delete DIR --bucket %1$s --drop-index %2$s'. A program that only reads or deletes can declare no indexes"
                            .formatted(bucket, unique));
        }
    }

    /** Throws if a declaration would take the uniqueness from a stored index. */
    static void checkKept(String bucket, IndexDeclaration declared, Map<String, IndexRow> indexes) {
        IndexRow row = indexes.get(declared.name());
        if (row != null && isEnforced(row) && !declared.index().isUnique()) {
            throw new IllegalStateException(
                    "the index '%s' of bucket '%s' is unique. Declare it so, or first remove it with LogKV.dropIndex"
                            .formatted(declared.name(), bucket));
        }
    }

    /** Returns the name of a unique index among these, or null. */
    static @Nullable String find(Map<String, IndexRow> indexes) {
        for (Map.Entry<String, IndexRow> index : indexes.entrySet()) {
            if (isEnforced(index.getValue())) {
                return index.getKey();
            }
        }
        return null;
    }

    static Refusal refusal(String bucket, String index) {
        return new Refusal(
                "bucket '%s' has the unique index '%s', which this write cannot check. Write from a program that opens the bucket with that index, or remove the index with LogKV.dropIndex or 'logkv delete --drop-index'"
                        .formatted(bucket, index));
    }

    /** An unfinished index is not enforced, because its build may have failed on duplicates. */
    private static boolean isEnforced(IndexRow row) {
        return row.isUnique() && row.isBuilt();
    }
}
