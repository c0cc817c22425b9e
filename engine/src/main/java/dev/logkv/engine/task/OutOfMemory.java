package dev.logkv.engine.task;

/**
 * Recognizes a shortage of heap, native memory or threads, all of which the JVM reports as an
 * {@link OutOfMemoryError}. A shortage says nothing about the store's files, and usually ends, so
 * it never makes a store read-only: the work is repeated.
 */
public final class OutOfMemory {

    /** Ends the search in a cyclic chain of causes. */
    private static final int CAUSES_MAX = 8;

    private OutOfMemory() {}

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
