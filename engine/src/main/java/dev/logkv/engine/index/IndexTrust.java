package dev.logkv.engine.index;

import static java.util.Objects.requireNonNullElse;

import dev.logkv.Bucket;
import dev.logkv.Snapshot;
import dev.logkv.engine.index.Layout.Live;
import dev.logkv.engine.index.Rows.IndexRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a stored index may serve a declaration: it must have seen every write, and have
 * been built from the same values. Thread-safe.
 */
final class IndexTrust {

    private final BucketIndexes bucket;
    private final Host host;

    /** The last snapshot in which an untrusted index was right: its sequence number by id. */
    private final Map<Integer, Long> verifiedAt = new ConcurrentHashMap<>();

    IndexTrust(BucketIndexes bucket, Host host) {
        this.bucket = bucket;
        this.host = host;
    }

    /** Returns an index as a view sees it, or null if that has no such index, or a part of it. */
    @Nullable Live ifBuilt(Declared declared, BucketView<?, ?> view) {
        Bucket types = host.db().findBucket(TypedBuckets.TYPES);
        byte[] stored =
                types == null ? null : view.reader(types).get(bucket.rowKey(declared.name()));
        IndexRow row = stored == null ? null : Rows.INDEXES.decode(stored);
        return row != null && row.isBuilt() && declared.matches(row)
                ? new Live(declared, row)
                : null;
    }

    /**
     * Returns an index for a query in a snapshot or a transaction.
     *
     * @throws IllegalStateException if it is not built, or is wrong
     */
    Live forQuery(Declared declared, BucketView<?, ?> view) {
        Live live = ifBuilt(declared, view);
        if (live == null) {
            throw new IllegalStateException(bucket.notBuilt(declared));
        }
        int id = live.row().id();
        boolean hasToken = live.row().hasToken(host.token());
        Snapshot given = view.snapshot;
        if (hasToken && (id == declared.trustedId || isSameCode(declared, live.row()))) {
            declared.trustedId = Math.max(declared.trustedId, id); // a snapshot's may be older
            return live;
        }
        if (given != null && verifiedAt.getOrDefault(id, -1L) == given.sequence()) {
            return live;
        }
        String problem = declared + " may have missed a write";
        if (given != null || hasToken) {
            try (Snapshot own = given == null ? host.db().snapshot() : null) {
                Snapshot snapshot = requireNonNullElse(given, own);
                problem = new IndexCheck(bucket, snapshot, List.of(live)).problems.get(live.name());
                if (problem == null && hasToken) {
                    declared.trustedId = Math.max(declared.trustedId, id);
                } else if (problem == null) {
                    verifiedAt.put(id, snapshot.sequence());
                }
            }
        }
        if (problem != null) {
            throw new IllegalStateException(
                    problem + "; open the store for writing, and the bucket with this index");
        }
        return live;
    }

    private static boolean isSameCode(Declared declared, IndexRow row) {
        return declared.isStampOf(row) && !declared.hasFunction() && !declared.hasDisagreed;
    }

    /**
     * Returns whether a stored index can serve a declaration without being compared, and notes it.
     */
    boolean admits(Declared declared, IndexRow row) {
        if (!declared.matches(row)
                || !row.hasToken(host.token())
                || !declared.isStampOf(row)
                || declared.codecs().isTrial()) { // another function may have built it
            return false;
        }
        if (!IndexCheck.agreesAtEnds(bucket, new Live(declared, row))) {
            declared.hasDisagreed = true;
            return false;
        }
        declared.trustedId = row.id();
        return true;
    }
}
