package dev.logkv.benchmarks.workload;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * The expected contents of a store: a generation number for each entry, in two bytes.
 *
 * <p>Each entry has a single writer thread, which increments the generation after its put returns.
 * A concurrent reader may see the generation acknowledged before its read, any acknowledged during
 * it, or the next one, which is written but not yet acknowledged.
 *
 * <p>A value contains only the low byte of its generation. The model needs two, because a hot entry
 * can advance by hundreds of generations while a reader is descheduled for milliseconds. Two bytes
 * last for about a second.
 */
final class Model {

    private static final VarHandle GENERATION = MethodHandles.arrayElementVarHandle(short[].class);

    private final short[] generations;
    private volatile int count;

    Model(int capacity) {
        this.generations = new short[capacity];
    }

    /** Returns the number of consecutive entries, from 0, that any thread may read. */
    int count() {
        return count;
    }

    void setCount(int count) {
        this.count = count;
    }

    /** Returns the generation that was acknowledged last. */
    short generation(long entry) {
        return (short) GENERATION.getAcquire(generations, (int) entry);
    }

    /** Acknowledges a put of the next generation. */
    void setGeneration(long entry, short generation) {
        GENERATION.setRelease(generations, (int) entry, generation);
    }

    /** Returns the generation of the entry's next put. */
    short next(long entry) {
        return (short) (generation(entry) + 1);
    }

    /**
     * Returns whether a read that ran concurrently with a writer saw a valid generation. Any is
     * valid if 255 generations were acknowledged during the read.
     *
     * @param shown the generation byte in the value
     * @param before the generation acknowledged before the read
     * @param after the generation acknowledged after the read
     */
    static boolean isBetween(byte shown, short before, short after) {
        int ahead = (shown - before) & 0xff;
        int aheadMax = ((after - before) & 0xffff) + 1;
        return ahead <= aheadMax;
    }
}
