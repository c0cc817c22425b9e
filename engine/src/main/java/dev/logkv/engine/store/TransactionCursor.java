package dev.logkv.engine.store;

import dev.logkv.Cursor;
import dev.logkv.engine.entry.BucketKey;
import dev.logkv.engine.entry.KeyRange;
import dev.logkv.engine.read.ReadSet;
import dev.logkv.engine.read.StoreCursor;
import dev.logkv.engine.store.OwnWrites.Write;
import dev.logkv.engine.task.OverlapGuard;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction sees of a range: what the store has, with the transaction's own writes over
 * it. Its own range deletions are left out of the first already.
 */
final class TransactionCursor implements Cursor {

    private final StoreTransaction transaction;
    private final StoreCursor stored;
    private final OwnWrites writes;
    private final int number;
    private final KeyRange range;
    private final OverlapGuard guard = new OverlapGuard(StoreCursor.KIND);
    private long left;

    /** Whether the store's cursor is at an entry that was not passed yet. */
    private boolean isStoredNext;

    private byte @Nullable [] storedKey;

    /** The next own write that was not passed yet. */
    private Map.@Nullable Entry<BucketKey, Write> own;

    private @Nullable BucketKey lastOwn;

    /** The last entry that was shown: of the store, or the own one. */
    private boolean wasOwn;

    private boolean atEntry;
    private boolean isStarted;
    private boolean isExhausted;
    private volatile boolean closed;

    /** Why a move has failed: the next one fails, too, or it would look like the end. */
    private @Nullable RuntimeException failure;

    /**
     * @param stored a cursor over the same range, without a limit
     * @param number which own writes are shown, see {@link OwnWrites#show}
     */
    TransactionCursor(
            StoreTransaction transaction,
            StoreCursor stored,
            OwnWrites writes,
            int number,
            KeyRange range,
            long limit) {
        this.transaction = transaction;
        this.stored = stored;
        this.writes = writes;
        this.number = number;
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
        isExhausted = true; // if this throws, all of the range counts as read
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
            own = writes.first(range, number);
            moveStored();
        } else if (wasOwn) {
            moveOwn();
        } else {
            moveStored();
        }
    }

    /** Goes to the next entry that is to be shown. */
    private boolean find() {
        while (own != null) {
            int order = isStoredNext ? compareStoredTo(own.getKey()) : 1;
            if (order < 0) {
                break;
            }
            if (order == 0) {
                moveStored(); // the own write replaces it
            }
            if (transaction.sees(own.getValue())) {
                wasOwn = true;
                lastOwn = own.getKey();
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
            own = writes.next(own.getKey(), range, number);
        }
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

    /** Adds what this has read: as far as it has moved. */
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
                byte[] next = Arrays.copyOf(last, last.length + 1);
                reads.add(range.first(), new BucketKey(range.bucket(), next));
            }
        }
    }

    /** Returns the last key that was shown, or null if it cannot be read any more. */
    private byte @Nullable [] lastKey() {
        if (wasOwn && lastOwn != null) {
            return lastOwn.key();
        }
        try {
            return stored.key();
        } catch (RuntimeException e) {
            return null; // the store was closed: a cursor can still be closed then
        }
    }

    @Override
    public byte[] key() {
        return read(StoreCursor::key, write -> write.getKey().key().clone());
    }

    @Override
    public byte[] value() {
        return read(StoreCursor::value, write -> transaction.copyOf(write.getValue()));
    }

    @Override
    public @Nullable Instant expiry() {
        return StoreCursor.instantOf(
                read(StoreCursor::expiryMillis, write -> write.getValue().expiryMillis()));
    }

    @Override
    public MemorySegment keySegment() {
        return read(
                StoreCursor::keySegment,
                write -> MemorySegment.ofArray(write.getKey().key()).asReadOnly());
    }

    @Override
    public MemorySegment valueSegment() {
        return read(StoreCursor::valueSegment, write -> transaction.valueOf(write.getValue()));
    }

    /** Reads from the current entry, which is either stored or an own write. */
    private <R> R read(
            Function<StoreCursor, R> ofStored, Function<Map.Entry<BucketKey, Write>, R> ofOwn) {
        int stamp = guard.beginRead();
        try {
            Map.Entry<BucketKey, Write> write = entry();
            return write == null ? ofStored.apply(stored) : ofOwn.apply(write);
        } finally {
            guard.endRead(stamp);
        }
    }

    /** Returns whether two threads have used this at once. */
    boolean wasShared() {
        return guard.hasOverlapped();
    }

    /** Returns the own write that this is at, or null if it is at an entry of the store. */
    private Map.@Nullable Entry<BucketKey, Write> entry() {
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
