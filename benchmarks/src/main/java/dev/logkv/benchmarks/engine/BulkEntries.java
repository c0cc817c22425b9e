package dev.logkv.benchmarks.engine;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/**
 * The input of a bulk load: 16-byte keys and 100-byte values. Every entry is returned in the same
 * two arrays. Not thread-safe.
 */
public final class BulkEntries {

    private final int count;
    private final boolean sorted;
    private final byte[] key = new byte[16];
    private final byte[] value = new byte[100];
    private final ByteBuffer keyBuffer = ByteBuffer.wrap(key);
    private final ByteBuffer valueBuffer = ByteBuffer.wrap(value);
    private int next;

    /** Creates entries in key order or in random order, positioned before the first. */
    public BulkEntries(int count, boolean sorted) {
        this.count = count;
        this.sorted = sorted;
        new SplittableRandom(1).nextBytes(value);
    }

    /** Moves to the next entry; returns false at the end. */
    public boolean next() {
        if (next == count) {
            return false;
        }
        keyBuffer.putLong(0, sorted ? next : next * 0x9E37_79B9_7F4A_7C15L);
        valueBuffer.putLong(0, next++);
        return true;
    }

    /** Returns the current key. */
    public byte[] key() {
        return key;
    }

    /** Returns the current value. */
    public byte[] value() {
        return value;
    }
}
