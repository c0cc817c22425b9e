package dev.logkv.engine.store;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.ChangeFeed;
import dev.logkv.Checkpoint;
import dev.logkv.Codec;
import dev.logkv.Durability;
import dev.logkv.FeedInfo;
import dev.logkv.FeedPosition;
import dev.logkv.FeedStart;
import dev.logkv.Index;
import dev.logkv.KeyCodec;
import dev.logkv.Latencies;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Migration;
import dev.logkv.ProgressListener;
import dev.logkv.Range;
import dev.logkv.Snapshot;
import dev.logkv.Stats;
import dev.logkv.Transaction;
import dev.logkv.TypedBucket;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.KeySpan;
import dev.logkv.engine.base.fs.MemoryFileSystem;
import dev.logkv.engine.store.checkpoint.Checkpointer;
import dev.logkv.engine.store.write.Faults;
import dev.logkv.engine.store.write.Mutation;
import dev.logkv.engine.typed.bucket.Rows;
import dev.logkv.engine.typed.bucket.TypedBuckets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link LogKV}: an open store, which also acts as its default bucket. It
 * delegates to the components in {@link StoreParts}. Thread-safe.
 */
final class Store extends StoreBucket implements LogKV {

    private final StoreParts parts;
    private final StoreCloser closer;
    private final StoreTypes types;
    private final Catalog catalog;
    private final Transactions transactions;
    private final StoreFeeds feeds;

    /** Null unless the store is read-only. */
    private final @Nullable StoreReader reader;

    Store(StoreParts parts) {
        this(parts, null);
    }

    Store(StoreReader reader) {
        this(reader.parts(), reader);
    }

    private Store(StoreParts parts, @Nullable StoreReader reader) {
        super(parts, "", CatalogLayout.DEFAULT_ID, null);
        this.parts = parts;
        this.reader = reader;
        this.types = new StoreTypes(parts, this);
        this.catalog = new Catalog(parts, types);
        this.transactions = new Transactions(parts);
        this.feeds = new StoreFeeds(parts, catalog, reader);
        catalog.load();
        StaticInitializers.run(reader == null && catalog.find(Rows.TYPES) != null);
        // Create the closer last, because its worker would leak if a later step threw.
        this.closer = new StoreCloser(parts, reader, feeds::close);
    }

    @Override
    public Bucket bucket(String name) {
        checkOpen();
        return name.isEmpty() ? this : catalog.getOrCreate(name);
    }

    @Override
    public <K, V> TypedBucket<K, V> bucket(
            String name,
            KeyCodec<K> keys,
            Codec<V> values,
            List<? extends Index<? super V, ?>> indexes,
            List<Migration<V>> migrations) {
        checkOpen();
        return types.buckets().open(name, keys, values, indexes, migrations);
    }

    @Override
    public boolean dropIndex(String bucket, String index) {
        checkOpen();
        parts.isolation().scope().check();
        return types.buckets().dropIndex(bucket, index);
    }

    @Override
    public @Nullable Bucket findBucket(String name) {
        checkOpen();
        return name.isEmpty() ? this : catalog.find(name);
    }

    @Override
    public List<String> bucketNames() {
        checkOpen();
        return catalog.names();
    }

    @Override
    public boolean dropBucket(String name) {
        checkOpen();
        parts.isolation().scope().check();
        StoreBucket bucket = catalog.find(name);
        if (bucket != null && TypedBuckets.isInternal(name)) {
            bucket.checkWritable();
        }
        return types.buckets().drop(name, () -> catalog.drop(name));
    }

    @Override
    public void write(Consumer<? super Batch> operations) {
        write(operations, parts.options().durability());
    }

    @Override
    public void write(Consumer<? super Batch> operations, Durability durability) {
        checkOpen();
        parts.isolation().scope().check();
        BatchBuilder batch = BatchBuilder.of(parts);
        Mutation mutation;
        try {
            operations.accept(batch);
        } finally {
            mutation = batch.finish();
        }
        if (batch.hasDeferred()) {
            transactions.runForWrite(transaction -> batch.replay(transaction, this), durability);
        } else if (mutation.operations() > 0) {
            parts.groupCommit().write(mutation, durability);
        }
    }

    @Override
    public <T extends @Nullable Object, X extends Exception> T transact(Transaction.Body<T, X> body)
            throws X {
        return transact(body, parts.options().durability());
    }

    @Override
    public <T extends @Nullable Object, X extends Exception> T transact(
            Transaction.Body<T, X> body, Durability durability) throws X {
        checkOpen();
        return transactions.run(body, durability);
    }

    @Override
    public Transaction begin() {
        checkOpen();
        return new StoreTransaction(parts, true, null);
    }

    private void checkOpen() {
        parts.health().checkOpen();
    }

