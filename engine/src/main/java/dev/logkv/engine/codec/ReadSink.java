package dev.logkv.engine.codec;

/**
 * A sink for the results of reads that only warm the cache, so that the JIT compiler does not
 * eliminate them.
 */
public final class ReadSink {

    /** Races on this field are harmless. */
    @SuppressWarnings({"UnusedVariable", "NonFinalStaticField"}) // write-only by design
    private static long last;

    private ReadSink() {}

    /**
     * Consumes a value that depends on all the reads. Call it once for many reads, because all
     * threads write the same field.
     */
    public static void take(long sum) {
        last = sum;
    }
}
