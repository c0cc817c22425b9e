package dev.logkv.engine.store;

import dev.logkv.Cursor;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.entry.PersistentMap;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.read.StoreCursor;
import dev.logkv.engine.store.OwnWrites.Write;
import dev.logkv.engine.task.OverlapGuard;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cursor of a transaction: merges the transaction's own puts over a cursor of the store. The
 * store's cursor already omits the keys that the transaction deleted. Closing adds the scanned
 * range to the read set. Not thread-safe; concurrent use is detected and fails the commit.
 */
final class TransactionCursor implements Cursor {

    private final StoreTransaction transaction;
    private final StoreCursor stored;
    private final PersistentMap<Write> puts;
    private final KeyRange range;
    private final OverlapGuard guard = new OverlapGuard(StoreCursor.KIND);
    private long left;

    /** Whether the store's cursor is at an entry that has not been passed yet. */
    private boolean isStoredNext;

    private byte @Nullable [] storedKey;

    /** The next own write that has not been passed yet. */
    private PersistentMap.@Nullable Node<Write> own;

    private @Nullable BucketKey lastOwn;

    /** Whether the last entry returned was an own write rather than a stored entry. */
    private boolean wasOwn;

    private boolean atEntry;
    private boolean isStarted;
    private boolean isExhausted;
    private volatile boolean closed;

    /**
     * The failure of an earlier move. Later moves rethrow it, so that it is not mistaken for the
     * end.
     */
    private @Nullable RuntimeException failure;

    /**
     * Creates a cursor.
     *
     * @param stored a cursor over the same range, without a limit
     * @param puts the transaction's own puts so far
     */
    TransactionCursor(
            StoreTransaction transaction,
            StoreCursor stored,
            PersistentMap<Write> puts,
            KeyRange range,
            long limit) {
        this.transaction = transaction;
        this.stored = stored;
        this.puts = puts;
        this.range = range;
        this.left = limit;
    }

    @Override
    public boolean next() {
        int stamp = guard.beginChange();
        try {
            synchronized (transaction.lock) {
                return advance();
            }
        } finally {
            guard.endChange(stamp);
        }
    }

    private boolean advance() {
        checkOpen();
        atEntry = false;
        if (failure != null) {
            throw failure;
        }
        if (left == 0 || isExhausted) {
            return false;
        }
        isExhausted = true; // if this throws, the whole range counts as read
        try {
            move();
            atEntry = find();
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
        if (atEntry) {
            isExhausted = false;
            left--;
        }
        return atEntry;
    }

    private void move() {
        if (!isStarted) {
            isStarted = true;
            own =
                    inRange(
                            range.reversed()
                                    ? puts.floor(range.end(), false)
                                    : puts.ceiling(range.first(), true));
            moveStored();
        } else if (wasOwn) {
            moveOwn();
        } else {
            moveStored();
        }
    }

    /** Advances to the next visible entry. */
    private boolean find() {
        while (own != null) {
            int order = isStoredNext ? compareStoredTo(own.key()) : 1;
            if (order < 0) {
                break;
            }
            if (order == 0) {
                moveStored(); // the own write shadows it
            }
            if (transaction.sees(own.value())) {
                wasOwn = true;
                lastOwn = own.key();
                return true;
            }
            moveOwn();
        }
        wasOwn = false;
        if (isStoredNext) {
            transaction.sees(stored.expiryMillis());
        }
        return isStoredNext;
    }

    private void moveStored() {
        storedKey = null;
        isStoredNext = stored.next();
    }

    private void moveOwn() {
        if (own != null) {
            BucketKey key = own.key();
            own = inRange(range.reversed() ? puts.floor(key, false) : puts.ceiling(key, false));
        }
    }

    private PersistentMap.@Nullable Node<Write> inRange(PersistentMap.@Nullable Node<Write> put) {
        return put != null && range.contains(put.key()) ? put : null;
    }

    private int compareStoredTo(BucketKey other) {
        byte[] key = storedKey;
        if (key == null) {
            key = stored.key();
            storedKey = key;
        }
        int order = Arrays.compareUnsigned(key, other.key());
        return range.reversed() ? -order : order;
    }

    /** Adds the range scanned so far to the read set. */
    private void addReadsTo(ReadSet reads) {
        byte[] last = isStarted && !isExhausted ? lastKey() : null;
        if (last == null) {
            if (isStarted) {
                reads.add(range.first(), range.end());
            }
        } else {
            if (range.reversed()) {
                reads.add(new BucketKey(range.bucket(), last), range.end());
            } else {
                reads.add(range.first(), new BucketKey(range.bucket(), last).successor());
            }
        }
    }

    /** Returns the last key returned, or null if it can no longer be read. */
    private byte @Nullable [] lastKey() {
        if (wasOwn && lastOwn != null) {
            return lastOwn.key();
        }
        try {
            return stored.key();
        } catch (RuntimeException e) {
            return null; // the store was closed, which must not prevent closing the cursor
        }
    }

    @Override
    public byte[] key() {
        return read(StoreCursor::key, write -> write.key().key().clone());
    }

    @Override
    public byte[] value() {
        return read(StoreCursor::value, write -> transaction.copyOf(write.value()));
    }

    @Override
    public @Nullable Instant expiry() {
        return StoreCursor.instantOf(
                read(StoreCursor::expiryMillis, write -> write.value().expiryMillis()));
    }

    @Override
    public MemorySegment keySegment() {
        return read(
                StoreCursor::keySegment,
                write -> MemorySegment.ofArray(write.key().key()).asReadOnly());
    }

    @Override
    public MemorySegment valueSegment() {
        return read(StoreCursor::valueSegment, write -> transaction.valueOf(write.value()));
    }

    /** Reads from the current entry, which is either stored or an own write. */
    private <R> R read(
            Function<StoreCursor, R> ofStored, Function<PersistentMap.Node<Write>, R> ofOwn) {
        int stamp = guard.beginRead();
        try {
            PersistentMap.Node<Write> write = entry();
            return write == null ? ofStored.apply(stored) : ofOwn.apply(write);
        } finally {
            guard.endRead(stamp);
        }
    }

    /** Returns whether two threads have used this cursor concurrently. */
    boolean wasShared() {
        return guard.hasOverlapped();
    }

    /** Returns the current own write, or null if the cursor is at a stored entry. */
    private PersistentMap.@Nullable Node<Write> entry() {
        checkOpen();
        if (!atEntry) {
            throw StoreCursor.notAtEntry();
        }
        return wasOwn ? own : null;
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the cursor is closed");
        }
    }

    @Override
    public void close() {
        synchronized (transaction.lock) {
            if (!closed) {
                closed = true;
                atEntry = false;
                try {
                    addReadsTo(transaction.reads());
                } finally {
                    transaction.closed(this);
                    stored.close();
                }
            }
        }
    }
}
