package dev.logkv.engine.base.encoding;

/**
 * A sink for the results of reads that only warm the cache, so that the JIT compiler does not
 * eliminate them.
 */
public final class ReadSink {

    private static final long UNLIKELY = 0x5EED_1E55;

    /** Races on this field are harmless. */
    @SuppressWarnings({"UnusedVariable", "NonFinalStaticField"}) // write-only by design
    private static long last;

    private ReadSink() {}

    /** Consumes a value that depends on all the reads. */
    public static void take(long sum) {
        // The compiler must compute the sum for this test, but threads do not write a shared field.
        if (sum == UNLIKELY) {
            last = sum;
        }
    }
}
