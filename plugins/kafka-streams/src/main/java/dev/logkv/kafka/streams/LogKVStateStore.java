package dev.logkv.kafka.streams;

import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all state stores: opening, changelog restoration, commit and close. One thread
 * writes; any number read.
 *
 * <p>A read-only view, as {@code readOnly} returns it, is another instance of the same class that
 * reads the same bucket at its own isolation level.
 */
abstract class LogKVStateStore implements StateStore {

    /** Whether reads see uncommitted writes. */
    final IsolationLevel level;

    private final String name;
    private final Layout layout;

    /** The store that owns the bucket: this one, unless this is a view. */
    private final LogKVStateStore owner;

    private @Nullable StateStoreContext context;
    private volatile @Nullable TaskBucket bucket;

    LogKVStateStore(String name, Layout layout) {
        this.name = name;
        this.layout = layout;
        this.level = IsolationLevel.READ_UNCOMMITTED;
        this.owner = this;
    }

    /** Creates a read-only view. */
    LogKVStateStore(LogKVStateStore store, IsolationLevel level) {
        this.name = store.name;
        this.layout = store.layout;
        this.level = level;
        this.owner = store.owner;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public void init(StateStoreContext stateStoreContext, StateStore root) {
        context = stateStoreContext;
        open(stateStoreContext);
        RecordBatchingStateRestoreCallback callback = records -> restore(records, openToRestore());
        stateStoreContext.register(root, callback);
    }

    private TaskBucket open(StateStoreContext place) {
        TaskBucket opened = TaskBucket.open(place, name, layout);
        try {
            opened(opened);
        } catch (Throwable e) {
            opened.close();
            throw e;
        }
        bucket = opened;
        return opened;
    }

    /** A hook for subclasses, called whenever the bucket has been opened and before it is used. */
    void opened(TaskBucket opened) {}

    /** Applies changelog records. */
    abstract void restore(Collection<ConsumerRecord<byte[], byte[]>> records, TaskBucket into);

    /** Returns the bucket to restore into. */
    private TaskBucket openToRestore() {
        TaskBucket current = bucket();
        return current.isClosed() && context != null
                ? open(context) // Kafka Streams may restore a store that it has closed before
                : current;
    }

    /** Returns the bucket, which may be closed. */
    final TaskBucket bucket() {
        TaskBucket current = owner.bucket;
        if (current == null) {
            throw new InvalidStateStoreException("State store " + name + " was never opened");
        }
        return current;
    }

    @Override
    public final void commit(Map<TopicPartition, Long> changelogOffsets) {
        TaskBucket current = bucket;
        if (current != null && !current.isClosed()) {
            current.commit(changelogOffsets);
        }
    }

    // Kafka's interface lacks a nullness annotation.
    @SuppressWarnings("NullAway")
    @Override
    public final @Nullable Long committedOffset(TopicPartition partition) {
        return bucket().committed().offsets().get(partition);
    }

    // Kafka deprecates this method because a future version will require every store to manage its
    // offsets.
    @SuppressWarnings("deprecation")
    @Override
    public final boolean managesOffsets() {
        return true;
    }

    @Override
    public final boolean persistent() {
        return true;
    }

    @Override
    public final boolean isOpen() {
        TaskBucket current = owner.bucket;
        return current != null && !current.isClosed();
    }

    @Override
    public final void close() {
        TaskBucket current = bucket;
        if (current != null) {
            current.close();
        }
    }

    @Override
    public final long approximateNumUncommittedBytes() {
        return isOpen() ? bucket().uncommittedBytes() : 0;
    }

    @Override
    public final Position getPosition() {
        return bucket().position(level);
    }

    @Override
    public final <R> QueryResult<R> query(
            Query<R> query, PositionBound positionBound, QueryConfig config) {
        return Queries.answer(
                query,
                positionBound,
                config,
                this,
                bucket(),
                answerTo(query, config.getIsolationLevel()));
    }

    /**
     * Returns a function that executes the query, or null if the store does not support its type.
     */
    abstract @Nullable Supplier<@Nullable Object> answerTo(
            Query<?> query, IsolationLevel isolationLevel);
}
