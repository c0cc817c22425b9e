package dev.logkv.server.net;

import dev.logkv.server.spi.Shortage;
import java.lang.ref.SoftReference;
import java.util.concurrent.TimeUnit;

/**
 * Pauses event loops at a safe point, between tasks, while the heap is exhausted. The reserve is a
 * softly referenced array, which the JVM frees before it throws an {@link OutOfMemoryError}. The
 * freed memory lets running tasks finish, and the cleared reference tells the loops to wait until
 * the reserve can be allocated again. All servers in a JVM share the reserve. Thread-safe.
 */
final class HeapReserve {
    private static final System.Logger LOG = System.getLogger(HeapReserve.class.getName());

    /**
     * The reserve's size, minus room for the array header. It fills at least one G1 region, because
     * G1 reuses memory only in whole regions.
     */
    private static final int BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() >> 10, 1 << 20, 32 << 20) - 64;

    /**
     * How long the loops wait for memory. They then continue without the reserve, because they may
     * themselves be holding the memory.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How often loops that have continued without the reserve try to get it. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static volatile SoftReference<byte[]> reserve = new SoftReference<>(new byte[BYTES]);

    // Guarded by the class.
    private static boolean isShort;
    private static long shortSinceNanos;
    private static long triedNanos = System.nanoTime();

    private HeapReserve() {}

    /** Waits, up to the timeout, while the heap is exhausted. Never throws. */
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
