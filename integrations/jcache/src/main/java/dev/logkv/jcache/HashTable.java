package dev.logkv.jcache;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * A set of pairs of a hash code and a {@linkplain StoredKey#tag tag}, which finds the tags of a
 * hash code. It uses linear probing, and 11 to 22 bytes for a pair. Not thread-safe.
 */
final class HashTable {

    private static final int SLOTS_MIN = 16;
    private static final int[] NONE = {};

    /** Pairs with the hash code in the upper half. An empty slot is 0, which no tag is. */
    private long[] slots = new long[SLOTS_MIN];

    private int size;

    int size() {
        return size;
    }

    int[] tagsOf(int hash) {
        int[] tags = NONE;
        int count = 0;
        for (int slot = first(hash); slots[slot] != 0; slot = next(slot)) {
            if (hashOf(slots[slot]) == hash) {
                tags = count < tags.length ? tags : Arrays.copyOf(tags, 2 * count + 1);
                tags[count++] = (int) slots[slot];
            }
        }
        return count == tags.length ? tags : Arrays.copyOf(tags, count);
    }

    void add(int hash, int tag) {
        if (size >= slots.length / 4 * 3) {
            refill(2 * slots.length, _ -> true);
        }
        insert((long) hash << Integer.SIZE | Integer.toUnsignedLong(tag));
    }

    /** Removes the pairs with other tags. */
    void retain(IntPredicate isRetained) {
        refill(slots.length, isRetained);
    }

    private void refill(int length, IntPredicate isRetained) {
        long[] pairs = slots;
        slots = new long[length];
        size = 0;
        for (long pair : pairs) {
            if (pair != 0 && isRetained.test((int) pair)) {
                insert(pair);
            }
        }
    }

    private void insert(long pair) {
        int slot = first(hashOf(pair));
        while (slots[slot] != 0 && slots[slot] != pair) {
            slot = next(slot);
        }
        if (slots[slot] == 0) {
            slots[slot] = pair;
            size++;
        }
    }

    /** Multiplies by the golden ratio, which spreads consecutive hash codes. */
    private int first(int hash) {
        return (hash * 0x9e3779b9) >>> Integer.numberOfLeadingZeros(slots.length - 1);
    }

    private int next(int slot) {
        return (slot + 1) & (slots.length - 1);
    }

    private static int hashOf(long pair) {
        return (int) (pair >>> Integer.SIZE);
    }
}
