package dev.logkv.engine.store.read;

import dev.logkv.engine.base.encoding.KeyHash;
import dev.logkv.engine.base.entry.Operation;
import dev.logkv.engine.serving.CacheMiss;
import dev.logkv.engine.serving.CacheOnly;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Looks up many keys in one view, a batch at a time, so that their waits overlap. Each pass over a
 * batch tries its remaining keys without waiting for the disk, and the caller then loads the data
 * for all their cache misses in parallel. Not thread-safe.
 */
final class MultiGet {

    /**
     * Keys per batch: enough to saturate memory parallelism, few enough to stay in the CPU cache.
     */
    static final int KEYS = 64;

    /**
     * The number of passes that do not wait for the disk. It allows a key one cache miss each for a
     * table's index, its locator (hash index), a block and a large value. Keys that still miss are
     * then read one at a time.
     */
    private static final int PASSES = 4;

    /** Takes the result for one key. If it throws {@link CacheMiss}, the key is tried again. */
    interface Receiver {
        /**
         * Receives the result for the key at {@code index}: its operation, or null if the key is
         * not live.
         */
        void found(int index, @Nullable Operation operation, View view);
    }

    private final View view;
    private final List<byte[]> keys;
    private final long hashSeed;
    private final int bucket;
    private final long sequence;
    private final long nowMillis;
    private final boolean isMemoryScarce;
    private final Receiver receiver;

    // The current batch: its first key, the keys that have no result yet, and their misses.
    private int from;
    private final BitSet left = new BitSet(KEYS);
    private final List<CacheMiss> misses = new ArrayList<>();

    MultiGet(
            View view,
            List<byte[]> keys,
            long hashSeed,
            int bucket,
            long sequence,
            long nowMillis,
            boolean isMemoryScarce,
            Receiver receiver) {
        this.view = view;
        this.keys = keys instanceof RandomAccess ? keys : new ArrayList<>(keys);
        this.hashSeed = hashSeed;
        this.bucket = bucket;
        this.sequence = sequence;
        this.nowMillis = nowMillis;
        this.isMemoryScarce = isMemoryScarce;
        this.receiver = receiver;
    }

    /**
     * Passes the results to the receiver.
     *
     * @param loader loads the misses of a pass, or returns false to leave their keys without a
     *     result
     */
    void run(Predicate<List<CacheMiss>> loader) {
        for (from = 0; from < keys.size(); from += KEYS) {
            left.clear();
            left.set(0, Math.min(KEYS, keys.size() - from));
            // The staged search prefetches mapped data into the CPU cache. Avoid it if memory is
            // scarce, because the prefetches would cause page faults.
            CacheOnly.run(isMemoryScarce ? this::searchEach : this::searchInStages);
            for (int pass = 1; !left.isEmpty() && loader.test(misses); pass++) {
                if (pass < PASSES) {
                    CacheOnly.run(this::searchEach);
                } else {
                    searchEach();
                }
            }
        }
    }

    private void searchInStages() {
        List<byte[]> batch = keys.subList(from, from + left.length());
        try {
            @Nullable Operation[] found =
                    new StagedSearches(view, hashSeed, bucket, batch, sequence, nowMillis).run();
            for (int i = 0; i < found.length; i++) {
                receive(i, found[i]);
            }
        } catch (CacheMiss ignored) {
            searchEach(); // finds out which keys miss
        }
    }

    private void searchEach() {
        misses.clear();
        for (int i = left.nextSetBit(0); i >= 0; i = left.nextSetBit(i + 1)) {
            try {
                byte[] key = keys.get(from + i);
                long hash = KeyHash.of(hashSeed, bucket, key);
                receive(i, KeySearch.find(view, hash, bucket, key, sequence));
            } catch (CacheMiss miss) {
                misses.add(miss);
            }
        }
    }

    private void receive(int index, @Nullable Operation found) {
        receiver.found(
                from + index, found != null && found.isLiveAt(nowMillis) ? found : null, view);
        left.clear(index);
    }
}
