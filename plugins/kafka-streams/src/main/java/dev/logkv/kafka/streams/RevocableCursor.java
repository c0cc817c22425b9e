package dev.logkv.kafka.streams;

import dev.logkv.Cursor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.jspecify.annotations.Nullable;

/**
 * A cursor that {@link OpenCursors} can force to release the store files that it pins. Afterwards,
 * the cursor either continues from a heap copy of its remaining entries, or throws. It never
 * silently omits entries. Thread-safe.
 */
final class RevocableCursor implements AutoCloseable {

    /** The heap overhead per copied entry: two array headers, a record and a slot in the queue. */
    private static final int ENTRY_BYTES = 64;

    @SuppressWarnings("ArrayRecordComponent") // never compared or shared
    private record Entry(byte[] key, byte[] value) {}

    private final Cursor cursor;
    private final Consumer<RevocableCursor> onClose;

    /** The entries that {@link #copyAhead} has read and {@link #next} has not yet returned. */
    private final Queue<Entry> copied = new ArrayDeque<>(0);

    private long copiedBytes;

    /** The current entry, if it was copied. */
    private @Nullable Entry current;

    private boolean isAtEntry;

    /** Whether {@link #cursor} is open. */
    private boolean isPinning = true;

    /** Why the remaining entries are unavailable, or null. */
    private @Nullable String refusal;

    private boolean wasUsed = true;

    RevocableCursor(Cursor cursor, Consumer<RevocableCursor> onClose) {
        this.cursor = cursor;
        this.onClose = onClose;
    }

    /** Moves to the next entry and returns its key, or null at the end. */
    synchronized byte @Nullable [] next() {
        use();
        current = copied.poll();
        if (current != null) {
            return current.key();
        }
        isAtEntry = isPinning && cursor.next();
        return isAtEntry ? cursor.key() : null;
    }

    /** Returns the value of the current entry. */
    synchronized byte[] value() {
        use();
        return current != null ? current.value() : cursor.value();
    }

    private void use() {
        if (refusal != null) {
            throw new InvalidStateStoreException(refusal);
        }
        wasUsed = true;
    }

    /** Returns whether the cursor was used since the last call. */
    synchronized boolean takeUse() {
        boolean result = wasUsed;
        wasUsed = false;
        return result;
    }

    /** Returns whether the cursor still keeps the store from deleting files. */
    synchronized boolean isPinning() {
        return isPinning;
    }

    /** Returns an upper bound for the heap usage of the copied entries, in bytes. */
    synchronized long copiedBytes() {
        return copiedBytes;
    }

    /**
     * Copies upcoming entries to the heap until the copies total {@code bytesMax} bytes. If no
     * entries remain, closes the underlying cursor, which releases its files.
     */
    synchronized void copyAhead(long bytesMax) {
        if (!isPinning || copiedBytes >= bytesMax) {
            return;
        }
        // Set the error message first, and clear it on success. A failed copy may have lost an
        // entry, so later reads must throw.
        refusal = "The iterator was left open, and its remaining entries could not be copied";
        try {
            if (current == null && isAtEntry) {
                current = copy();
            }
            while (isPinning && copiedBytes < bytesMax) {
                if (cursor.next()) {
                    copied.add(copy());
                } else {
                    copiedBytes += ENTRY_BYTES;
                    unpin();
                }
            }
            refusal = null;
        } finally {
            if (refusal != null) {
                revoke(refusal);
            }
        }
    }

    private Entry copy() {
        Entry entry = new Entry(cursor.key(), cursor.value());
        copiedBytes += entry.key().length + entry.value().length + ENTRY_BYTES;
        return entry;
    }

    private void unpin() {
        isPinning = false;
        cursor.close();
    }

    /** Releases everything. Each later read throws an exception with this message. */
    synchronized void revoke(String reason) {
        refusal = reason;
        current = null;
        copied.clear();
        onClose.accept(this);
        unpin();
    }

    @Override
    public void close() {
        revoke("The iterator is closed");
    }
}
