package dev.logkv.engine.typed.bucket;

import static java.util.Objects.requireNonNull;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.BucketReader;
import dev.logkv.LogKVException;
import dev.logkv.Transaction;
import dev.logkv.engine.typed.bucket.Rows.IndexRow;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of one typed bucket: its records, its {@link History} and the metadata entries
 * (<em>rows</em>) of its codecs and indexes. All handles of the bucket share one instance.
 * Thread-safe.
 *
 * <p>This object's monitor is the bucket's <em>metadata lock</em>. It is held while rows are
 * written outside a transaction and while the bucket is dropped, so that no row outlives the drop.
 */
final class StoredBucket {

    final SystemBuckets system;
    private final Host host;
    private final Bucket records;
    private final Bucket writable;
    private final byte[] codecsKey;

    private volatile boolean isDropped;

    // The cached history, and the sequence number at which it was read.
    private volatile @Nullable History history;
    private volatile long historyReadAt = -1;

    StoredBucket(Host host, SystemBuckets system, Bucket records) {
        this.host = host;
        this.system = system;
        this.records = records;
        this.writable = host.unguarded(records);
        this.codecsKey = rowKey("");
        reload();
    }

    Host host() {
        return host;
    }

    String name() {
        return records.name();
    }

    /** Returns the handle for reading the records. */
    Bucket records() {
        return records;
    }

    /** Returns the handle for writing the records. */
    Bucket writable() {
        return writable;
    }

    /** Returns the handle for writing rows. */
    Bucket types() {
        return system.types();
    }

    /** Returns the handle for writing index entries. */
    Bucket entries() {
        return system.entries();
    }

    /** Returns the handle for reading index entries. */
    Bucket storedEntries() {
        return host.db().bucket(Rows.ENTRIES);
    }

    byte[] rowKey(String index) {
        return Rows.key(name(), index);
    }

    /** Returns the rows of the stored indexes by name. The store must be writable. */
    Map<String, IndexRow> rows() {
        return Rows.indexesOf(types(), name());
    }

    /**
     * Returns the row of one index, or null if it has none.
     *
     * @param view returns a reader of a bucket in the caller's snapshot, transaction or current
     *     state
     */
    @Nullable IndexRow row(String index, Function<Bucket, BucketReader> view) {
        Bucket types = host.db().findBucket(Rows.TYPES);
        byte[] stored = types == null ? null : view.apply(types).get(rowKey(index));
        return stored == null ? null : Rows.INDEXES.decode(stored);
    }

    void putRow(Batch batch, String index, IndexRow row) {
        batch.put(types(), rowKey(index), Rows.INDEXES.encode(row));
    }

    /** Returns the bucket's history, or null if no codecs are recorded for it. */
    @Nullable History history() {
        if (host.isForReading() && historyReadAt != host.sequence(null)) {
            reload();
        }
        return history;
    }

    /** Returns whether a migration may have run after a sequence number. */
    boolean mayBeMigratedSince(long sequence) {
        History now = history();
        return now != null && now.run() != null && sequence < historyReadAt;
    }

    /** Reads the history from the store. */
    synchronized void reload() {
        long sequence = host.sequence(null);
        Bucket types = host.db().findBucket(Rows.TYPES);
        history = History.read(types == null ? null : host.unguarded(types), name());
        historyReadAt = sequence;
    }

    /**
     * Stores a history. Writers watch the codec row before they read the history, so rewriting that
     * row aborts every transaction that has read the old history.
     */
    synchronized void record(History next) {
        history = next;
        try {
            write(batch -> next.write(batch, types(), name()));
        } finally {
            reload();
        }
    }

    /**
     * Publishes a history to the open handles without storing it. The next {@link #reload} reverts
     * to the stored history.
     */
    synchronized void announce(History next) {
        if (history != null) { // otherwise the bucket has no handles yet
            history = next;
            write(this::fence);
        }
    }

    /** Makes a transaction conflict with every later {@link #fence} or change of the history. */
    void enlist(Transaction transaction) {
        checkWritable();
        host.watch(transaction, types(), codecsKey);
    }

    /**
     * Adds a rewrite of the unchanged codec row to a batch, which makes running typed write
     * transactions conflict. Every typed write that commits after the batch has therefore seen the
     * history and the index layout that were published before the batch. A write without a
     * transaction gets the same guarantee by checking both under the store's write lock.
     */
    void fence(Batch batch) {
        batch.put(types(), codecsKey, requireNonNull(types().get(codecsKey)));
    }

    /** Writes rows or index entries, under the metadata lock. */
    void write(Consumer<Batch> operations) {
        assert Thread.holdsLock(this);
        checkExists();
        host.write(operations);
    }

    void markDropped() {
        assert Thread.holdsLock(this);
        isDropped = true;
    }

    void checkWritable() {
        if (host.isForReading()) {
            throw new LogKVException.ReadOnly();
        }
    }

    void checkExists() {
        if (isDropped) {
            throw new IllegalStateException("bucket '" + name() + "' was dropped");
        }
    }
}
