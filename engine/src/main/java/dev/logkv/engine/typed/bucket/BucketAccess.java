package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.Durability;
import dev.logkv.Snapshot;
import dev.logkv.Transaction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Routes the reads and writes of a typed bucket's view: to the store's current state, or through a
 * snapshot, a transaction or a batch. Thread-safe.
 *
 * <p>A write normally runs in a transaction, so that a record and its index entries change
 * atomically. The transaction watches the bucket's <em>codec row</em>, a metadata entry that is
 * rewritten when an index is added or the codecs change, so it conflicts with such a change. A
 * <em>direct write</em> is the fast path without a transaction.
 */
final class BucketAccess<K, V> {

    /**
     * Aborts a direct write if a concurrent change of indexes or codecs makes a transaction
     * necessary.
     */
    private static final class NeedsTransaction extends IllegalStateException {
        private static final long serialVersionUID = 1;
    }

    final IndexLifecycle lifecycle;
    final StoredBucket bucket;
    final RecordCodecs<K, V> codecs;
    final Durability durability;

    // At most one of these three is not null.
    final @Nullable Snapshot snapshot;
    final @Nullable Transaction transaction;
    final @Nullable Batch batch;

    /** Whether a read without {@code in(tx)} created this view, inside {@code transact}. */
    private boolean isJoined;

    /**
     * Whether the transaction watches the bucket's codec row. Guarded by the transaction's lock.
     */
    private boolean isEnlisted;

    /**
     * Creates the access path of a view. If both {@code snapshot} and {@code batch} are null, the
     * view uses the store's current state.
     *
     * @param batch a batch, a {@link Transaction}, or null
     */
    BucketAccess(
            IndexLifecycle lifecycle,
            RecordCodecs<K, V> codecs,
            @Nullable Snapshot snapshot,
            @Nullable Batch batch,
            Durability durability) {
        this.lifecycle = lifecycle;
        this.bucket = lifecycle.bucket;
        this.codecs = codecs;
        this.snapshot = snapshot;
        this.transaction = batch instanceof Transaction given ? given : null;
        this.batch = transaction == null ? batch : null;
        this.durability = requireNonNull(durability);
    }

    BucketAccess<K, V> withDurability(Durability other) {
        return new BucketAccess<>(
                lifecycle, codecs, snapshot, batch == null ? transaction : batch, other);
    }

    BucketAccess<K, V> in(Batch other) {
        var access = new BucketAccess<>(lifecycle, codecs, null, requireNonNull(other), durability);
        if (other instanceof Transaction given) {
            access.checkMigrated(bucket.host().sequence(given));
        }
        return access;
    }

    BucketAccess<K, V> in(Snapshot other) {
        var access = new BucketAccess<>(lifecycle, codecs, other, null, durability);
        access.checkMigrated(other.sequence());
        return access;
    }

    /**
     * Returns the view for one read by the calling thread. Inside {@code transact}, a view of the
     * current state reads in that transaction, so it must use the indexes that the transaction
     * sees.
     */
    BucketAccess<K, V> forRead() {
        Transaction enclosing = isCurrent() ? bucket.host().enclosingTransaction() : null;
        if (enclosing == null) {
            return this;
        }
        BucketAccess<K, V> joined = in(enclosing);
        joined.isJoined = true;
        return joined;
    }

    /** Refuses a snapshot or a transaction that sees records from before a migration. */
    private void checkMigrated(long sequence) {
        if (bucket.mayBeMigratedSince(sequence)) {
            History then =
                    History.read(reader(bucket.host().db().bucket(Rows.TYPES)), bucket.name());
            if (then == null || then.isMigrating() || then.migration() != codecs.migration) {
                throw new IllegalStateException(
                        "bucket '%s' was migrated after this snapshot or transaction began"
                                .formatted(bucket.name()));
            }
        }
    }

    /**
     * Returns the active index if it is built and this handle already trusts it, otherwise null.
     */
    @Nullable ActiveIndex ifAccepted(IndexTrust index) {
        return index.ifAccepted(lifecycle.indexes.layout());
    }

