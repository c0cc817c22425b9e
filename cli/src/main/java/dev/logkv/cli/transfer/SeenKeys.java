package dev.logkv.cli.transfer;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A set of 64-bit key hashes that lets an import skip most store lookups when it checks for
 * duplicate keys. It has false positives, but no false negatives. Not thread-safe.
 *
 * <p>Many files are sorted by key. While the keys ascend, each one is known to be new, and its hash
 * is only appended to a list.
 */
final class SeenKeys {

    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0x9e37_79b9_7f4a_7c15L;

    private final int slotsMax;

    /**
     * The hashes: a plain list while the keys ascend, and afterwards an open-addressing table that
     * is at most half full.
     */
    private long[] slots = new long[1 << 10];

    private int used;
    private boolean isInOrder = true;
    private byte[] greatest = {};

    SeenKeys() {
        this(Integer.highestOneBit((int) Math.min(1 << 29, Runtime.getRuntime().maxMemory() / 64)));
    }

    /**
     * Creates a set of limited size.
     *
     * @param slotsMax a power of two; once half of the slots are used, every key that is not the
     *     greatest so far is reported as seen
     */
    SeenKeys(int slotsMax) {
        this.slotsMax = slotsMax;
    }

    /** Adds a key, and returns false only if it is certainly new. */
    boolean add(byte[] key) {
        boolean isGreatest = used == 0 || Arrays.compareUnsigned(key, greatest) > 0;
        greatest = isGreatest ? key : greatest;
        if (isFull()) {
            return !isGreatest;
        }
        if (used >= slots.length / 2) {
            grow();
        }
        if (isInOrder && isGreatest) {
            slots[used++] = hash(key);
            return false;
        }
        if (isInOrder) {
            isInOrder = false;
            fill(slots.length);
        }
        return !insert(hash(key));
    }

    /** Returns whether the set takes no more keys, so that {@link #add} is often wrong. */
    boolean isFull() {
        return used >= slots.length / 2 && slots.length >= slotsMax;
    }

    private boolean insert(long hash) {
        int slot = (int) hash & (slots.length - 1);
        while (slots[slot] != 0) {
            if (slots[slot] == hash) {
                return false;
            }
            slot = (slot + 1) & (slots.length - 1);
        }
        slots[slot] = hash;
        used++;
        return true;
    }

    private void grow() {
        if (isInOrder) {
            slots = Arrays.copyOf(slots, slots.length * 2);
        } else {
            fill(slots.length * 2);
        }
    }

    /** Rehashes into a table of the given size. */
    private void fill(int size) {
        long[] old = slots;
        slots = new long[size];
        used = 0;
        for (long hash : old) {
            if (hash != 0) {
                insert(hash);
            }
        }
    }

    /** Returns the key's hash, which is never 0, because 0 marks a free slot. */
    private static long hash(byte[] key) {
        long hash = key.length;
        int i = 0;
        for (; i <= key.length - Long.BYTES; i += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(key, i));
        }
        long rest = 0;
        for (; i < key.length; i++) {
            rest = (rest << Byte.SIZE) | (key[i] & 0xff);
        }
        long mixed = mix(hash ^ rest);
        return mixed == 0 ? 1 : mixed;
    }

    private static long mix(long bits) {
        long product = bits * FACTOR;
        return product ^ (product >>> 32);
    }
}
