package dev.logkv.kafka.streams;

import dev.logkv.Batch;
import dev.logkv.Bucket;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.apache.kafka.streams.processor.internals.ChangelogRecordDeserializationHelper;
import org.apache.kafka.streams.query.Position;
import org.jspecify.annotations.Nullable;

/**
 * The bucket of one open state store, with its commit protocol. One thread writes; any number read.
 *
 * <p>With transactional stores, writes are staged on the heap until Kafka Streams commits, and are
 * then written with their offsets in one atomic batch. So the bucket always reflects a commit, and
 * needs no rebuild after a crash.
 *
 * <p>Otherwise writes go directly to the bucket, which after a crash is ahead of its committed
 * offsets. That is harmless with at-least-once processing. With exactly-once, the bucket is emptied
 * when it is reopened, and Kafka Streams restores it from the changelog.
 */
final class TaskBucket {

    private final String store;
    private final StateStoreContext context;
    private final SharedStore shared;
    private final Bucket bucket;
    private final OpenCursors.Owner owner;
    private final byte[] commitKey;
    private final boolean isTransactional;
    private final boolean arePositionsLogged;

    private volatile CommitRecord committed;

    /** The input offsets of the writes since the last commit. */
    private volatile Position position = Position.emptyPosition();

    /**
     * The input offsets from the headers of restored changelog records, which count as committed.
     */
    private final Position restored = Position.emptyPosition();

    /** Empty and unused unless the stores are transactional. */
    private volatile StagedWrites staged = new StagedWrites();

    /** Ranges that have expired; the next commit deletes them. */
    private List<Range> expired = List.of();

    /** Whether the store was never written to, so that no changelog offset can be valid for it. */
    private boolean isBlank;

    private volatile boolean isClosed;

    private TaskBucket(
            String store,
            StateStoreContext context,
            SharedStore shared,
            Bucket bucket,
            CommitRecord committed) {
        this.store = store;
        this.context = context;
        this.shared = shared;
        this.bucket = bucket;
        this.owner = new OpenCursors.Owner(store + " in task " + context.taskId());
        this.commitKey = SharedStore.commitKey(bucket.name());
        this.committed = committed;
        this.isTransactional = Settings.areStoresTransactional(context.appConfigs());
        this.arePositionsLogged = Settings.arePositionsLogged(context.appConfigs());
        this.isBlank = committed.isWithoutOffsets() && bucket.first() == null;
    }

    /**
     * Opens the bucket of a state store, and creates it if the task's directory names none.
     *
     * @throws ProcessorStateException if that fails
     */
    static TaskBucket open(StateStoreContext context, String store, Layout layout) {
        TaskDirectory task = new TaskDirectory(context.stateDir().toPath());
        return translate(
                store,
                () -> {
                    SharedStore shared =
                            SharedStore.acquire(
                                    task.instance(), Settings.options(context.appConfigs()));
                    try {
                        return open(context, store, layout, task, shared);
                    } catch (Throwable e) {
                        shared.leave(task.bucketPrefix(store));
                        shared.release();
                        throw e;
                    }
                });
    }

