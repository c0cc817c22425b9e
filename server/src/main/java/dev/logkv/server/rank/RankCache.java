package dev.logkv.server.rank;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The memory budget of all rank trees of a server. The trees may use half of the budget; beyond
 * that, they are shrunk in round-robin order. The rest is for {@linkplain KeyList key lists}, the
 * cached keys of single leaves, which are evicted oldest first. Callers of the package-private
 * methods must hold this object's monitor.
 */
public final class RankCache {
    /**
     * A full cache admits only one in this many new key lists. Otherwise random queries of a large
     * set would each evict a list, and fill the heap's old generation with garbage.
     */
    private static final int ADMISSION_INTERVAL = 64;

    private final long bytesMax;
    private final SequencedSet<RankTree> trees = new LinkedHashSet<>();
    private final SequencedSet<Leaf> listed = new LinkedHashSet<>();
    private long treeBytes;
    private long listBytes;
    private long candidates;

    public RankCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Returns the estimated heap size of the trees and their key lists. */
    public synchronized long bytes() {
        return treeBytes + listBytes;
    }

    void add(RankTree tree, long bytes) {
        trim();
        trees.add(tree);
        treeBytes += bytes;
    }

    void remove(RankTree tree, long bytes) {
        trees.remove(tree);
        treeBytes -= bytes;
    }

    void countTreeBytes(long moreBytes) {
        treeBytes += moreBytes;
    }

    /** Returns whether the trees use most of their half of the budget. */
    boolean isCrowded() {
        return treeBytes > bytesMax * 3 / 8;
    }

    boolean admitsList() {
        return bytes() < bytesMax - bytesMax / 16 || ++candidates % ADMISSION_INTERVAL == 0;
    }

    void addList(Leaf leaf, KeyList list) {
        listed.add(leaf);
        leaf.keys = list;
        listBytes += list.heapBytes();
        trim();
    }

    void removeList(Leaf leaf) {
        listed.remove(leaf);
        listBytes -= leaf.keys == null ? 0 : leaf.keys.heapBytes();
        leaf.keys = null;
    }

    /** Frees memory until the budget is met. */
    void trim() {
        while (treeBytes > bytesMax / 2) {
            RankTree next = trees.getFirst();
            trees.addLast(next);
            next.shrink();
        }
        while (treeBytes + listBytes > bytesMax) {
            removeList(listed.getFirst());
        }
    }
}
