package dev.logkv.benchmarks.micro;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Generates cache misses by random access to memory larger than the CPU caches: the floor of any
 * lookup. Each read depends on the previous one, so the misses cannot overlap, just as in a lookup.
 */
public final class Misses implements AutoCloseable {

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment memory;
    private final long words;
    private long state = 1;

    /** Allocates this many bytes and touches every page. */
    public Misses(long bytes) {
        this.memory = arena.allocate(bytes, 64);
        this.words = bytes / Long.BYTES;
        for (long i = 0; i < words; i++) {
            memory.setAtIndex(ValueLayout.JAVA_LONG, i, i);
        }
    }

    /** Reads a random word, and returns what the next step depends on. */
    public long step() {
        state = mix(state + memory.getAtIndex(ValueLayout.JAVA_LONG, at(state)));
        return state;
    }

    /** Overwrites a random word; the next one does not wait for it. */
    public void store(long number) {
        memory.setAtIndex(ValueLayout.JAVA_LONG, at(mix(number)), number);
    }

    private long at(long random) {
        return Math.unsignedMultiplyHigh(random, words);
    }

    /** Returns a pseudo-random number: the mixing function of SplitMix64. */
    public static long mix(long number) {
        long z = number + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    @Override
    public void close() {
        arena.close();
    }
}
