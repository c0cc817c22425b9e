package dev.logkv.server.net;

import dev.logkv.server.spi.Shortage;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;

/**
 * Makes event loops wait between two tasks while the heap is exhausted, where that harms nothing.
 * The JVM clears a soft reference before it throws an {@link OutOfMemoryError}. That tells the
 * loops, and frees memory with which a running task can end. All servers of a JVM share the
 * reserve. Thread-safe.
 */
final class HeapReserve {
    private static final System.Logger LOG = System.getLogger(HeapReserve.class.getName());

    /** At least a region of G1, which cannot use less, without the array's header. */
    private static final int BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() >> 10, 1 << 20, 32 << 20) - 64;

    /** The loops then continue, since the memory may be their own. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How often loops that have continued without the reserve try to get it. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static volatile SoftReference<byte[]> reserve = new SoftReference<>(new byte[BYTES]);

    // Guarded by the class.
    private static boolean isShort;
    private static long shortSinceNanos;
    private static long triedNanos = System.nanoTime();

    private HeapReserve() {}

    /** Returns at once unless the heap is exhausted. It throws nothing. */
    static void await() {
        if (reserve.get() == null) {
            restore();
        }
    }

    private static synchronized void restore() {
        while (reserve.get() == null && (isPatient() || isRetryDue())) {
            try {
                reserve = new SoftReference<>(new byte[BYTES]);
                logEnd();
            } catch (OutOfMemoryError _) {
                triedNanos = System.nanoTime();
                shortSinceNanos = isShort ? shortSinceNanos : triedNanos;
                isShort = true;
                Shortage.pause();
            }
        }
    }

    private static boolean isPatient() {
        return !isShort || System.nanoTime() - shortSinceNanos < PATIENCE_NANOS;
    }

    private static boolean isRetryDue() {
        return System.nanoTime() - triedNanos >= RETRY_NANOS;
    }

    private static void logEnd() {
        if (isShort) {
            isShort = false;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the heap was exhausted for "
                            + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - shortSinceNanos)
                            + " ms, which has delayed all requests");
        }
    }
}
