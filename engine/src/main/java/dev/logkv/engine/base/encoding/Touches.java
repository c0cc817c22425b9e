package dev.logkv.engine.base.encoding;

import java.lang.foreign.MemorySegment;

/**
 * A batch of addresses to prefetch into the CPU cache. They are collected first and then read in a
 * tight loop, because the processor looks only a few hundred instructions ahead for the next load.
 * Not thread-safe.
 */
public final class Touches {

    private static final long LINE_BYTES = 64;

    private final MemorySegment[] files;
    private final long[] starts;
    private final long[] ends;
    private int count;

    public Touches(int capacity) {
        files = new MemorySegment[capacity];
        starts = new long[capacity];
        ends = new long[capacity];
    }

    /** Adds a range of a mapping to prefetch. */
    public void add(MemorySegment file, long from, long to) {
        files[count] = file;
        starts[count] = from & -LINE_BYTES;
        ends[count++] = Math.min(to, file.byteSize());
    }

    public void clear() {
        count = 0;
    }

    /**
     * Prefetches the ranges by reading a byte of each cache line. The first line of every range is
     * read before any others, because it also causes a TLB miss.
     */
    public void read() {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += files[i].get(Layouts.U8, starts[i]);
        }
        for (int i = 0; i < count; i++) {
            for (long at = starts[i] + LINE_BYTES; at < ends[i]; at += LINE_BYTES) {
                sum += files[i].get(Layouts.U8, at);
            }
        }
        ReadSink.take(sum);
    }
}
