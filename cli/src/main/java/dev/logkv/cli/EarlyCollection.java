package dev.logkv.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts the serial collector's full collections early. By itself, it lets garbage fill the whole
 * heap, which takes that memory from the page cache, and then pauses in proportion to the heap's
 * size.
 */
final class EarlyCollection implements Runnable {

    /** The old generation may grow by half of its live bytes, or by this much if that is more. */
    private static final long GARBAGE_BYTES_MIN = 96 << 20;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A backup promotes hundreds of megabytes a second. Its pauses take at most this part. */
    private static final int PAUSED_PART = 20;

    private EarlyCollection() {}

    /** Does nothing with another collector, or in a command that ends within a second. */
    static void start() {
        Thread thread = new Thread(new EarlyCollection(), "logkv-heap");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        LockSupport.parkNanos(INTERVAL_NANOS);
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getName().equals("Tenured Gen")) {
                watch(pool);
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
                    long began = System.nanoTime();
                    System.gc();
                    liveBytes = old.getUsage().getUsed();
                    LockSupport.parkNanos(
                            PAUSED_PART * (System.nanoTime() - began) - INTERVAL_NANOS);
                } else {
                    liveBytes = Math.min(liveBytes, usedBytes); // the JVM collects too
                }
            } catch (OutOfMemoryError _) {
                // The JVM has just collected all that it can.
            }
        }
    }
}
