package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Snapshot;
import dev.logkv.engine.typed.bucket.IndexPolicy.Action;
import dev.logkv.engine.typed.bucket.IndexPolicy.Evidence;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether one handle of a typed bucket can trust a stored index. An index is
 * <em>accepted</em> once the handle has built it or found it valid. This class holds the
 * declaration, and the {@link Evidence} that the handle has gathered about the stored index. Each
 * handle has its own evidence, because two handles may declare an index with different codecs.
 * Thread-safe.
 */
final class IndexTrust {

    final IndexDeclaration declared;
    private final StoredBucket bucket;
    private final Host host;

    /** The id of the newest stored index that was built or accepted for this declaration. */
    private final AtomicInteger acceptedId = new AtomicInteger();

    /**
     * Whether the sample of records that was checked at open included a record without its index
     * entry. A matching fingerprint is then not enough to trust the index.
     */
    private volatile boolean hasFailedSample;

    /** The sequence number of the last snapshot in which a comparison found the index correct. */
    private volatile long equalAt = -1;

    IndexTrust(StoredBucket bucket, IndexDeclaration declared) {
        this.bucket = bucket;
        this.host = bucket.host();
        this.declared = declared;
    }

    /**
     * Decides what to do with a stored index when the bucket is opened. An index is kept only after
     * a check against a sample of the records.
     */
    Action atOpen(@Nullable IndexRow row) {
        Action action = IndexPolicy.decide(declared, row, host.token(), Evidence.NONE);
        if (action != Action.KEEP) {
            return action;
        }
        if (!IndexCheck.agreesAtEnds(bucket, new ActiveIndex(declared, requireNonNull(row)))) {
            hasFailedSample = true;
            return IndexPolicy.decide(declared, row, host.token(), Evidence.SUSPECT);
        }
        accept(row);
        return Action.KEEP;
    }

    /**
     * Marks the layout's index of this name as accepted, if writers maintain it with this handle's
     * declaration.
     */
    void follow(Layout layout) {
        ActiveIndex active = layout.find(declared.name());
        if (active != null && active.declared().equals(declared)) {
            accept(active.row());
        }
    }

    private void accept(IndexRow row) {
        // Never lower acceptedId: a snapshot can see an earlier build of the index, with a lower
        // id.
        if (row.id() > acceptedId.get()) {
            acceptedId.accumulateAndGet(row.id(), Math::max);
        }
    }

    /**
     * Returns the layout's index with the declared name, or null if that index is absent, not built
     * or not accepted. Does no I/O.
     */
    @Nullable ActiveIndex ifAccepted(Layout layout) {
        ActiveIndex active = layout.find(declared.name());
        return active != null && active.row().isBuilt() && active.row().id() == acceptedId.get()
                ? active
                : null;
    }

    /** Returns the index as a view sees it, or null if it is absent, unfinished or redefined. */
    @Nullable ActiveIndex ifBuilt(Function<Bucket, BucketReader> view) {
        IndexRow row = bucket.row(declared.name(), view);
        return row != null && row.isBuilt() && declared.matches(row)
                ? new ActiveIndex(declared, row)
                : null;
    }

    /**
     * Returns the index for a query in a snapshot or a transaction. A query cannot rebuild an
     * index, so an index that {@link IndexPolicy} would not keep is compared with the records
     * instead.
     *
     * @param given the view's snapshot, or null for a transaction
     * @throws IllegalStateException if the index is not built, or is wrong
     */
    ActiveIndex forQuery(Function<Bucket, BucketReader> view, @Nullable Snapshot given) {
        ActiveIndex active = ifBuilt(view);
        if (active == null) {
            throw new IllegalStateException(notBuilt());
        }
        IndexRow row = active.row();
        long token = host.token();
        if (IndexPolicy.decide(declared, row, token, evidence(row, given)) != Action.KEEP) {
            // A transaction supplies no snapshot, so the comparison reads the store's current
            // state. The result also holds for the transaction's older state only if no write has
            // bypassed the index, which a matching token proves.
            String problem =
                    given != null || row.hasToken(token)
                            ? compare(active, given)
                            : declared + " may have missed a write";
            if (problem != null) {
                throw new IllegalStateException(
                        problem + "; open the store for writing, and the bucket with this index");
            }
        }
        if (row.hasToken(token)) {
            accept(row);
        }
        return active;
    }

    private Evidence evidence(IndexRow row, @Nullable Snapshot given) {
        if (given != null && given.sequence() == equalAt) {
            return Evidence.EQUAL;
        }
        if (row.id() == acceptedId.get()) {
            return Evidence.ACCEPTED;
        }
        return hasFailedSample || declared.hasFunction() ? Evidence.SUSPECT : Evidence.NONE;
    }

    /**
     * Compares the index with the records, and returns the difference, or null if there is none.
     */
    private @Nullable String compare(ActiveIndex active, @Nullable Snapshot given) {
        try (Snapshot own = given == null ? host.db().snapshot() : null) {
            var check = new IndexCheck(bucket, requireNonNullElse(given, own), List.of(active));
            if (given != null && check.problems.isEmpty()) {
                equalAt = given.sequence();
            }
            return check.problems.get(active.name());
        }
    }

    /** Returns the error message for an index that is absent, unfinished or redefined. */
    String notBuilt() {
        bucket.checkExists();
        return declared
                + " is not built, or was replaced by another version: open the bucket with"
                + " it in a writable store, and call buildIndexes";
    }
}
