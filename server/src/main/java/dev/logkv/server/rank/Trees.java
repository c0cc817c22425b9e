package dev.logkv.server.rank;

import dev.logkv.Range;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The rank trees of one store, by the ids of their sets. Thread-safe. */
final class Trees {
    /**
     * The upper bound of {@link #changeBytesMax}. Applying more changes to the trees at once would
     * delay commands.
     */
    private static final int CHANGE_BYTES_MAX = 8 << 20;

    private final RankCache cache;
    private final NavigableMap<Long, RankTree> byId = new ConcurrentSkipListMap<>();

    Trees(RankCache cache) {
        this.cache = cache;
    }

    /**
     * Returns the set's id, which is the first eight bytes of a key in the scores bucket. A shorter
     * range bound is padded with zeros.
     */
    static long idOf(byte[] key) {
        return ByteBuffer.wrap(Arrays.copyOf(key, Long.BYTES)).getLong();
    }

    /**
     * Returns the memory limit for a request's rollback journal in {@link RankIndex}, and for the
     * queue of {@link ReplicatedChanges}.
     */
    long changeBytesMax() {
        return Math.min(CHANGE_BYTES_MAX, cache.bytesMax() / 4);
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    @Nullable RankTree get(long id) {
        return isEmpty() ? null : byId.get(id);
    }

    RankTree add(long id) {
        synchronized (cache) {
            var tree = new RankTree(cache, dropped -> byId.remove(id, dropped));
            byId.put(id, tree);
            return tree;
        }
    }

    /** Like {@link RankTree#find}, but returns the whole set if no tree can be used. */
    Span find(KeyRanks set, Target target, long versionMax) {
        RankTree tree = get(set.id());
        Span span = tree == null ? null : tree.find(target, versionMax);
        return span == null ? Span.whole(set.size()) : span;
    }

    /** Returns the trees of the sets that can have keys in a range of the scores bucket. */
    Collection<RankTree> in(Range range) {
        byte[] from = range.from();
        byte[] to = range.to();
        NavigableMap<Long, RankTree> rest = byId.tailMap(from == null ? 0 : idOf(from), true);
        return (to == null ? rest : rest.headMap(idOf(to), to.length > Long.BYTES)).values();
    }

    void drop(Range range) {
        in(range).forEach(RankTree::drop);
    }

    void drop(long id) {
        RankTree tree = get(id);
        if (tree != null) {
            tree.drop();
        }
    }
}
