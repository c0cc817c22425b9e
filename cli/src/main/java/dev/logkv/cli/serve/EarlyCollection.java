package dev.logkv.cli.serve;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts the serial collector's full collections early. By itself, it lets garbage fill the whole
 * heap, which takes that memory from the page cache, and then pauses in proportion to the heap's
 * size.
 */
final class EarlyCollection {

    /** The old generation may grow by half of its live bytes, or by this much if that is more. */
    private static final long GARBAGE_BYTES_MIN = 96 << 20;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private EarlyCollection() {}

    /** Does nothing with another collector. */
    static void start() {
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals("Tenured Gen")) {
                Thread.ofPlatform().name("logkv-heap").daemon().start(() -> watch(pool));
            }
        }
    }

    /** Returns whether a full collection is due, given the bytes that the last one has left. */
    static boolean isDue(long usedBytes, long liveBytes) {
        return usedBytes - liveBytes > Math.max(GARBAGE_BYTES_MIN, liveBytes / 2);
    }

    private static void watch(MemoryPoolMXBean old) {
        long liveBytes = 0;
        while (true) {
            LockSupport.parkNanos(INTERVAL_NANOS);
            try {
                long usedBytes = old.getUsage().getUsed();
                if (isDue(usedBytes, liveBytes)) {
                    System.gc();
                    liveBytes = old.getUsage().getUsed();
                } else {
                    liveBytes = Math.min(liveBytes, usedBytes); // the JVM collects too
                }
            } catch (OutOfMemoryError _) {
                // The JVM has just collected all that it can.
            }
        }
    }
}
