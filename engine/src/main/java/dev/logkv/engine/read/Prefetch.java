package dev.logkv.engine.read;

import dev.logkv.CacheMiss;
import dev.logkv.CacheOnly;
import dev.logkv.engine.cache.ParallelLoads;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Runs independent lookups so that their disk reads overlap. Each pass tries those that remain
 * without waiting for the disk, and then loads all that they have missed in parallel.
 */
final class Prefetch {

    /** Enough for an index, a locator, a block and a large value. The rest is read serially. */
    private static final int PASSES = 4;

    private Prefetch() {}

    /**
     * Runs each lookup until it has completed once.
     *
     * @throws CacheMiss for all misses of the first pass, if the caller must not wait
     */
    static void run(ParallelLoads loads, int from, int to, IntConsumer lookup) {
        BitSet done = new BitSet();
        List<CacheMiss> misses = new ArrayList<>();
        Runnable pass =
                () -> {
                    for (int i = done.nextClearBit(0);
                            from + i < to;
                            i = done.nextClearBit(i + 1)) {
                        try {
                            lookup.accept(from + i);
                            done.set(i);
                        } catch (CacheMiss miss) {
                            misses.add(miss);
                        }
                    }
                };
        for (int i = 0; i < PASSES; i++) {
            CacheOnly.run(pass);
            if (misses.isEmpty()) {
                return;
            }
            CacheMiss all = loads.all(misses);
            if (CacheOnly.isActive()) {
                throw all;
            }
            all.load();
            misses.clear();
        }
        pass.run();
    }
}
