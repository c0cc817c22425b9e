package dev.logkv.engine.backup.repository;

import dev.logkv.engine.base.encoding.KeyHash;
import java.nio.charset.StandardCharsets;

/**
 * The sizes of objects by name, in a hash table with open addressing. It keeps a 64-bit hash in
 * place of each name, to save heap. Among a million objects, a lookup thus returns another object's
 * size with a probability of 2^-44. Thread-safe.
 */
final class ObjectSizes {
    /** The hash of the name in each slot; 0 marks a free slot. */
    private long[] hashes = new long[64];

    private int[] sizes = new int[hashes.length];
    private int count;

    /** Returns an object's size, or 0 if the object is unknown. */
    synchronized int get(String name) {
        return sizes[slot(hash(name))];
    }

    /** Records an object's size, capped at {@link Integer#MAX_VALUE}. */
    synchronized void put(String name, long bytes) {
        if (count > hashes.length / 5 * 4) {
            grow();
        }
        insert(hash(name), Math.clamp(bytes, 0, Integer.MAX_VALUE));
    }

    private void insert(long hash, int bytes) {
        int slot = slot(hash);
        count += hashes[slot] == 0 ? 1 : 0;
        hashes[slot] = hash;
        sizes[slot] = bytes;
    }

    private void grow() {
        var larger = new ObjectSizes();
        larger.hashes = new long[hashes.length / 2 * 3];
        larger.sizes = new int[larger.hashes.length];
        for (int slot = 0; slot < hashes.length; slot++) {
            if (sizes[slot] > 0) {
                larger.insert(hashes[slot], sizes[slot]);
            }
        }
        hashes = larger.hashes;
        sizes = larger.sizes;
        count = larger.count;
    }

    private int slot(long hash) {
        int slot = Math.floorMod(hash, hashes.length);
        while (hashes[slot] != 0 && hashes[slot] != hash) {
            slot = (slot + 1) % hashes.length;
        }
        return slot;
    }

    private static long hash(String name) {
        long hash = KeyHash.of(0, 0, name.getBytes(StandardCharsets.UTF_8));
        return hash == 0 ? 1 : hash;
    }
}