    /**
     * Returns an index as this snapshot or transaction sees it; see {@link IndexTrust#forQuery}.
     */
    ActiveIndex forQuery(IndexTrust index) {
        Layout layout = lifecycle.indexes.layout();
        index.follow(layout);
        ActiveIndex read = index.forQuery(this::reader, snapshot);
        // After a rebuild, the transaction's writes may have gone to the new index. A query of the
        // old index would miss them, and the commit would conflict anyway.
        ActiveIndex written = layout.find(read.name());
        if (transaction != null
                && transaction.count() > 0
                && written != null
                && written.row().id() != read.row().id()) {
            throw bucket.host()
                    .conflict(
                            transaction,
                            read.declared()
                                    + " was rebuilt after this transaction began: run the transaction again");
        }
        return read;
    }

    /**
     * Tries a write without a transaction, which is possible while the bucket has no index and its
     * records have no components unknown to these codecs.
     *
     * @param write receives a precondition, which it must run under the store's write lock
     * @return the result of the write, or null if nothing was written and a transaction is needed
     */
    <R> @Nullable R writeDirectly(Function<Runnable, R> write) {
        if (batch != null || !isCurrent() || !allowsDirectWrite()) {
            return null;
        }
        try {
            return write.apply(this::checkDirectWrite);
        } catch (NeedsTransaction e) {
            return null;
        }
    }

    private void checkDirectWrite() {
        if (!allowsDirectWrite()) {
            throw new NeedsTransaction();
        }
    }

    private boolean allowsDirectWrite() {
        codecs.check(bucket.history());
        return lifecycle.indexes.layout().isEmpty() && !codecs.mayHaveUnknown();
    }

    /**
     * Runs a write that returns no result. In a batch view, the write is deferred until the batch
     * commits.
     *
     * @param ignoresExpiry true if the write has the same effect when a record expires meanwhile,
     *     so that the expiry need not cause a conflict
     */
    void write(boolean ignoresExpiry, Consumer<IndexedWriter> operation) {
        if (batch != null) {
            bucket.host().defer(batch, deferred -> in(deferred).write(ignoresExpiry, operation));
            return;
        }
        Function<IndexedWriter, Boolean> withResult =
                writer -> {
                    operation.accept(writer);
                    return Boolean.TRUE;
                };
        update(ignoresExpiry ? ignoringExpiry(withResult) : withResult);
    }

    <R> Function<IndexedWriter, R> ignoringExpiry(Function<IndexedWriter, R> operation) {
        return writer ->
                bucket.host().ignoringExpiry(writer.transaction(), () -> operation.apply(writer));
    }

    /** Runs a write in this view's transaction, or else in a new transaction. */
    <R extends @Nullable Object> R update(Function<IndexedWriter, R> operation) {
        if (isCurrent()) {
            return bucket.host()
                    .<R>transact(
                            own -> {
                                bucket.enlist(own);
                                return operation.apply(writer(own));
                            },
                            durability);
        }
        if (transaction == null) {
            throw snapshotWritten();
        }
        synchronized (bucket.host().lockOf(transaction)) {
            if (!isEnlisted) {
                bucket.enlist(transaction);
                isEnlisted = true;
            }
            return operation.apply(writer(transaction));
        }
    }

    static IllegalStateException snapshotWritten() {
        return new IllegalStateException("a snapshot cannot be written to");
    }

    /** Returns whether this view reads the current state, in which two reads may differ. */
    boolean isCurrent() {
        if (batch != null) {
            throw new IllegalStateException(
                    "a batch can only put and delete; to read as well, use a transaction");
        }
        return snapshot == null && transaction == null;
    }

    /**
     * Returns a reader of the target bucket that uses this view's snapshot or transaction, if any.
     */
    BucketReader reader(Bucket target) {
        if (isJoined || isCurrent()) {
            return target;
        }
        return snapshot != null
                ? snapshot.reader(target)
                : requireNonNull(transaction).reader(target);
    }

    /**
     * Throws if this view belongs to a transaction, a batch or a snapshot, or if the bucket was
     * migrated since the handle was opened.
     *
     * @param method the calling method's name, for the error message
     */
    void checkWhole(String method) {
        codecs.check(bucket.history());
        if (batch != null || !isCurrent()) {
            throw new IllegalStateException(
                    method + " is not available in a transaction, a batch or a snapshot");
        }
    }

    /** Returns the writer for one operation of a transaction that already watches the codec row. */
    private IndexedWriter writer(Transaction enlisted) {
        codecs.check(bucket.history());
        return lifecycle.indexes.writer(enlisted);
    }
}
