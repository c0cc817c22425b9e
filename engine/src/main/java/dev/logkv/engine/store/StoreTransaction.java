package dev.logkv.engine.store;

import dev.logkv.Bucket;
import dev.logkv.Codec;
import dev.logkv.Cursor;
import dev.logkv.Durability;
import dev.logkv.Entry;
import dev.logkv.Expiry;
import dev.logkv.KeyCodec;
import dev.logkv.LogKVException;
import dev.logkv.Range;
import dev.logkv.Transaction;
import dev.logkv.engine.base.encoding.Bytes;
import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.CatalogLayout;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.base.entry.Presence;
import dev.logkv.engine.serving.CacheOnly;
import dev.logkv.engine.store.read.Leaks;
import dev.logkv.engine.store.read.Overlay;
import dev.logkv.engine.store.read.Pin;
import dev.logkv.engine.store.read.ReadPath;
import dev.logkv.engine.store.read.ReadSet;
import dev.logkv.engine.store.read.StoreCursor;
import dev.logkv.engine.store.write.Commit;
import dev.logkv.engine.store.write.Invitation;
import dev.logkv.engine.store.write.WrittenKeys;
import dev.logkv.engine.typed.map.BucketMap;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An optimistic transaction. It reads at a fixed sequence number, overlays its own writes, and
 * records a read set for conflict detection. The sequence number stays registered like a snapshot's
 * until the commit has been validated, because only then do tables keep the versions that reveal a
 * conflict.
 *
 * <p>Expiry is evaluated at the transaction's start time. A transaction without writes is
 * serialized at its start, and always commits. A transaction with writes is serialized at its
 * commit, so it fails with a conflict as soon as a value that it has read expires.
 *
 * <p>Thread-safe. After {@link #end}, only the thread that ended it changes its reads and writes,
 * so the commit uses them without the lock.
 */
final class StoreTransaction implements Transaction {

    /** The name under which {@link Leaks} tracks transactions. */
    static final String KIND = "transaction";

    /** Receives a value and its expiry. */
    private interface ValueReader<R extends @Nullable Object> {
        R apply(MemorySegment value, long expiryMillis);
    }

    /** Guards all mutable state, including that of the cursors. Taken before the batch's lock. */
    final Object lock = new Object();

    private final StoreParts parts;
    private final InstantSource clock;
    private final Pin beginning;
    private final ReadPath readPath;
    private final ReadSet reads = new ReadSet();
    private final OwnWrites writes = new OwnWrites();
    private final BatchBuilder batch;
    private final List<TransactionCursor> cursors = new ArrayList<>(0);

    /** Whether the caller commits and closes this transaction. */
    private final boolean isCallers;

    /**
     * Lets this retry read a pending group of synced writes and join that group's fsync; null for
     * an ordinary attempt.
     */
    private final @Nullable Invitation invitation;

    /**
     * Lets the next attempt join the pending group of synced writes with which this commit
     * conflicted. Null if no such invitation was received.
     */
    private @Nullable Invitation next;

    private volatile boolean ended;

    /**
     * Whether two threads used one cursor concurrently. The cursor may then have returned wrong
     * entries, so the commit is refused.
     */
    private boolean hasSharedCursor;

    /** True during {@link #ignoringExpiry}, when reads do not record the expiry of their values. */
    private boolean ignoresExpiry;

    /** The conflict that aborted this transaction, or null. */
    private volatile LogKVException.@Nullable Conflict conflict;

    /**
     * Begins a transaction.
     *
     * @param isCallers whether the caller commits and closes it, and so may leak it
     * @param invitation lets the transaction read and join a pending group of synced writes, or
     *     null
     */
    StoreTransaction(StoreParts parts, boolean isCallers, @Nullable Invitation invitation) {
        this.parts = parts;
        this.clock = parts.expiryClock();
        this.invitation = invitation;
        this.batch = new BatchBuilder(parts.writePath(), clock, writes);
        this.isCallers = isCallers;
        this.beginning =
                parts.readPath().snapshot(clock, invitation == null ? 0 : invitation.sequence());
        try {
            this.readPath = parts.readPath().of(beginning);
            if (isCallers) {
                parts.leaks().watch(this, KIND, beginning);
            }
        } catch (Throwable failure) {
            beginning.close();
            throw failure;
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return get(CatalogLayout.DEFAULT_ID, key);
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) {
        return get(idOf(bucket), key);
    }

    @Override
    public List<byte @Nullable []> getAll(Bucket bucket, List<byte[]> keys) {
        int id = idOf(bucket);
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            values.add(get(id, key));
        }
        return values;
    }

    private byte @Nullable [] get(int bucket, byte[] key) {
        return find(bucket, key, (value, ignored) -> bytesOf(value), null);
    }

    @Override
    public @Nullable Entry entry(byte[] key) {
        return entry(CatalogLayout.DEFAULT_ID, key);
    }

    @Override
    public @Nullable Entry entry(Bucket bucket, byte[] key) {
        return entry(idOf(bucket), key);
    }

    private @Nullable Entry entry(int bucket, byte[] key) {
        return find(bucket, key, entryOf(key), null);
    }

    /**
     * Reads an entry. If it has expired but is still stored, passes it to a consumer instead,
     * because a clock that goes back would revive it.
     */
    @Nullable Entry entry(Bucket bucket, byte[] key, Consumer<Entry> ifExpired) {
        return find(idOf(bucket), key, entryOf(key), ifExpired);
    }

    private static ValueReader<Entry> entryOf(byte[] key) {
        return (value, expiry) ->
                new Entry(key.clone(), bytesOf(value), StoreCursor.instantOf(expiry));
    }

    /**
     * Copies a value to an array. The transaction's own writes are on the heap and bypass {@link
     * Bytes#copy}, so that the JIT compiler can specialize that hot method for native memory.
     */
    private static byte[] bytesOf(MemorySegment value) {
        return value.isNative()
                ? Bytes.copy(value, 0, Math.toIntExact(value.byteSize()))
                : value.toArray(ValueLayout.JAVA_BYTE);
    }

    @Override
    public <R extends @Nullable Object> @Nullable R read(
            Bucket bucket, byte[] key, Function<? super MemorySegment, ? extends R> reader) {
        ValueReader<R> plain = (value, ignored) -> reader.apply(value);
        return find(
                idOf(bucket),
                key,
                reader instanceof Presence ? (ValueReader<R> & Presence) plain::apply : plain,
                null);
    }

    /**
     * Reads a key. The {@code reader} callback runs without the lock, because it may wait for other
     * threads.
     */
    private <R extends @Nullable Object> @Nullable R find(
            int bucket, byte[] key, ValueReader<R> reader, @Nullable Consumer<R> ifExpired) {
        Arguments.checkKey(key);
        byte[] copy = key.clone();
        OwnWrites.Write write;
        synchronized (lock) {
            checkOpen();
            write = writes.find(bucket, copy);
            if (write == null) {
                reads.add(new BucketKey(bucket, copy));
                checkNotExpired();
            } else if (!sees(write)) {
                return null;
            }
        }
        return write == null
                ? readStored(bucket, copy, reader, ifExpired)
                : reader.apply(valueOf(write), write.expiryMillis());
    }

    /**
     * Reads a key from the store. Fails if the transaction ends concurrently, because a compaction
     * may then have dropped the version to be read.
     */
    private <R extends @Nullable Object> @Nullable R readStored(
            int bucket, byte[] key, ValueReader<R> reader, @Nullable Consumer<R> ifExpired) {
        ReadSet found = new ReadSet();
        boolean[] isPresent = {false};
        Function<MemorySegment, @Nullable R> noting =
                value -> {
                    if (ifExpired != null && found.expiryMillis() <= beginning.millis()) {
                        ifExpired.accept(reader.apply(value, found.expiryMillis()));
                        return null;
                    }
                    isPresent[0] = true;
                    sees(found.expiryMillis());
                    return reader.apply(value, found.expiryMillis());
                };
        long millis = ifExpired == null ? beginning.millis() : Long.MIN_VALUE;
        R result =
                readPath.<@Nullable R>read(
                        bucket,
                        key,
                        beginning.sequence(),
                        millis,
                        found,
                        reader instanceof Presence
                                ? (Function<MemorySegment, @Nullable R> & Presence) noting::apply
                                : noting);
        if (!isPresent[0]) {
            checkOpen();
        }
        return result;
    }

    @Override
    public <K, V> ConcurrentNavigableMap<K, V> asMap(
            Bucket bucket, KeyCodec<K> keys, Codec<V> values, Expiry expiry) {
        return new BucketMap<>(source(bucket, Objects.requireNonNull(expiry)), keys, values);
    }

    @Override
    public <K, V> ConcurrentNavigableMap<K, V> asMap(
            Bucket bucket, KeyCodec<K> keys, Codec<V> values) {
        return new BucketMap<>(source(bucket, null), keys, values);
    }

    /** Adds a key to the read set without reading it. The key is retained and must not change. */
    void watch(Bucket bucket, byte[] key) {
        synchronized (lock) {
            checkOpen();
            reads.add(new BucketKey(idOf(bucket), key));
        }
    }

    /**
     * Runs an operation without recording the expiry of the values that it reads, so that their
     * expiry causes no conflict. The operation must have the same effect whether or not they expire
     * before the commit. The caller holds {@link #lock}, unless no other thread has this
     * transaction.
     */
    <R extends @Nullable Object> R ignoringExpiry(Supplier<R> operation) {
        boolean before = ignoresExpiry;
        ignoresExpiry = true;
        try {
            return operation.get();
        } finally {
            ignoresExpiry = before;
        }
    }

    /** Returns the sequence number at which this transaction reads. */
    long sequence() {
        return beginning.sequence();
    }

    TransactionSource source(Bucket bucket, @Nullable Expiry expiry) {
        checkOpen();
        return new TransactionSource(
                this, StoreBucket.of(bucket, parts.writePath()), expiry, clock);
    }

    @Override
    public Cursor scan(Range range) {
        return scan(CatalogLayout.DEFAULT_ID, range, null);
    }

    @Override
    public Cursor scan(Bucket bucket, Range range) {
        return scan(idOf(bucket), range, null);
    }

    /**
     * Returns a cursor that passes each key to a check before it returns the entry. The cursor does
     * not skip the keys that this transaction has deleted, so that the check sees them too.
     */
    Cursor scanChecking(Bucket bucket, Range range, Consumer<byte[]> check) {
        return scan(idOf(bucket), range, check);
    }

    /** Returns whether this transaction has put or deleted a key. */
    boolean hasWritten(Bucket bucket, byte[] key) {
        synchronized (lock) {
            return writes.find(idOf(bucket), key) != null;
        }
    }

    private Cursor scan(int bucket, Range range, @Nullable Consumer<byte[]> check) {
        synchronized (lock) {
            checkOpen();
            KeyRange keys = KeyRange.of(bucket, range);
            checkNotExpired();
            TransactionCursor cursor =
                    new TransactionCursor(
                            this,
                            readPath.scan(
                                    keys,
                                    Long.MAX_VALUE,
                                    beginning.sequence(),
                                    beginning.millis(),
                                    check == null ? writes.overlay() : Overlay.NONE),
                            writes.puts(),
                            keys,
                            range.limit(),
                            check);
            cursors.add(cursor);
            return cursor;
        }
    }

    void closed(TransactionCursor cursor) {
        hasSharedCursor |= cursor.wasShared();
        cursors.remove(cursor);
    }

    /**
     * Fails with a conflict if this transaction has writes, and a value that it read has expired.
     */
    private void checkNotExpired() {
        if (reads.expiryMillis() != Operation.NEVER
                && batch.count() > 0
                && reads.expiryMillis() <= clock.millis()) {
            throw abort(Commit.expired());
        }
    }

    /**
     * Records and returns a conflict that was found before the commit. Recording it makes {@code
     * transact} retry.
     */
    LogKVException.Conflict abort(LogKVException.Conflict cause) {
        conflict = cause;
        return cause;
    }

    /**
     * Returns whether a write of this transaction is a put that has not expired, and if so records
     * its expiry in the read set.
     */
    boolean sees(OwnWrites.Write write) {
        checkNotExpired();
        if (!write.isLiveAt(clock.millis())) {
            return false;
        }
        reads.expiresAt(ignoresExpiry ? Operation.NEVER : write.expiryMillis());
        return true;
    }

    /** Records the expiry of a value that was read from the store. */
    void sees(long expiryMillis) {
        synchronized (lock) {
            checkOpen();
            reads.expiresAt(ignoresExpiry ? Operation.NEVER : expiryMillis);
            checkNotExpired();
        }
    }

    /** Returns the conflict that aborted this transaction, or null. */
    LogKVException.@Nullable Conflict conflict() {
        return conflict;
    }

    ReadSet reads() {
        return reads;
    }

    WrittenKeys written() {
        return writes.all();
    }

    byte[] copyOf(OwnWrites.Write write) {
        return batch.copyOfValue(write.valueFrom(), write.valueBytes());
    }

    MemorySegment valueOf(OwnWrites.Write write) {
        return batch.value(write.valueFrom(), write.valueBytes());
    }

    private int idOf(Bucket bucket) {
        return StoreBucket.of(bucket, parts.writePath()).idAt(beginning.sequence());
    }

    @Override
    public Transaction put(byte[] key, byte[] value) {
        return write(() -> batch.put(key, value));
    }

    @Override
    public Transaction put(byte[] key, byte[] value, Duration timeToLive) {
        return write(() -> batch.put(key, value, timeToLive));
    }

    @Override
    public Transaction put(Bucket bucket, byte[] key, byte[] value) {
        return write(() -> batch.put(bucket, key, value));
    }

    @Override
    public Transaction put(Bucket bucket, byte[] key, byte[] value, Duration timeToLive) {
        return write(() -> batch.put(bucket, key, value, timeToLive));
    }

    @Override
    public Transaction put(byte[] key, byte[] value, Instant expiry) {
        return write(() -> batch.put(key, value, expiry));
    }

    @Override
    public Transaction put(Bucket bucket, byte[] key, byte[] value, Instant expiry) {
        return write(() -> batch.put(bucket, key, value, expiry));
    }

    @Override
    public Transaction delete(byte[] key) {
        return write(() -> batch.delete(key));
    }

    @Override
    public Transaction delete(Bucket bucket, byte[] key) {
        return write(() -> batch.delete(bucket, key));
    }

    @Override
    public Transaction deleteRange(Range range) {
        return write(() -> batch.deleteRange(range));
    }

    @Override
    public Transaction deleteRange(Bucket bucket, Range range) {
        return write(() -> batch.deleteRange(bucket, range));
    }

    private Transaction write(Runnable operation) {
        synchronized (lock) {
            checkOpen();
            operation.run();
        }
        return this;
    }

    @Override
    public Transaction useDeletionReserve() {
        return write(batch::useDeletionReserve);
    }

    @Override
    public int count() {
        return batch.count();
    }

    @Override
    public void commit() {
        commit(parts.options().durability());
    }

    @Override
    public void commit(Durability durability) {
        checkOpen();
        if (!isCallers) {
            throw new IllegalStateException(
                    "transact commits when its body returns: remove the call to"
                            + " commit(), or use begin()");
        }
        parts.isolation().scope().check();
        if (!end()) {
            throw endedException();
        }
        commitNow(durability, false);
    }

    /**
     * Commits atomically. Only the thread whose {@link #end} returned true may call it.
     *
     * @param isRetried whether the attempt was quick and is retried at once after a conflict; see
     *     {@link Commit#setAttempt}
     */
    void commitNow(Durability durability, boolean isRetried) {
        // Let the commit wait for the disk even in cache-only mode. The transaction has ended, so
        // the caller could not repeat the commit after a cache miss.
        if (CacheOnly.isActive()) {
            CacheOnly.suspend(() -> commitNow(durability, isRetried));
            return;
        }
        try {
            Commit commit = finish();
            if (commit.operations() == 0) {
                parts.health().checkOpen();
                return;
            }
            commit.checkAhead();
            write(commit, durability, isRetried);
        } catch (LogKVException.Conflict e) {
            conflict = e;
            throw e;
        } finally {
            release();
        }
    }

    private void write(Commit commit, Durability durability, boolean isRetried) {
        commit.setAttempt(invitation, isRetried);
        try {
            parts.groupCommit().write(commit, durability);
        } finally {
            next = commit.received();
        }
    }

    /** Returns the invitation for the next attempt after a conflict, or null. */
    @Nullable Invitation next() {
        return next;
    }

    /**
     * Closes the cursors and the batch, and returns the commit. The commit must be written before
     * the transaction is released.
     */
    Commit finish() {
        closeCursors();
        if (hasSharedCursor) {
            throw new IllegalStateException(
                    "a cursor of this transaction was used by two threads at once, so"
                            + " nothing was written: give each thread its own cursor, or"
                            + " synchronize them");
        }
        return new Commit(
                batch.finish(),
                writes::all,
                reads,
                parts.state(),
                parts.isolation().conflicts(),
                clock,
                beginning.sequence());
    }

    /** Rejects all further use, and returns whether this call was the first to do so. */
    boolean end() {
        synchronized (lock) {
            boolean wasOpen = !ended;
            ended = true;
            return wasOpen;
        }
    }

    boolean hasEnded() {
        return ended;
    }

    private void closeCursors() {
        RuntimeException failure = null;
        synchronized (lock) {
            for (TransactionCursor cursor : List.copyOf(cursors)) {
                try {
                    cursor.close();
                } catch (RuntimeException e) {
                    failure = failure == null ? e : failure; // the others must still be closed
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void checkOpen() {
        if (ended) {
            throw endedException();
        }
        parts.health().checkOpen();
    }

    private static IllegalStateException endedException() {
        return new IllegalStateException("the transaction has ended");
    }

    @Override
    public void close() {
        if (end()) {
            release();
        }
    }

    private void release() {
        try {
            closeCursors();
        } finally {
            beginning.close();
        }
    }
}
