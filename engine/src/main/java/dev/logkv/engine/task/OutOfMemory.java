package dev.logkv.engine.task;

import java.lang.ref.SoftReference;

/**
 * Recognizes a shortage of heap, native memory or threads, all of which the JVM reports as an
 * {@link OutOfMemoryError}. A shortage says nothing about the store's files, and usually ends, so
 * it never makes a store read-only: the work is repeated.
 */
public final class OutOfMemory {

    /** Ends the search in a cyclic chain of causes. */
    private static final int CAUSES_MAX = 8;

    /** Enough to load a few classes and link a few call sites. */
    private static final int RESERVE_BYTES = 256 << 10;

    /** The collector clears this before it gives up. */
    private static volatile SoftReference<byte[]> reserve = new SoftReference<>(null);

    private OutOfMemory() {}

    /**
     * Throws {@link OutOfMemoryError} if the heap is full. Call it before work that may reach new
     * code: a lambda that is first linked on the last free bytes can stay unusable for good.
     */
    static void checkReserve() {
        if (reserve.get() == null) {
            allocateReserve();
        }
    }

    /**
     * One thread at a time: the JVM does not queue allocations that wait for a full collection, so
     * the retries of many tasks would starve the application's thread that is about to free memory.
     */
    private static synchronized void allocateReserve() {
        if (reserve.get() == null) {
            reserve = new SoftReference<>(new byte[RESERVE_BYTES]);
        }
    }

    /**
     * Returns whether a failure is due to a shortage. The JDK wraps the error in other exceptions,
     * for example when it links a lambda or maps a file. Does not allocate.
     */
    public static boolean caused(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
            if (cause instanceof OutOfMemoryError) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
