package dev.logkv.jcache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A set of pairs of a hash code and the id of a hashed key, which finds the ids of a hash code. It
 * uses linear probing, and 37 to 75 bytes for a pair. Not thread-safe.
 */
final class HashTable {

    private static final int SLOTS_MIN = 16;
    private static final int DIGEST_BYTES = StoredKey.DIGEST_BYTES;

    /** A hash code in the upper half, and the number of a digest, from 1. An empty slot is 0. */
    private long[] slots = new long[SLOTS_MIN];

    private byte[] digests = new byte[capacity(SLOTS_MIN) * DIGEST_BYTES];
    private int size;

    int size() {
        return size;
    }

    List<byte[]> idsOf(int hash) {
        List<byte[]> ids = new ArrayList<>();
        for (int slot = first(hash); slots[slot] != 0; slot = next(slot)) {
            if (hashOf(slots[slot]) == hash) {
                ids.add(idOf(slots[slot], digests));
            }
        }
        return ids;
    }

    void add(int hash, byte[] id) {
        if (size == capacity(slots.length)) {
            refill(2 * slots.length, _ -> true);
        }
        int slot = first(hash);
        for (; slots[slot] != 0; slot = next(slot)) {
            if (hashOf(slots[slot]) == hash && Arrays.equals(idOf(slots[slot], digests), id)) {
                return;
            }
        }
        System.arraycopy(id, id.length - DIGEST_BYTES, digests, size * DIGEST_BYTES, DIGEST_BYTES);
        slots[slot] = (long) hash << Integer.SIZE | ++size;
    }

    /** Removes the pairs with other ids. If the predicate throws, pairs are lost. */
    void retain(Predicate<byte[]> isRetained) {
        refill(slots.length, isRetained);
    }

    private void refill(int length, Predicate<byte[]> isRetained) {
        long[] oldSlots = slots;
        byte[] oldDigests = digests;
        digests = new byte[Math.multiplyExact(capacity(length), DIGEST_BYTES)];
        slots = new long[length];
        size = 0;
        for (long pair : oldSlots) {
            byte[] id = pair == 0 ? null : idOf(pair, oldDigests);
            if (id != null && isRetained.test(id)) {
                add(hashOf(pair), id);
            }
        }
    }

    private static int capacity(int slots) {
        return slots / 4 * 3;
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

    private static byte[] idOf(long pair, byte[] digests) {
        return StoredKey.idOf(digests, ((int) pair - 1) * DIGEST_BYTES);
    }
}
