package dev.logkv.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Triggers full garbage collections before the heap is full. Left alone, the serial collector lets
 * garbage fill the whole heap, which takes memory from the page cache, and then pauses in
 * proportion to the heap's size.
 */
final class EarlyCollection implements Runnable {

    /**
     * The minimum growth of the old generation that triggers a collection. The threshold is half of
     * the live bytes if that is larger.
     */
    private static final long GARBAGE_BYTES_MIN = 96 << 20;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Limits the triggered collections to 1/20 of the elapsed time. The limit matters during a
     * backup, which fills the old generation quickly.
     */
    private static final int PAUSED_PART = 20;

    private EarlyCollection() {}

    /**
     * Starts the thread that watches the heap. The thread has no effect unless the JVM uses the
     * serial collector and the command runs for more than a second.
     */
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

    /**
     * Returns whether a full collection is due.
     *
     * @param liveBytes the old generation's used bytes after the last full collection
     */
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
                    // The JVM may have run a full collection of its own.
                    liveBytes = Math.min(liveBytes, usedBytes);
                }
            } catch (OutOfMemoryError _) {
                // The JVM has just collected all that it can.
            }
        }
    }
}
