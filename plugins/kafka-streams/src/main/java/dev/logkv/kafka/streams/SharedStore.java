package dev.logkv.kafka.streams;

import dev.logkv.Bucket;
import dev.logkv.LogKV;
import dev.logkv.LogKVException;
import dev.logkv.Options;
import dev.logkv.Range;
import dev.logkv.Stats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The reference-counted LogKV store shared by all tasks of a Kafka Streams instance. It is open
 * while any of their state stores is, and may linger for some seconds during startup. Thread-safe.
 *
 * <p>Each state store has a bucket, and a {@link CommitRecord} in the default bucket. Buckets that
 * no {@link TaskDirectory} references are dropped when the store is opened, and then every minute.
 */
final class SharedStore {

    private static final System.Logger LOG = System.getLogger("dev.logkv.kafka.streams");

    /** The store's directory, next to the task directories. */
    private static final String DIRECTORY = "logkv";

    private static final long CLEANING_SECONDS = 60;

    /**
     * The largest log that is left unflushed at close, in bytes. Replaying such a short log at the
     * next open is faster than flushing it.
     */
    private static final long IDLE_LOG_BYTES = 1 << 20;

    /**
     * If the store is released within this time after it was acquired, the use counts as one of
     * Kafka's startup probes; see {@link #staysOpen}. A probe takes milliseconds, but longer in a
     * cold JVM.
     */
    private static final long POLL_NANOS_MAX = 5_000_000_000L;

    /** How long the store stays open after a startup probe. */
    private static final long OPEN_SECONDS = 10;

    private static final ConcurrentHashMap<Path, SharedStore> OPEN = new ConcurrentHashMap<>();

    private final Path instance;
    private final LogKV store;

    /**
     * The file key of the store's directory, to detect that it was deleted or recreated; or null.
     */
    private final @Nullable Object directoryKey;

    private final Set<String> inUse = ConcurrentHashMap.newKeySet();
    private final LongAdder scanned = new LongAdder();
    private final OpenCursors cursors = new OpenCursors();
    private final ScheduledThreadPoolExecutor cleaner;

    /**
     * The number of open state stores. This and the next three fields are guarded by the entry in
     * {@link #OPEN}.
     */
    private int users;

    /** When {@link #users} last rose from 0. */
    private long usedSinceNanos;

    /** The number of delayed closes scheduled so far. It identifies the latest one. */
    private int departures;

    /** The failure of the final sync or close, if any. */
    private @Nullable LogKVException failure;

    private SharedStore(Path instance, LogKV store) {
        this.instance = instance;
        this.store = store;
        this.directoryKey = directoryKey(instance);
        this.cleaner =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("logkv-streams-cleaner").factory());
        cleaner.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Returns the store of an instance, opening it on first use.
     *
     * @param options ignored if the store is already open
     * @throws LogKVException if it cannot be opened
     */
    static SharedStore acquire(Path instance, Options options) {
        return OPEN.compute(
                instance,
                (path, open) -> {
                    SharedStore shared = open;
                    if (shared != null && shared.isAbandoned()) {
                        shared = shared.closed();
                    }
                    if (shared == null) {
                        shared = open(path, options);
                    }
                    if (shared.users++ == 0) {
                        shared.usedSinceNanos = System.nanoTime();
                    }
                    return shared;
                });
    }

    /** Returns whether the store is unused and its directory was deleted. */
    private boolean isAbandoned() {
        return users == 0 && !Objects.equals(directoryKey, directoryKey(instance));
    }

    private static @Nullable Object directoryKey(Path instance) {
        try {
            return Files.readAttributes(instance.resolve(DIRECTORY), BasicFileAttributes.class)
                    .fileKey();
        } catch (IOException e) {
            return null;
        }
    }