    private static TaskBucket open(
            StateStoreContext context,
            String store,
            Layout layout,
            TaskDirectory task,
            SharedStore shared) {
        String name = task.bucketOf(store);
        if (name == null) {
            name = task.newBucket(store);
            task.assign(store, name);
        }
        Bucket bucket = shared.use(name);
        boolean isDirty = shared.committed(bucket, layout).isDirty();
        // Never empty a global store. Global stores are closed without a commit, so being dirty is
        // normal for them, and they reconsume any records that they lack.
        boolean isGlobal = context.taskId().partition() < 0;
        if (isDirty && !isGlobal && Settings.isExactlyOnce(context.appConfigs())) {
            shared.clear(bucket, CommitRecord.empty(layout));
        }
        bucket = Relayout.migrate(shared, task, store, bucket, layout);
        return new TaskBucket(store, context, shared, bucket, shared.committed(bucket, layout));
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    byte @Nullable [] get(byte[] key, IsolationLevel level) {
        byte[] value = level == IsolationLevel.READ_COMMITTED ? null : staged.get(key);
        if (value != null) {
            return value == StagedWrites.REMOVED ? null : value;
        }
        try {
            return LongKeys.get(bucket, key);
        } catch (LogKVException | IllegalStateException e) {
            throw failure(e);
        }
    }

    /** Opens a point-in-time scan. It must be closed. */
    Scan scan(Range range, IsolationLevel level) {
        return scan(range, /* isOneKey= */ false, level);
    }

    /**
     * Opens a point-in-time scan, which must be closed.
     *
     * @param isOneKey whether the range selects the windows, sessions or versions of a single key;
     *     see {@link BucketCursor#BucketCursor}
     */
    Scan scan(Range range, boolean isOneKey, IsolationLevel level) {
        Iterator<Map.Entry<byte[], byte[]>> writes =
                level == IsolationLevel.READ_COMMITTED || !isTransactional
                        ? Collections.emptyIterator()
                        : staged.scan(range);
        try {
            return new Scan(
                    new BucketCursor(this::cursor, range, isOneKey, shared.scanned()),
                    writes,
                    range.isReversed());
        } catch (LogKVException | IllegalStateException e) {
            throw failure(e);
        }
    }

    private RevocableCursor cursor(Range range) {
        return shared.cursors().watch(bucket.scan(range), owner);
    }

    long estimateCount() {
        return translate(store, () -> bucket.estimateCount(Range.all()));
    }

    /**
     * Stores a value.
     *
     * @param value null to remove the key
     */
    void put(byte[] key, byte @Nullable [] value) {
        isBlank = false;
        if (isTransactional) {
            staged.put(key, value);
        } else {
            markDirty();
            try {
                LongKeys.put(bucket, key, value);
            } catch (LogKVException | IllegalStateException e) {
                throw failure(e);
            }
        }
    }

    /** Stores several values: in one atomic batch, or in the staged writes. */
    void putAll(Consumer<Rows> entries) {
        isBlank = false;
        if (isTransactional) {
            entries.accept(staged::put);
        } else {
            markDirty();
            write(batch -> entries.accept(rowsOf(batch)));
        }
    }

    /**
     * Writes changelog records directly to the bucket, since they are already committed. If a crash
     * leaves the bucket ahead of its committed offset, the records are restored again, with the
     * same result.
     *
     * @param records the source of the entries; their headers may contain a position
     * @param expiredRanges the ranges that expired because of these records
     */
    void restore(
            Collection<ConsumerRecord<byte[], byte[]>> records,
            List<Range> expiredRanges,
            Consumer<Rows> entries) {
        isBlank = false;
        write(batch -> {
            entries.accept(rowsOf(batch));
            delete(batch, expiredRanges);
        });
        for (ConsumerRecord<byte[], byte[]> record : records) {
            ChangelogRecordDeserializationHelper.applyChecksAndUpdatePosition(
                    record, arePositionsLogged, restored);
        }
    }

    private Rows rowsOf(Batch batch) {
        return (key, value) -> LongKeys.put(batch, bucket, key, value);
    }

    /**
     * Deletes expired ranges, which the store no longer reads or writes. A transactional store
     * defers this to the next commit.
     *
     * @param ranges empty, or a superset of all ranges passed before
     */
    void expire(List<Range> ranges) {
        if (ranges.isEmpty()) {
            return;
        }
        if (isTransactional) {
            expired = ranges;
        } else {
            markDirty();
            write(batch -> delete(batch, ranges));
        }
    }

    private void delete(Batch batch, List<Range> ranges) {
        ranges.forEach(range -> batch.deleteRange(bucket, range));
    }

    private void write(Consumer<Batch> operations) {
        translate(
                store,
                () -> {
                    shared.store().write(operations);
                    return this;
                });
    }

    private void markDirty() {
        if (!committed.isDirty()) {
            CommitRecord dirty = committed.asDirty();
            write(batch -> batch.put(commitKey, dirty.encode()));
            committed = dirty;
        }
    }

    /** Moves the position to the record that is being processed. Call it after the writes. */
    void advancePosition() {
        RecordMetadata record = context.recordMetadata().orElse(null);
        if (record != null && record.topic() != null) {
            position.withComponent(record.topic(), record.partition(), record.offset());
        }
    }

    /**
     * Commits all writes, together with the offsets.
     *
     * <p>Offsets are ignored for a store that was never written to: Kafka Streams takes them from
     * files left by an earlier version, where they describe a different store.
     *
     * @param offsets see {@link CommitRecord#offsetsAfter}
     */
    void commit(Map<TopicPartition, Long> offsets) {
        CommitRecord next =
                new CommitRecord(
                        committed.version(),
                        committed.layout(),
                        false,
                        committed.offsetsAfter(isBlank ? unknown(offsets) : offsets),
                        committed.position().copy().merge(restored).merge(position));
        StagedWrites writes = staged;
        if (writes.bytes() == 0 && expired.isEmpty() && next.equals(committed)) {
            return;
        }
        write(batch -> {
            writes.addTo(rowsOf(batch));
            delete(batch, expired);
            batch.put(commitKey, next.encode());
        });
        committed = next;
        position = Position.emptyPosition();
        staged = new StagedWrites();
        expired = List.of();
    }

    /** Returns the same partitions with offsets that lead to a restore from the beginning. */
    private Map<TopicPartition, Long> unknown(Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, Long> unknown = new HashMap<>();
        boolean isGlobal = context.taskId().partition() < 0;
        offsets.keySet()
                .forEach(partition ->
                        unknown.put(partition, isGlobal ? null : CommitRecord.OFFSET_UNKNOWN));
        return unknown;
    }

    /** Returns the latest commit record. */
    CommitRecord committed() {
        return committed;
    }

    /** Returns a lower bound of the input position that is visible at an isolation level. */
    Position position(IsolationLevel level) {
        // Read the uncommitted position first. A concurrent commit moves its offsets into the
        // commit record, so the opposite order could miss them in both places.
        Position recent = position;
        Position all = committed.position().copy().merge(restored);
        return level == IsolationLevel.READ_COMMITTED && isTransactional ? all : all.merge(recent);
    }

    long uncommittedBytes() {
        return staged.bytes();
    }

    StateStoreContext context() {
        return context;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Closes the bucket and discards staged writes. Idempotent. */
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            owner.close();
            shared.leave(bucket.name());
            translate(
                    store,
                    () -> {
                        shared.release();
                        return this;
                    });
        }
    }

    private RuntimeException failure(RuntimeException e) {
        return e instanceof LogKVException
                ? new ProcessorStateException("State store " + store + ": " + e.getMessage(), e)
                : isClosed
                        ? new InvalidStateStoreException("State store " + store + " is closed", e)
                        : e;
    }

    private static <T> T translate(String store, Supplier<T> call) {
        try {
            return call.get();
        } catch (LogKVException | UncheckedIOException e) {
            throw new ProcessorStateException("State store " + store + ": " + e.getMessage(), e);
        }
    }
}
