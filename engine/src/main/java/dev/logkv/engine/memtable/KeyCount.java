package dev.logkv.engine.memtable;

import dev.logkv.engine.base.entry.OperationKind;
import org.jspecify.annotations.Nullable;

/** Estimates the entries of a key range from samples of a memtable's tree. */
final class KeyCount {

    private static final int SAMPLES = 256;

    /**
     * The fractional part of the golden ratio. Its multiples shift the samples, so that they are
     * spread evenly but not at a fixed interval.
     */
    private static final double SPREAD = 0.618033988749895;

    private KeyCount() {}

    /**
     * Estimates the net number of keys that a range adds to older data: its puts, minus its deletes
     * of older keys.
     *
     * @param to exclusive, or null for the end of the bucket
     */
    static double estimate(KeyNode root, byte[] from, byte @Nullable [] to, EntryTable entries) {
        int start = rank(root, from, entries);
        int keys = (to == null ? root.keys : rank(root, to, entries)) - start;
        int samples = Math.min(keys, SAMPLES);
        int sum = 0;
        for (int i = 0; i < samples; i++) {
            double fraction = (i + i * SPREAD % 1) / samples;
            int number = select(root, start + (int) (keys * fraction));
            if (entries.peek(number).kind() != OperationKind.DELETE) {
                sum++;
            } else if (entries.previous(number) < 0) {
                sum--;
            }
        }
        return keys <= 0 ? 0 : (double) keys * sum / samples;
    }

    private static int rank(KeyNode node, byte[] key, EntryTable entries) {
        if (node.isLeaf()) {
            return node.countBefore(key, entries);
        }
        int index = node.childFor(key, entries);
        int before = 0;
        for (int i = 0; i < index; i++) {
            before += node.children()[i].keys;
        }
        return before + rank(node.children()[index], key, entries);
    }

    private static int select(KeyNode node, int rank) {
        if (node.isLeaf()) {
            return node.number(rank);
        }
        int index = 0;
        int left = rank;
        while (left >= node.children()[index].keys) {
            left -= node.children()[index++].keys;
        }
        return select(node.children()[index], left);
    }
}
