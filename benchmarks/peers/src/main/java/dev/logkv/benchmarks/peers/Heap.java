package dev.logkv.benchmarks.peers;

/** Sizes the caches of engines that cache on the Java heap. */
final class Heap {

    private Heap() {}

    /** Returns the cache budget, capped at half the heap. */
    static long cacheBytes(long allowed) {
        return Math.min(allowed, Runtime.getRuntime().maxMemory() / 2);
    }
}
