package dev.logkv;

import dev.logkv.engine.base.fs.SystemFiles;
import dev.logkv.engine.store.StoreOpener;
import dev.logkv.engine.store.admin.StoreAdmin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An embedded, persistent, ordered key-value store: an LSM tree whose write-ahead log (WAL) is also
 * its value log.
 *
 * <p>A store occupies a directory that contains nothing else. Only one process at a time can write
 * to it; others can {@linkplain #openReadOnly open it read-only}. All of them must run on the same
 * machine, and the directory must not be moved while the store is open. A store contains named key
 * spaces, called {@linkplain #bucket buckets}. The store is itself a {@link Bucket}: the default
 * bucket, which always exists.
 *
 * <p>A store is thread-safe, for both platform and virtual threads. Reads never wait for writes.
 * {@link Thread#interrupt} is harmless: it aborts no method of this interface, and the thread's
 * interrupt status is preserved.
 *
 * <p>A writer may block on disk I/O while all other writers wait for it, and a virtual thread that
 * has blocked can resume only on a free carrier thread. CPU-bound virtual threads that occupy all
 * carriers can therefore delay every writer and {@link #close}.
 *
 * <p>Every method except {@link #close} throws {@link IllegalStateException} once the store is
 * closed. I/O errors and corruption are reported as {@link LogKVException}s. An invalid argument
 * causes an {@link IllegalArgumentException}, which names the value and the limit and is thrown
 * before anything is written.
 */
public interface LogKV extends Bucket, AutoCloseable {

    /** The maximum key length, in bytes. Keys may be empty. */
    int KEY_BYTES_MAX = 65_535;

    /** The maximum value length, in bytes: 1 GiB. Values may be empty. */
    int VALUE_BYTES_MAX = 1 << 30;

    /** The maximum batch size, in bytes, including keys, values and per-operation framing. */
    int BATCH_BYTES_MAX = Integer.MAX_VALUE - (1 << 20);

    /** The maximum length of a bucket name, in bytes of UTF-8. */
    int BUCKET_NAME_BYTES_MAX = 255;

    /**
     * Opens the store in a directory with {@link Options#defaults()}. Creates the directory and the
     * store if they do not exist.
     *
     * @see #open(Path, Options)
     */
    static LogKV open(Path directory) {
        return open(directory, Options.defaults());
    }

    /**
     * Opens the store in a directory. Creates the directory and the store if they do not exist.
     *
     * <p>Opening also performs crash recovery: it replays the log to rebuild the memtables, and
     * truncates a torn tail (see {@link Event.TailCut}). This takes time proportional to the size
     * of the unflushed log.
     *
     * @throws LogKVException.Locked if the store is already open, in this process or another
     * @throws LogKVException.Corruption if data that was known to be durable is corrupt or missing;
     *     nothing was changed
     * @throws LogKVException.UnsupportedFormat if a newer release wrote the store; nothing was
     *     changed
     * @throws LogKVException.OutOfSpace if the disk has no space for the first log segment
     * @throws LogKVException.Io if an I/O error occurs, if an {@linkplain #repairInPlace in-place
     *     repair} was interrupted and must be run again, or if the directory contains a RocksDB,
     *     LevelDB or LMDB database, backups or restored shards instead of a store
     * @throws IllegalStateException if the options or the tables need a compressor that is missing
     *     or cannot run, such as that of {@link Compression#ZSTD}; the message has the remedy
     */
    static LogKV open(Path directory, Options options) {
        return StoreOpener.open(directory, options);
    }

    /**
     * Opens a store read-only with {@link Options#defaults()}.
     *
     * @see #openReadOnly(Path, Options)
     */
    static LogKV openReadOnly(Path directory) {
        return openReadOnly(directory, Options.defaults());
    }

    /**
     * Opens a store read-only. This works while another process writes to the store, and on
     * read-only media. It needs only read permission for the files.
     *
     * <p>Reads see the state at the time of opening, until {@link #refresh} catches up. Batches and
     * transactions are visible atomically. {@link Durability#BUFFERED} writes are visible before
     * they are durable, as in the writing process, so a power loss may undo the newest of them.
     * Every method that writes to the store throws {@link LogKVException.ReadOnly}. So does {@link
     * #bucket} for a bucket that does not exist yet; use {@link #findBucket} instead.
     *
     * <p>Any number of processes may read. While one does, its shared lock stops the writer from
     * recycling log segments, so the writer creates new files. A process that copies the store's
     * files loses this lock. Reading a recycled segment then throws {@link LogKVException.Io} until
     * the next {@link #refresh}.
     *
     * @param options only the memory budget, the event listener, the resources, the expiry clock
     *     and verified reads are used
     * @throws LogKVException.Io if there is no store, or it cannot be read
     * @throws LogKVException.Corruption if the store is corrupt, as for {@link #open(Path)}
     */
    static LogKV openReadOnly(Path directory, Options options) {
        return StoreOpener.openReadOnly(directory, options);
    }

    /**
     * Opens an empty, temporary store for tests. Its content is discarded when it is closed.
     *
     * <p>It uses anonymous files, which are kept in memory if the operating system supports that.
     * It behaves like any other store, except that {@link #checkpoint} is not supported and change
     * feeds throw {@link FeedLost} at a bulk load.
     */
    static LogKV inMemory() {
        return inMemory(Options.defaults());
    }

    /**
     * Opens an empty store like {@link #inMemory()}, with the given options. Segments and tables
     * are limited to 1/32 of the memory budget (at least 1 MiB), so that garbage is reclaimed
     * early.
     */
    static LogKV inMemory(Options options) {
        return StoreOpener.inMemory(options);
    }

    /**
     * Returns what {@link Compression#AUTO} means for the store in a directory, or {@link
     * Compression#LZ4} if there is none. The store may be open.
     *
     * @throws LogKVException.Io if the directory or a table cannot be read
     */
    static Compression compressionOf(Path directory) {
        return StoreOpener.compressionOf(directory);
    }

    /**
     * Returns whether an operating system, a file server or a tool puts files of this name into
     * directories, such as {@code lost+found}, {@code .DS_Store} and {@code Thumbs.db}. LogKV
     * ignores them, so a directory with nothing else counts as empty.
     */
    static boolean isSystemFile(String name) {
        return SystemFiles.matches(name);
    }

    /**
     * Checks every file of a closed store for corruption. See {@link #verify(Path,
     * ProgressListener)}.
     */
    static Verification verify(Path directory) {
        return verify(directory, ProgressListener.NONE);
    }

    /**
     * Checks every file of a closed store and reports all corruption. It verifies all checksums,
     * the order of the operations, and that the tables, the log and the manifest are consistent
     * with each other. It modifies no file, and takes about as long as reading the store twice.
     *
     * <p>The store must not be open. The method is static because a corrupt store may fail to open.
     *
     * @param listener receives the number of bytes read so far; tables that are read twice count
     *     twice
     * @throws LogKVException.Locked if the store is open, in this process or another
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     * @throws LogKVException.Io if an I/O error occurs, or if an {@linkplain #repairInPlace
     *     in-place repair} was interrupted and must be run again
     * @throws IllegalArgumentException if the directory contains no store
     */
    static Verification verify(Path directory, ProgressListener listener) {
        return StoreAdmin.real().verify(directory, listener);
    }

    /**
     * Copies all intact data of a corrupt store into a new store. See {@link #repair(Path, Path,
     * ProgressListener)}.
     */
    static Repair repair(Path source, Path target) {
        return repair(source, target, ProgressListener.NONE);
    }

    /**
     * Copies all intact data of a corrupt store into a new store, and reports what was lost. The
     * original is not modified.
     *
     * <p>Bucket names and expiry times are preserved. Sequence numbers restart, and the new store
     * has a new {@linkplain #storeId id}.
     *
     * <p>If the newest operation on a key is lost, an older one takes effect. Each {@link
     * Repair.Loss} names the keys that may be affected, if they are known. If the log is corrupt in
     * the middle, the records after the corruption are copied too, each completely or not at all.
     * If the manifest is unreadable, all files in the directory are used, and {@link Repair#doubts}
     * explains the consequences.
     *
     * @param source the directory of the corrupt store
     * @param target a new or empty directory. It contains no store that can be opened until this
     *     method returns
     * @param listener receives progress reports
     * @throws LogKVException.Locked if the store is open, in this process or another
     * @throws LogKVException.Corruption if no file has an intact header, so that nothing can be
     *     copied
     * @throws LogKVException.UnsupportedFormat if a newer release wrote one of the files
     * @throws LogKVException.Io if an I/O error occurs, or if an {@linkplain #repairInPlace
     *     in-place repair} was interrupted and must be run again
     * @throws IllegalArgumentException if there is no store, or if the target is not empty
     */
    static Repair repair(Path source, Path target, ProgressListener listener) {
        return StoreAdmin.real().repair(source, target, listener);
    }

    /**
     * Repairs a store like {@link #repair(Path, Path, ProgressListener)}, and replaces the corrupt
     * store with the result.
     *
     * <p>The new store is built in a sibling directory with the suffix {@code .repairing}. Once it
     * is complete and durable, the corrupt directory is renamed with the suffix {@code .damaged},
     * and the new directory takes the original name.
     *
     * <p>A crash loses no data. After a crash between the two renames, no directory has the
     * original name, and the store cannot be opened. Call this method again: it moves the corrupt
     * store back and starts over.
     *
     * <p>A directory that cannot be renamed, such as a mount point or a directory of a container
     * image, is rejected before the repair starts. Repair such a store into another directory.
     *
     * @param listener receives progress reports
     * @throws LogKVException for the same reasons as {@link #repair(Path, Path, ProgressListener)},
     *     or if the directory cannot be renamed
     * @throws IllegalArgumentException if there is no store, or if the {@code .damaged} directory
     *     already exists
     */
    static Repair repairInPlace(Path directory, ProgressListener listener) {
        return StoreAdmin.real().repairInPlace(directory, listener);
    }

    /**
     * Returns the bucket with the given name, creating it if it does not exist.
     *
     * @param name up to {@value #BUCKET_NAME_BYTES_MAX} bytes of UTF-8, or empty for the default
     *     bucket
     */
    Bucket bucket(String name);

    /**
     * Opens a typed bucket like {@link #bucket(String, KeyCodec, Codec, List)}, without indexes.
     */
    default <K, V> TypedBucket<K, V> bucket(String name, KeyCodec<K> keys, Codec<V> values) {
        return bucket(name, keys, values, List.of());
    }

    /**
     * Opens a bucket with codecs and secondary indexes, creating it if it does not exist. Call it
     * once, and share the result.
     *
     * <p>The store records the codecs. If they have changed, this method first decodes every record
     * and compares the indexes with the records, and refuses codecs that would misread or reject a
     * record. A record may evolve as its codec allows, and a release that has added components can
     * be rolled back. Any other change needs a {@link Migration}. The store cannot tell two custom
     * codecs apart, and then only checks that they can decode some of the first records.
     *
     * <p>Before this returns, it builds each index that is new, has a new version, or has missed a
     * write, unless the index is {@linkplain Index#deferred deferred}. An index misses untyped
     * writes, such as those of the command line or an older release. This method always detects
     * them. While a bucket is open with an index, its {@link Bucket} handle refuses to write.
     *
     * <p>All typed handles of a bucket maintain the indexes that any of them has declared since the
     * store was opened. A stored index that no handle has declared is dropped at the first typed
     * write, with a warning. A unique one is removed only by {@link #dropIndex}. Until then, a
     * handle without indexes can only read and delete, like the untyped one.
     *
     * <p>A {@linkplain #openReadOnly read-only} store neither records nor builds anything. If an
     * index may have missed a write, a query first compares it with all records.
     *
     * @param name as for {@link #bucket(String)}, but neither empty nor {@code .types} or {@code
     *     .indexes}, the two buckets in which the store keeps codecs and indexes
     * @param keys the key codec, which determines the order of the records
     * @param values the value codec
     * @param indexes the indexes, with distinct names
     * @throws IllegalArgumentException if the codecs cannot read the bucket; the message names the
     *     component and the remedy, and nothing was recorded
     * @throws IllegalStateException if {@code indexes} is not empty, but lacks a unique index that
     *     the bucket has and no handle has declared
     * @throws DuplicateKey if two records have the same key in a unique index. To change them, open
     *     the bucket with that index deferred
     */
    default <K, V> TypedBucket<K, V> bucket(
            String name,
            KeyCodec<K> keys,
            Codec<V> values,
            List<? extends Index<? super V, ?>> indexes) {
        return bucket(name, keys, values, indexes, List.of());
    }

    /**
     * Opens a typed bucket like {@link #bucket(String, KeyCodec, Codec, List)}, and first converts
     * its records with the migrations that have not been applied to it yet, in the order of their
     * numbers. A new bucket needs none.
     *
     * @param migrations the {@linkplain Migration#step steps} of all releases so far. The bucket
     *     stores the highest step number as its version, so every later open must include that
     *     step, at least as {@link Migration#completed}
     * @throws IllegalArgumentException also if the steps do not fit together, or a record cannot be
     *     converted. The refused steps have changed no record
     * @throws IllegalStateException if the store is read-only and needs a migration
     */
    @SuppressWarnings("unchecked") // the store checks the result of each migration by its codec
    default <K, V> TypedBucket<K, V> bucket(
            String name,
            KeyCodec<K> keys,
            Codec<V> values,
            List<? extends Index<? super V, ?>> indexes,
            Migration<?>... migrations) {
        return bucket(name, keys, values, indexes, List.of((Migration<V>[]) migrations));
    }

    /**
     * Like {@link #bucket(String, KeyCodec, Codec, List, Migration...)}, for migrations that all
     * return the current type.
     */
    <K, V> TypedBucket<K, V> bucket(
            String name,
            KeyCodec<K> keys,
            Codec<V> values,
            List<? extends Index<? super V, ?>> indexes,
            List<Migration<V>> migrations);

    /**
     * Deletes a stored index of a typed bucket. A unique index can be removed only in this way.
     * Call this before the bucket is opened.
     *
     * @return whether the index existed
     * @throws IllegalStateException if the bucket is open with that index
     */
    boolean dropIndex(String bucket, String index);

    /** Returns the bucket with the given name, or null if it does not exist. Never creates one. */
    @Nullable Bucket findBucket(String name);

    /** Returns the names of all buckets except the default bucket, sorted by their UTF-8 bytes. */
    List<String> bucketNames();

    /**
     * Deletes a bucket and all its entries, in a time that does not depend on its size. The default
     * bucket cannot be dropped. A typed bucket's indexes and recorded codecs are deleted with it.
     *
     * <p>Existing handles to the bucket then throw {@link IllegalStateException}. Earlier snapshots
     * still see its content. A bucket that is later created with the same name is a new, empty
     * bucket.
     *
     * @return whether the bucket existed
     */
    boolean dropBucket(String name);

    /**
     * Writes a batch of operations atomically, with the store's default durability.
     *
     * <p>The callback runs once, on the calling thread, before any lock is taken. If it throws,
     * nothing is written. An empty batch writes nothing.
     *
     * @param operations adds operations to the batch that it receives
     * @throws IllegalArgumentException if the batch exceeds {@value #BATCH_BYTES_MAX} bytes
     */
    void write(Consumer<? super Batch> operations);

    /** Writes a batch like {@link #write(Consumer)}, with the given durability. */
    void write(Consumer<? super Batch> operations, Durability durability);

    /**
     * Runs a function in a serializable {@link Transaction} and commits it, with the store's
     * default durability. After a conflict, the function runs again on the calling thread.
     *
     * <pre>{@code
     * long left = db.transact(transaction -> {
     *     long balance = balances.decode(transaction.get(accounts, from)) - amount;
     *     if (balance < 0) {
     *         throw new NotEnough(); // nothing is written
     *     }
     *     transaction.put(accounts, from, balances.encode(balance));
     *     return balance;
     * });
     * }</pre>
     *
     * <p>After repeated conflicts with other writes, the transaction gets priority: other writes to
     * the data that it reads wait for its commit. Priority times out after 100 ms plus four times
     * the body's slowest retry, at most a minute, not counting waits for the disk. The third
     * timeout ends the retries.
     *
     * <p>The body may write to this store only through the transaction. Inside it, all other write
     * methods of the store, including this one, throw {@link IllegalStateException}. A bucket that
     * the body creates with {@link #bucket} is not part of the transaction, and remains after a
     * rollback.
     *
     * @param body reads and writes through the transaction that it receives
     * @return the result of the body
     * @throws X if the body throws it; nothing was written
     * @throws LogKVException.Conflict if every attempt conflicted; nothing was written
     */
    <T extends @Nullable Object, X extends Exception> T transact(Transaction.Body<T, X> body)
            throws X;

    /** Runs a transaction like {@link #transact(Transaction.Body)}, with the given durability. */
    <T extends @Nullable Object, X extends Exception> T transact(
            Transaction.Body<T, X> body, Durability durability) throws X;

    /** Runs a transaction like {@link #transact(Transaction.Body)}, for a body without a result. */
    default <X extends Exception> void update(Transaction.Action<X> body) throws X {
        transact(withResult(body));
    }

    /** Runs a transaction like {@link #update(Transaction.Action)}, with the given durability. */
    default <X extends Exception> void update(Transaction.Action<X> body, Durability durability)
            throws X {
        transact(withResult(body), durability);
    }

    private static <X extends Exception> Transaction.Body<Boolean, X> withResult(
            Transaction.Action<X> body) {
        return transaction -> {
            body.run(transaction);
            return true;
        };
    }

    /**
     * Begins a transaction that the caller must commit and close. A thread may have several open
     * transactions.
     *
     * @see #transact
     */
    Transaction begin();

    /**
     * Returns a consistent point-in-time view of all buckets. The caller must close it: while it is
     * open, the disk space of overwritten or deleted data that it can see is not reclaimed.
     */
    Snapshot snapshot();

    /**
     * Returns whether this store was opened with {@link #openReadOnly(Path)}. To find out whether a
     * failure has made a store read-only, use {@link Stats#readOnlyReason}.
     */
    boolean isOpenedReadOnly();

    /**
     * Catches up with the writer, if this store was opened with {@link #openReadOnly(Path)}. Open
     * cursors, snapshots and transactions are not affected. Does nothing on a writable store, which
     * is always current.
     *
     * @throws LogKVException if the files cannot be read, or were replaced by those of another
     *     store or an older copy; reads then still see the previous state
     */
    void refresh();

    /**
     * Returns the unique id of this store. A {@linkplain #checkpoint checkpoint} or a {@linkplain
     * Backup restored store} has a new id, but a directory that was copied with other tools has the
     * same one. Save the id together with any sequence number, which is meaningful only in its own
     * store.
     */
    UUID storeId();

    /**
     * Opens an unnamed change feed. The store retains log for it for only about a minute, so a slow
     * consumer may get {@link FeedLost}.
     *
     * <p>This also works on a {@linkplain #openReadOnly read-only} store while another process
     * writes. The read-only store is then {@linkplain #refresh refreshed}.
     *
     * @throws FeedLost if the changes at the requested start are no longer in the log
     * @throws IllegalArgumentException if the store has not reached the requested sequence number
     */
    ChangeFeed changes(FeedStart start);

    /**
     * Opens or resumes a named change feed. The store persists the feed's {@linkplain
     * ChangeFeed#acknowledge acknowledged} position and retains the log from there.
     *
     * <p>On a {@linkplain #openReadOnly read-only} store, this needs write permission for the
     * directory.
     *
     * <p>In a checkpoint, a restored store or a repaired store, the original's feeds are lost,
     * because their consumers may be behind or ahead of it. {@link FeedStart#snapshot} restarts
     * such a feed; other starts throw {@link FeedLost}. A name that the original first used after
     * the checkpoint, or after its newest backup, counts as new, and a warning is logged.
     *
     * @param name up to 59 bytes of UTF-8
     * @param start where to start if no feed has this name yet. A feed that started with {@link
     *     FeedStart#snapshot} and was never acknowledged starts over
     * @throws FeedLost if the feed's next changes are no longer in the log. Call {@link #dropFeed}
     *     to start over
     * @throws LogKVException.Locked if a feed with this name is open, in any process
     */
    ChangeFeed changes(String name, FeedStart start);

    /**
     * Opens an unnamed change feed like {@link #changes(FeedStart)}, starting exactly after a
     * position.
     *
     * @throws FeedLost if the next change is no longer in the log, or the position belongs to
     *     another store or timeline
     */
    ChangeFeed changesAfter(FeedPosition position);

    /**
     * Opens a named change feed like {@link #changes(String, FeedStart)}, starting exactly after a
     * position. That position replaces the feed's acknowledged position.
     *
     * @throws FeedLost if the next change is no longer in the log, or the position belongs to
     *     another store or timeline
     * @throws LogKVException.Locked if a feed with this name is open, in any process
     */
    ChangeFeed changesAfter(String name, FeedPosition position);

    /** Returns the status of all named change feeds, sorted by name. */
    List<FeedInfo> feeds();

    /**
     * Deletes a named change feed and releases the log that the store retains for it.
     *
     * <p>After restoring a backup that records no feeds, every name counts as lost until it is
     * dropped. Dropping the empty name clears that state for all names.
     *
     * @return whether the feed existed
     * @throws LogKVException.Locked if the feed is open in another process or through another
     *     {@code LogKV} object. If it is open through this object, a warning is logged instead, and
     *     the feed's later acknowledgements are not stored
     */
    boolean dropFeed(String name);

    /**
     * Fsyncs the log. When this returns, every write that completed before the call is durable.
     *
     * @throws LogKVException.ReadOnly if an earlier failure has made the store read-only
     * @throws LogKVException.Io if the fsync fails; the store then becomes read-only
     */
    void sync();

    /**
     * Flushes all earlier writes to tables and waits for completion. The log then contains only
     * later writes. The store flushes automatically whenever a log segment is full, so this is
     * mainly useful in tests and before copying the files.
     *
     * @throws LogKVException if the store is read-only, the disk is full, or a file cannot be read
     *     or written
     */
    void flush();

    /**
     * Creates a point-in-time copy of the store in another directory. The checkpoint is an
     * independent store, and is durable when this returns. Reads and writes continue meanwhile.
     *
     * <p>On the same file system, this takes little time and space: immutable files are
     * hard-linked, and only the tail of the log is copied. If checkpoints keep copying the same
     * tail, one of them {@linkplain #flush flushes} it first, unless writes will soon fill its
     * segment, the disk is nearly full, or a named feed or a continuous backup retains the log.
     * Across file systems, or where link counts are unavailable, as on Windows, all files are
     * copied.
     *
     * <p>The checkpoint of a {@linkplain #openReadOnly read-only} store also has the current state,
     * which may be newer than the state that its reads see.
     *
     * @param directory a new or empty directory. It contains no store until this method returns
     * @return the checkpoint's sequence number, size and duration
     * @throws IllegalArgumentException if the directory is not empty, is inside the store's
     *     directory, or contains it
     * @throws UnsupportedOperationException if this store is {@linkplain #inMemory in memory}
     * @throws LogKVException if a failure has made the store read-only, a disk is full, or a file
     *     cannot be read or written. Files that were already created are deleted if possible
     */
    Checkpoint checkpoint(Path directory);

    /** Returns the store's directory, or nothing if it is in memory. */
    Optional<Path> directory();

    /**
     * Flushes, runs a full compaction and waits for it. This reclaims the space of all data that
     * was overwritten, deleted or expired before the call, unless an open snapshot can see it. It
     * also frees the log's preallocated space, and converts all files to the configured {@linkplain
     * Options.Builder#compression compression}.
     *
     * <p>It also erases old values: once the store is closed, none of its files contains a value
     * that was overwritten, deleted or expired before the call, unless a snapshot, a feed or a
     * backup has retained it. The manual's page on disk space lists what is not erased, such as
     * keys and backups.
     *
     * <p>A full compaction rewrites much of the store. Writes can continue meanwhile, but the call
     * does not wait for their data to be compacted. The store compacts automatically in the
     * background, so call this only under light load.
     *
     * <p>Files that are not rewritten are verified, so this reads the entire store. A corrupt file
     * does not fail the call: it is left in place and listed in {@link Stats#corruptFiles}.
     *
     * @throws LogKVException if the store is read-only, the disk is full, or a file cannot be read
     *     or written
     */
    void compact();

    /**
     * Like {@link #compact()}, with progress reports. The total is 0 until the work begins, and
     * grows as dead values are found. To cancel, throw from the listener: the completed steps are
     * kept, and the exception propagates.
     */
    void compactAll(ProgressListener listener);

    /** Like {@link #compactRange(Bucket, Range, ProgressListener)}, without a listener. */
    default void compactRange(Bucket bucket, Range range) {
        compactRange(bucket, range, ProgressListener.NONE);
    }

    /**
     * Flushes, compacts a key range of one bucket and waits for it. This reclaims the space of the
     * range's data that was overwritten, deleted or expired before the call, unless an open
     * snapshot can see it. It rewrites only tables that overlap the range, and tables that point
     * into a value log file in which the compaction frees at least 5% of the space. Unlike {@link
     * #compact()}, it does not guarantee erasure, verify other files, or reduce the number of
     * sorted runs. Manual compactions run one at a time.
     *
     * @param bucket a bucket of this store, or the store itself for the default bucket
     * @param range the keys; its direction and limit are ignored
     * @param listener receives the progress. To cancel, throw from it: the completed steps are
     *     kept, and the exception propagates
     * @throws LogKVException if the store is read-only, the disk is full, or a file cannot be read
     *     or written
     */
    void compactRange(Bucket bucket, Range range, ProgressListener listener);

    /** Returns the store's current metrics. Cheap enough to call every second. */
    Stats stats();

    /**
     * Estimates how many more bytes can be written before puts throw {@link
     * LogKVException.OutOfSpace}. It excludes the free-space floor, the space reserved for
     * deletions and compactions, and garbage that is not yet reclaimed. A single write that is
     * larger than a log segment needs a little more than twice its size.
     *
     * <p>If the result is low, the call also starts flushes and compactions in the background, as a
     * refused write would. Writers are throttled while these run and little headroom is left. A
     * caller that withholds writes therefore only needs to keep polling. The call queries the free
     * disk space and waits for nothing else, so it is cheap enough to make many times per second.
     * It does not consider whether the store is read-only.
     *
     * @return the bytes of log records, 0 if the disk is full, or {@link Long#MAX_VALUE} if the
     *     disk has no fixed size
     * @throws LogKVException.Io if the free disk space cannot be determined
     * @see Batch#useDeletionReserve
     */
    long headroomBytes();

    /** Returns the store's {@link Options#diskBytesMax}, which is 0 if it has no limit. */
    long diskBytesMax();

    /**
     * Measures the disk space that the current entries take, without garbage, preallocated space
     * and old versions that only snapshots can see. The result comes from a sample, and is usually
     * within 3% of the store's size. Unlike {@link Stats#reclaimableBytes}, it accounts for the
     * latest writes. A call looks up thousands of keys, and may wait for the disk.
     */
    long liveBytes();

    /**
     * Returns the operation latencies and write stalls since the store was opened. Cheap enough to
     * call every second.
     */
    Latencies latencies();

    /**
     * Fsyncs the log, stops background work, and releases all files and memory. Calls that are
     * still running on other threads throw {@link IllegalStateException}, as do open cursors, feeds
     * and zero-copy reads. Closing a closed store has no effect.
     *
     * <p>A log of more than about a megabyte is flushed. If the store was written to and has up to
     * 128 MiB of live data, it then reclaims most of its garbage, which can take a few seconds. A
     * larger store only takes overdue compaction steps, if it was open briefly. A failure of these
     * steps loses nothing and does not fail the call.
     *
     * @throws LogKVException.Io if the final fsync fails; all resources are still released
     */
    @Override
    void close();
}
