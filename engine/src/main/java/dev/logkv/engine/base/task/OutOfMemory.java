package dev.logkv.engine.base.task;

import java.lang.ref.SoftReference;

/**
 * Recognizes a shortage of heap, native memory or threads, all of which the JVM reports as an
 * {@link OutOfMemoryError}. A shortage says nothing about the store's files, and usually ends, so
 * it never makes a store read-only: the work is repeated.
 */
public final class OutOfMemory {

    /** The maximum number of causes examined, in case the chain of causes is cyclic. */
    private static final int CAUSES_MAX = 8;

    /** The size of {@link #reserve}: enough to load a few classes and link a few call sites. */
    private static final int RESERVE_BYTES = 256 << 10;

    /**
     * A heap reserve, which the garbage collector frees before it throws {@link OutOfMemoryError}.
     */
    private static volatile SoftReference<byte[]> reserve = new SoftReference<>(null);

    private OutOfMemory() {}

    /**
     * Throws {@link OutOfMemoryError} if the heap is full. Call it before running code for the
     * first time: if memory runs out while the JVM links a lambda, that lambda can stay unusable
     * permanently.
     */
    static void checkReserve() {
        if (reserve.get() == null) {
            allocateReserve();
        }
    }

    /**
     * Allocates the reserve if it was freed. Synchronized so that only one task tries at a time.
     * The JVM does not serve allocations fairly when the heap is full, so many retrying tasks could
     * starve the application thread that is about to free memory.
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
