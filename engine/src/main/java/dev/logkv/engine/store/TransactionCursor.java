package dev.logkv.engine.store;

import dev.logkv.engine.base.entry.KeyRange;
import dev.logkv.engine.base.entry.PersistentMap;
import dev.logkv.engine.base.task.OverlapGuard;
import dev.logkv.engine.store.OwnWrites.Write;
import dev.logkv.engine.store.read.Move;
import dev.logkv.engine.store.read.Navigator;
import dev.logkv.engine.store.read.SeekableCursor;
import dev.logkv.engine.store.read.StoreCursor;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cursor of a transaction. It wraps a {@link TransactionScan}, and adds value access and checks
 * for misuse. Closing it completes the read set. Not thread-safe; concurrent use is detected and
 * fails the commit.
 */
final class TransactionCursor implements SeekableCursor {

    private final StoreTransaction transaction;
    private final StoreCursor stored;
    private final TransactionScan scan;
    private final Navigator navigator;
    private final @Nullable Consumer<byte[]> check;
    private final OverlapGuard guard = new OverlapGuard(StoreCursor.KIND);

    private boolean atEntry;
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
     * @param check receives the key at which each move arrives, and throws to fail the move
     */
    TransactionCursor(
            StoreTransaction transaction,
            StoreCursor stored,
            PersistentMap<Write> puts,
            KeyRange range,
            long limit,
            @Nullable Consumer<byte[]> check) {
        this.check = check;
        this.transaction = transaction;
        this.stored = stored;
        this.scan = new TransactionScan(transaction, stored, puts, range);
        this.navigator = new Navigator(scan, range, limit);
    }

    @Override
    public boolean move(Move move) {
        int stamp = guard.beginChange();
        try {
            synchronized (transaction.lock) {
                return perform(move);
            }
        } finally {
            guard.endChange(stamp);
        }
    }

    private boolean perform(Move move) {
        checkOpen();
        atEntry = false;
        if (failure != null) {
            throw failure;
        }
        try {
            boolean hasEntry = navigator.prepare(move) && scan.next();
            if (hasEntry && check != null) {
                check.accept(scan.key());
            }
            atEntry = hasEntry;
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
        navigator.arrived(atEntry);
        return atEntry;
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
        return scan.currentOwn();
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
                    scan.addReadsTo(transaction.reads());
                } finally {
                    transaction.closed(this);
                    stored.close();
                }
            }
        }
    }
}
