package dev.logkv.engine.store.load;

import java.util.Arrays;

/**
 * Collects the entries of a bulk load with double buffering: one buffer is filled while the other
 * is written. The buffers stay small while the keys arrive in order. After the first key that is
 * out of order, they grow to their maximum size, because each is sorted as a unit. Not thread-safe.
 */
public final class LoadInput implements AutoCloseable {

    private static final long ORDERED_BYTES = 2 << 20;

    /** Supplies the entries of a load. */
    @FunctionalInterface
    public interface Source<X extends Exception> {
        void run(LoadInput input) throws X;
    }

    /** Writes buffers, one at a time. */
    interface Target {

        /** Waits until a submitted buffer is free again. */
        void await(EntryBuffer taken);

        /**
         * Submits a buffer for writing.
         *
         * @param isOrdered whether its keys are sorted and greater than all earlier keys
         */
        void take(EntryBuffer entries, boolean isOrdered);
    }

    private final int bucket;
    private final long sortedBytes;
    private final Target target;
    private EntryBuffer filling;
    private EntryBuffer other;
    private byte[] lastKey = new byte[64];
    private int lastKeyBytes;
    private boolean isEmpty = true;
    private boolean isOrdered = true;

    /**
     * Creates the input of one load.
     *
     * @param sortedBytes the size of a buffer for unsorted input
     */
    LoadInput(int bucket, long sortedBytes, Target target) {
        this.bucket = bucket;
        this.sortedBytes = sortedBytes;
        this.target = target;
        this.filling = new EntryBuffer(Math.min(ORDERED_BYTES, sortedBytes));
        this.other = new EntryBuffer(Math.min(ORDERED_BYTES, sortedBytes));
    }

    /**
     * Adds an entry.
     *
     * @param expiryMillis the expiry time, or {@link dev.logkv.engine.base.entry.Operation#NEVER}
     */
    public void add(byte[] key, byte[] value, long expiryMillis) {
        if (isOrdered) {
            keepOrder(key);
        }
        if (!filling.fits(key, value)) {
            makeRoom(key, value);
        }
        filling.add(bucket, key, value, expiryMillis);
    }

    private void keepOrder(byte[] key) {
        int order =
                isEmpty ? 1 : Arrays.compareUnsigned(key, 0, key.length, lastKey, 0, lastKeyBytes);
        isEmpty = false;
        if (order < 0) {
            handOver();
            isOrdered = false;
            filling.ensure(sortedBytes);
            return;
        }
        if (order == 0) {
            filling.removeLast();
        }
        if (key.length > lastKey.length) {
            lastKey = new byte[Math.max(key.length, 2 * lastKey.length)];
        }
        System.arraycopy(key, 0, lastKey, 0, key.length);
        lastKeyBytes = key.length;
    }

    /**
     * Makes room for an entry, by submitting the current buffer or growing it. For sorted input,
     * the last entry moves to the next buffer instead of being submitted, because a later entry
     * with the same key must be able to replace it.
     */
    private void makeRoom(byte[] key, byte[] value) {
        if (isOrdered && filling.count() > 1) {
            target.await(other);
            filling.moveLastTo(other);
            handOver();
        } else if (!isOrdered && filling.count() > 0) {
            handOver();
            filling.ensure(sortedBytes);
        }
        if (!filling.fits(key, value)) {
            filling.growFor(key, value);
        }
    }

    /** Submits the current buffer and switches to the other, which may already have an entry. */
    private void handOver() {
        EntryBuffer full = filling;
        target.take(full, isOrdered);
        filling = other;
        other = full;
        target.await(filling);
    }

    /** Submits the remaining entries. */
    void flush() {
        if (filling.count() > 0) {
            handOver();
        }
    }

    @Override
    public void close() {
        filling.close();
        other.close();
    }
}
