package dev.logkv.server.keyspace;

import java.nio.ByteBuffer;

/**
 * An approximate in-memory record of when keys were last used, for LRU eviction. A key's hash
 * selects a cell, which has the <i>epoch</i> of its last use. Keys that share a cell all seem as
 * young as the youngest, so a collision never makes a hot key look cold. Epochs count uses, not
 * time, and wrap around.
 *
 * <p>Only the thread that runs the store's commands changes it. Other threads may read it, and then
 * see slightly older values.
 */
public final class Recency {
    private static final int CELLS_MIN = 1 << 12;
    private static final int CELLS_MAX = 1 << 30;

    /** The target number of cells per key, at which about a fifth of the keys share a cell. */
    private static final int CELLS_PER_KEY = 4;

    /** An epoch ends once 1/32 of the keys have been used in it. */
    private static final int EPOCH_PART = 32;

    /**
     * The initial epoch. Cells start at 0, so keys unused since startup look far older than others.
     */
    private static final char FIRST_EPOCH = 1 << 10;

    /** The multiplier for Fibonacci hashing of an entry key's first eight bytes. */
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final long cellsMax;
    private volatile char[] cells = new char[CELLS_MIN];
    private volatile char epoch = FIRST_EPOCH;
    private long keys;
    private long usedInEpoch;

    public Recency(long bytesMax) {
        cellsMax = Math.min(bytesMax / Character.BYTES, CELLS_MAX);
    }

    /** Grows the table to suit the number of keys. Every key keeps its epoch. */
    public void fit(long keyCount) {
        keys = keyCount;
        char[] old = cells;
        int length = old.length;
        while (length < CELLS_PER_KEY * keys && 2L * length <= cellsMax) {
            length *= 2;
        }
        if (length > old.length) {
            char[] grown = new char[length];
            for (int at = 0; at < length; at += old.length) {
                System.arraycopy(old, 0, grown, at, old.length);
            }
            cells = grown;
        }
    }

    /** Records that a key was created (1) or deleted (-1). */
    void count(int moreKeys) {
        fit(keys + moreKeys);
    }

    void touch(byte[] entryKey) {
        char[] table = cells;
        char current = epoch;
        int index = indexOf(entryKey, table);
        if (table[index] != current) {
            table[index] = current;
            if (++usedInEpoch >= Math.min(keys, table.length) / EPOCH_PART) {
                usedInEpoch = 0;
                epoch = (char) (current + 1);
            }
        }
    }

    char lastUse(byte[] entryKey) {
        char[] table = cells;
        return table[indexOf(entryKey, table)];
    }

    int epochsSince(char use) {
        return (char) (epoch - use);
    }

    private static int indexOf(byte[] entryKey, char[] table) {
        long hash = ByteBuffer.wrap(entryKey).getLong() * MULTIPLIER;
        return (int) (hash >>> Integer.SIZE) & (table.length - 1);
    }
}