    private static SharedStore open(Path instance, Options options) {
        try {
            Files.createDirectories(instance);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SharedStore shared =
                new SharedStore(instance, LogKV.open(instance.resolve(DIRECTORY), options));
        shared.clean();
        var _ =
                shared.cleaner.scheduleWithFixedDelay(
                        shared::clean, CLEANING_SECONDS, CLEANING_SECONDS, TimeUnit.SECONDS);
        var ignored =
                shared.cleaner.scheduleWithFixedDelay(
                        shared::sweep,
                        OpenCursors.SWEEP_SECONDS,
                        OpenCursors.SWEEP_SECONDS,
                        TimeUnit.SECONDS);
        return shared;
    }

    /**
     * Releases a reference. The last release closes the store, unless it {@link #staysOpen}.
     *
     * @throws LogKVException if the final sync fails; the store is still closed
     */
    void release() {
        OPEN.compute(instance, (path, open) -> --users > 0 || staysOpen() ? this : closed());
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Decides whether to delay closing the unused store. If so, syncs it and schedules the close.
     *
     * <p>At startup, Kafka Streams probes each task's state stores by opening and closing them, and
     * reopens them when the tasks are assigned. If a killed instance left a long log, it would be
     * replayed on every open, or flushed while startup waits. So the store stays open for some
     * seconds if it was used only briefly and little was written.
     */
    private boolean staysOpen() {
        if (System.nanoTime() - usedSinceNanos > POLL_NANOS_MAX || !isLogLeft()) {
            return false;
        }
        try {
            store.sync();
        } catch (LogKVException e) {
            failure = e;
            return false;
        }
        int departure = ++departures;
        var _ = cleaner.schedule(() -> closeUnused(departure), OPEN_SECONDS, TimeUnit.SECONDS);
        return true;
    }

    /** Returns whether the log is long although little was appended since the store was opened. */
    private boolean isLogLeft() {
        try {
            Stats stats = store.stats();
            return stats.logBytes() > IDLE_LOG_BYTES
                    && stats.tree().appendedBytes() <= IDLE_LOG_BYTES;
        } catch (LogKVException e) {
            return false; // the directory is gone
        }
    }

    /**
     * Performs a delayed close, unless the store has been used since it was scheduled.
     *
     * @param departure the value of {@link #departures} when the close was scheduled
     */
    void closeUnused(int departure) {
        OPEN.computeIfPresent(
                instance,
                (path, open) ->
                        open == this && users == 0 && departures == departure ? closed() : open);
        if (failure != null) {
            LOG.log(System.Logger.Level.WARNING, "Cannot close the state stores", failure);
        }
    }

    /**
     * Closes the store and returns null. Records a failure instead of throwing it, so that the
     * store is always removed from {@link #OPEN}.
     */
    private @Nullable SharedStore closed() {
        cleaner.shutdown();
        try {
            // Flush, or the next open would have to replay the log.
            if (store.stats().logBytes() > IDLE_LOG_BYTES) {
                store.flush();
            }
        } catch (LogKVException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Cannot flush the state stores before closing them in " + instance,
                    e);
        }
        try {
            store.close();
        } catch (LogKVException e) {
            failure = e;
        }
        return null;
    }

    /** Returns the LogKV store, for batches and snapshots. */
    LogKV store() {
        return store;
    }

    /**
     * Returns the number of cursor steps in all scans, with which tests measure the cost of reads.
     */
    LongAdder scanned() {
        return scanned;
    }

    OpenCursors cursors() {
        return cursors;
    }

    /**
     * Releases the cursors of leaked iterators. Failures are caught, because the executor would
     * otherwise cancel all later sweeps.
     */
    void sweep() {
        try {
            cursors.sweep(() -> OpenCursors.Load.of(store.stats()));
        } catch (LogKVException | IllegalStateException e) {
            LOG.log(System.Logger.Level.DEBUG, "Cannot release idle iterators; retrying", e);
        } catch (OutOfMemoryError e) {
            // Ignored: the next sweep tries again.
        }
    }

    /** Returns a bucket, and protects it from being dropped until {@link #leave}. */
    Bucket use(String bucket) {
        inUse.add(bucket);
        return store.bucket(bucket);
    }

    /** Releases all buckets whose names begin with a prefix. */
    void leave(String prefix) {
        inUse.removeIf(bucket -> bucket.startsWith(prefix));
    }

    /**
     * Returns a bucket's commit record. For a new bucket, writes an empty record first, so that the
     * layout of its entries is always known.
     */
    CommitRecord committed(Bucket bucket, Layout layout) {
        byte[] record = store.get(commitKey(bucket.name()));
        if (record != null) {
            return CommitRecord.decode(record);
        }
        CommitRecord empty = CommitRecord.empty(layout);
        commit(bucket, empty);
        return empty;
    }

    /** Writes a bucket's commit record. */
    void commit(Bucket bucket, CommitRecord record) {
        store.put(commitKey(bucket.name()), record.encode());
    }

    /** Atomically empties a bucket and replaces its commit record. */
    void clear(Bucket bucket, CommitRecord record) {
        store.write(batch ->
                batch.deleteRange(bucket, Range.all())
                        .put(commitKey(bucket.name()), record.encode()));
    }

    /** Drops the buckets of tasks whose directory is gone. */
    void clean() {
        try {
            // List the buckets before their references. A bucket is referenced or marked in use
            // before it is created, so a new bucket is never mistaken for garbage.
            Set<String> garbage = new HashSet<>(store.bucketNames());
            garbage.removeAll(TaskDirectory.bucketsOf(instance));
            garbage.removeAll(inUse);
            for (String bucket : garbage) {
                store.delete(commitKey(bucket));
                store.dropBucket(bucket);
            }
        } catch (IOException | LogKVException | IllegalStateException e) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "Cannot drop unused buckets; retrying in a minute",
                    e);
        } catch (OutOfMemoryError e) {
            // Ignored, because the executor would otherwise cancel all later runs of this task.
        }
    }

    /** Returns the key of a bucket's {@link CommitRecord} in the default bucket. */
    static byte[] commitKey(String bucket) {
        return bucket.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the store of an instance if it is open, for tests. */
    static @Nullable SharedStore find(Path instance) {
        return OPEN.get(instance);
    }
}
