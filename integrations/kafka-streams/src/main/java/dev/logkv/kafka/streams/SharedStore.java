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
 * The LogKV store that all tasks of an instance of Kafka Streams share. It is open while one of
 * their state stores is, and for some seconds after Kafka Streams has only looked at them.
 *
 * <p>Each state store has a bucket. The default bucket says how far each of them is committed; see
 * {@link CommitRecord}. A bucket that no {@link TaskDirectory} names is dropped: when the store is
 * opened, and every minute.
 */
final class SharedStore {

    private static final System.Logger LOG = System.getLogger("dev.logkv.kafka.streams");

    /** Beside the directories of the tasks. */
    private static final String DIRECTORY = "logkv";

    private static final long CLEANING_SECONDS = 60;

    /** A log of this size is indexed in less time than a flush takes, in bytes. */
    private static final long LOG_BYTES_AT_REST = 1 << 20;

    /** A look takes milliseconds, and longer in a JVM that has just begun: {@link #staysOpen}. */
    private static final long LOOK_NANOS_MAX = 5_000_000_000L;

    /** How long the store stays open after a look. */
    private static final long OPEN_SECONDS = 10;

    private static final ConcurrentHashMap<Path, SharedStore> OPEN = new ConcurrentHashMap<>();

    private final Path instance;
    private final LogKV store;

    /** Identifies the directory of the store, which may be deleted and made again; or null. */
    private final @Nullable Object directoryKey;

    private final Set<String> inUse = ConcurrentHashMap.newKeySet();
    private final LongAdder scanned = new LongAdder();
    private final ScheduledThreadPoolExecutor cleaner;

    /** How many state stores use this. Guarded by the entry of {@link #OPEN}. */
    private int users;

    /** Since when there are any. Guarded in the same way. */
    private long usedSinceNanos;

    /** How often the last of them has left. Guarded in the same way. */
    private int departures;

    /** Why closing failed. Guarded in the same way. */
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
     * Returns the store of an instance, and opens it for the first one who asks.
     *
     * @param options matter only then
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

    /** Returns whether nobody uses this, and its files were deleted. */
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
        var unused =
                shared.cleaner.scheduleWithFixedDelay(
                        shared::clean, CLEANING_SECONDS, CLEANING_SECONDS, TimeUnit.SECONDS);
        return shared;
    }

    /**
     * Gives the store back. The last one who does closes it, unless it {@link #staysOpen}.
     *
     * @throws LogKVException if the last sync fails; the store is closed all the same
     */
    void release() {
        OPEN.compute(instance, (path, open) -> --users > 0 || staysOpen() ? this : closed());
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Returns whether the store is not closed yet, although nobody uses it.
     *
     * <p>When Kafka Streams starts, it opens and closes the state stores of one task after the
     * other, and opens them again when the tasks are assigned. If a killed instance has left a long
     * log, that would be indexed each time, or flushed while the start waits. So the store stays
     * open for some seconds if it was used for a moment only, and little was written.
     */
    private boolean staysOpen() {
        if (System.nanoTime() - usedSinceNanos > LOOK_NANOS_MAX || !isLogLeft()) {
            return false;
        }
        try {
            store.sync();
        } catch (LogKVException e) {
            failure = e;
            return false;
        }
        int departure = ++departures;
        var unused = cleaner.schedule(() -> closeUnused(departure), OPEN_SECONDS, TimeUnit.SECONDS);
        return true;
    }

    /** Returns whether most of a long log was there when the store was opened. */
    private boolean isLogLeft() {
        try {
            Stats stats = store.stats();
            return stats.logBytes() > LOG_BYTES_AT_REST
                    && stats.tree().appendedBytes() <= LOG_BYTES_AT_REST;
        } catch (LogKVException e) {
            return false; // the directory is gone
        }
    }

    /**
     * Closes the store if nobody has used it since.
     *
     * @param departure how often the last user had left then
     */
    void closeUnused(int departure) {
        OPEN.computeIfPresent(
                instance,
                (path, open) ->
                        open == this && users == 0 && departures == departure ? closed() : open);
        if (failure != null) {
            LOG.log(System.Logger.Level.WARNING, "Closing the state stores", failure);
        }
    }

    /** Closes the store. Throws nothing, so that nobody finds it again. */
    private @Nullable SharedStore closed() {
        cleaner.shutdown();
        try {
            // The next one to open it would have to index the log.
            if (store.stats().logBytes() > LOG_BYTES_AT_REST) {
                store.flush();
            }
        } catch (LogKVException e) {
            LOG.log(System.Logger.Level.WARNING, "Closing the state stores in " + instance, e);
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

    /** Returns the counter of the steps of all scans, by which tests measure the cost of reads. */
    LongAdder scanned() {
        return scanned;
    }

    /** Returns a bucket, which is not dropped before {@link #leave}. */
    Bucket use(String bucket) {
        inUse.add(bucket);
        return store.bucket(bucket);
    }

    /** Ends the use of all buckets whose names begin with a prefix. */
    void leave(String prefix) {
        inUse.removeIf(bucket -> bucket.startsWith(prefix));
    }

    /**
     * Returns how far a bucket is committed. A new one gets a record before it gets entries, so
     * that their layout is known.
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

    /** Says how far a bucket is committed. */
    void commit(Bucket bucket, CommitRecord record) {
        store.put(commitKey(bucket.name()), record.encode());
    }

    /** Empties a bucket. */
    void clear(Bucket bucket, CommitRecord record) {
        store.write(
                batch ->
                        batch.deleteRange(bucket, Range.all())
                                .put(commitKey(bucket.name()), record.encode()));
    }

    /** Drops the buckets of tasks whose directory is gone. */
    void clean() {
        try {
            // In this order: whoever makes a bucket has named it before.
            Set<String> garbage = new HashSet<>(store.bucketNames());
            garbage.removeAll(TaskDirectory.bucketsOf(instance));
            garbage.removeAll(inUse);
            for (String bucket : garbage) {
                store.delete(commitKey(bucket));
                store.dropBucket(bucket);
            }
        } catch (IOException | LogKVException | IllegalStateException e) {
            LOG.log(System.Logger.Level.DEBUG, "Cleaning is tried again in a minute", e);
        }
    }

    /** Returns where the default bucket has the {@link CommitRecord} of a bucket. */
    static byte[] commitKey(String bucket) {
        return bucket.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the store of an instance if it is open, for tests. */
    static @Nullable SharedStore find(Path instance) {
        return OPEN.get(instance);
    }
}
