package dev.logkv.engine.store;

import dev.logkv.engine.base.entry.BucketKey;
import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.PersistentMap;
import dev.logkv.engine.store.OwnWrites.Write;
import dev.logkv.engine.store.read.Navigator;
import dev.logkv.engine.store.read.ReadSet;
import dev.logkv.engine.store.read.StoreCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Merges a transaction's own puts over a cursor of the store, which already omits the keys that the
 * transaction deleted. Each restart adds the keys traversed since the previous one to the read set.
 * The caller holds the transaction's lock.
 */
final class TransactionScan implements Navigator.Scan {

    private final StoreTransaction transaction;
    private final StoreCursor stored;
    private final PersistentMap<Write> puts;

    /** The range of the last restart. */
    private KeyRange range;

    /** Whether the store's cursor is at an entry that has not been passed yet. */
    private boolean isStoredNext;

    /** Whether the next step must first advance the store's cursor. */
    private boolean isStoredPassed = true;

    private byte @Nullable [] storedKey;

    /** The next own write that has not been passed yet. */
    private PersistentMap.@Nullable Node<Write> own;

    /** The current entry if it is an own write, otherwise null. */
    private PersistentMap.@Nullable Node<Write> currentOwn;

    private boolean isStarted;
    private boolean isExhausted;

    /**
     * Creates a scan.
     *
     * @param stored an unstarted cursor over the same range, without a limit
     * @param puts the transaction's own puts so far
     */
    TransactionScan(
            StoreTransaction transaction,
            StoreCursor stored,
            PersistentMap<Write> puts,
            KeyRange range) {
        this.transaction = transaction;
        this.stored = stored;
        this.puts = puts;
        this.range = range;
    }

    @Override
    public boolean next() {
        if (isExhausted) {
            return false;
        }
        isExhausted = true; // if this throws, the whole range counts as read
        if (!isStarted) {
            isStarted = true;
            own =
                    inRange(
                            range.reversed()
                                    ? puts.floor(range.end(), false)
                                    : puts.ceiling(range.first(), true));
        } else if (currentOwn != null) {
            moveOwn();
        }
        if (isStoredPassed) {
            moveStored();
        }
        isExhausted = !find();
        return !isExhausted;
    }

    @Override
    public byte[] key() {
        return currentOwn == null ? storedKey() : currentOwn.key().key();
    }

    /** Returns the current entry if it is an own write, or null if the store's cursor has it. */
    PersistentMap.@Nullable Node<Write> currentOwn() {
        return currentOwn;
    }

    @Override
    public void restart(KeyRange rest) {
        addReadsTo(transaction.reads());
        isStoredPassed = !hasStoredReached(rest);
        range = rest;
        currentOwn = null;
        isStarted = false;
        isExhausted = false;
        if (isStoredPassed) {
            stored.restart(rest);
        }
    }

    /**
     * Returns whether the store's cursor is already where a seek ahead would move it. At an own
     * write, it has read ahead to the next stored entry.
     */
    private boolean hasStoredReached(KeyRange rest) {
        return currentOwn != null
                && rest.endsLike(range)
                && !rest.contains(currentOwn.key())
                && (!isStoredNext || rest.contains(new BucketKey(range.bucket(), storedKey())));
    }

    /** Adds the keys that were traversed since the last restart to a read set. */
    void addReadsTo(ReadSet reads) {
        if (!isStarted) {
            return;
        }
        byte[] last = isExhausted ? null : keyIfReadable();
        if (last == null) {
            reads.add(range.first(), range.end());
        } else if (range.reversed()) {
            reads.add(new BucketKey(range.bucket(), last), range.end());
        } else {
            reads.add(range.first(), new BucketKey(range.bucket(), last).successor());
        }
    }

    private byte @Nullable [] keyIfReadable() {
        try {
            return key();
        } catch (RuntimeException e) {
            return null; // the store was closed, which must not prevent closing the cursor
        }
    }

    /** Advances to the next visible entry. */
    private boolean find() {
        currentOwn = null;
        while (own != null) {
            int order = isStoredNext ? compareStoredTo(own.key()) : 1;
            if (order < 0) {
                break;
            }
            if (order == 0) {
                moveStored(); // the own write shadows it
            }
            if (transaction.sees(own.value())) {
                currentOwn = own;
                return true;
            }
            moveOwn();
        }
        isStoredPassed = true;
        if (isStoredNext) {
            transaction.sees(stored.expiryMillis());
        }
        return isStoredNext;
    }

    private void moveStored() {
        storedKey = null;
        isStoredPassed = false;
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
        int order = Arrays.compareUnsigned(storedKey(), other.key());
        return range.reversed() ? -order : order;
    }

    private byte[] storedKey() {
        if (storedKey == null) {
            storedKey = stored.key();
        }
        return storedKey;
    }
}