    @Override
    public Optional<Path> directory() {
        checkOpen();
        return parts.environment().fileSystem() instanceof MemoryFileSystem
                ? Optional.empty()
                : Optional.of(parts.directory().path());
    }

    @Override
    public UUID storeId() {
        checkOpen();
        return parts.checkpointer().id();
    }

    @Override
    public Snapshot snapshot() {
        checkOpen();
        return new StoreSnapshot(parts);
    }

    @Override
    public Checkpoint checkpoint(Path directory) {
        checkOpen();
        try {
            return reader == null ? copy(directory) : copyStored(directory);
        } catch (IOException e) {
            throw new LogKVException.Io("cannot copy the store to " + directory + ": " + e, e);
        } catch (Exception e) {
            throw parts.health().explain(Faults.rethrow(e));
        }
    }

    private Checkpoint copy(Path directory) throws Exception {
        try (Checkpointer.PinnedState pinned =
                parts.checkpointer().begin(parts.tasks().flush()::flushIfSpaceIsAmple)) {
            return parts.environment()
                    .scheduler()
                    .call("checkpoint", () -> parts.checkpointer().copy(pinned, directory));
        }
    }

    private Checkpoint copyStored(Path directory) throws Exception {
        return parts.environment()
                .scheduler()
                .call("checkpoint", () -> parts.checkpointer().copyStored(directory));
    }

    @Override
    public boolean isOpenedReadOnly() {
        return parts.health().isForReading();
    }

    @Override
    public void refresh() {
        checkOpen();
        StoreReader refreshed = reader;
        if (refreshed == null) {
            return;
        }
        try {
            parts.environment()
                    .scheduler()
                    .call(
                            "refresh",
                            () -> {
                                refreshed.refresh();
                                return Boolean.TRUE;
                            });
            catalog.load();
        } catch (IOException e) {
            throw new LogKVException.Io("cannot refresh the store: " + e, e);
        } catch (Exception e) {
            throw parts.health().explain(Faults.rethrow(e));
        }
    }

    @Override
    public ChangeFeed changes(FeedStart start) {
        refresh();
        return feeds.open(null, start);
    }

    @Override
    public ChangeFeed changes(String name, FeedStart start) {
        refresh();
        return feeds.open(name, start);
    }

    @Override
    public ChangeFeed changesAfter(FeedPosition position) {
        refresh();
        return feeds.resume(null, position);
    }

    @Override
    public ChangeFeed changesAfter(String name, FeedPosition position) {
        refresh();
        return feeds.resume(name, position);
    }

    @Override
    public List<FeedInfo> feeds() {
        checkOpen();
        return feeds.list();
    }

    @Override
    public boolean dropFeed(String name) {
        checkOpen();
        return feeds.drop(name);
    }

    @Override
    public void sync() {
        parts.groupCommit().sync();
    }

    @Override
    public void flush() {
        checkOpen();
        parts.tasks().flush().flush();
    }

    @Override
    public void compact() {
        compactAll(ProgressListener.NONE);
    }

    @Override
    public void compactAll(ProgressListener listener) {
        checkOpen();
        Objects.requireNonNull(listener, "listener");
        parts.tasks().flush().flushBefore(parts.segments().active().sealAndShrink());
        parts.tasks().compaction().compact(null, listener);
        closer.shrinker().afterCompaction();
    }

    @Override
    public void compactRange(Bucket bucket, Range range, ProgressListener listener) {
        checkOpen();
        Objects.requireNonNull(listener, "listener");
        int id = StoreBucket.of(bucket, parts.writePath()).idAt(parts.state().visibleSequence());
        KeyRange keys = KeyRange.of(id, range);
        parts.tasks().flush().flush();
        parts.tasks().compaction().compact(new KeySpan(keys.first(), keys.end()), listener);
    }

    @Override
    public Stats stats() {
        checkOpen();
        return StatsReport.of(parts, catalog.count());
    }

    @Override
    public long headroomBytes() {
        checkOpen();
        try {
            return parts.pressure().headroom().query();
        } catch (IOException e) {
            checkOpen();
            throw new LogKVException.Io("cannot determine the free disk space: " + e, e);
        }
    }

    @Override
    public long diskBytesMax() {
        checkOpen();
        return parts.options().diskBytesMax();
    }

    @Override
    public long liveBytes() {
        checkOpen();
        return StatsReport.liveBytes(parts);
    }

    @Override
    public Latencies latencies() {
        checkOpen();
        return parts.measures().latencies();
    }

    @Override
    public void close() {
        closer.close(true);
    }

    /** For tests. */
    StoreParts parts() {
        return parts;
    }

    @Override
    public String toString() {
        return "LogKV[" + parts.directory().path() + "]";
    }
}
