package dev.logkv.engine.base.encoding;

/**
 * The layout of an array that has a stripe for each thread, so that threads write no common cache
 * line. Threads whose ids are equal modulo {@link #COUNT} share a stripe.
 *
 * <p>Stripes are 128 bytes apart: a cache line of Apple's CPUs, and the pair of lines that Intel's
 * fetch together. The array's first 128 bytes are unused, because every access reads its length.
 */
public final class ThreadStripes {
    public static final int COUNT = 64;

    /** The distance between two stripes of a {@code long} array. */
    public static final int LONGS = 16;

    /** The distance between two stripes of an array of {@code int}s or compressed references. */
    public static final int INTS = 32;

    private ThreadStripes() {}

    /** Returns the number of the calling thread's stripe. */
    public static int own() {
        return (int) Thread.currentThread().threadId() & (COUNT - 1);
    }

    /** Returns the index of a stripe's first element. */
    public static int start(int stripe, int distance) {
        return (stripe + 1) * distance;
    }

    /** Returns the length of a striped array. */
    public static int length(int distance) {
        return start(COUNT, distance);
    }
}
