package dev.logkv.server.spi;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The disk space that a store has left for new data, measured sparingly. Not thread-safe. */
public final class Headroom {
    /** The free space is measured again after this time, or after {@link #MEASURE_AFTER_BYTES}. */
    private static final long MEASURE_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MEASURE_AFTER_BYTES = 1 << 20;

    /** The shorter interval between measurements while there is too little room. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final LongSupplier source;
    private long headroomBytes;
    private long writtenBytes;
    private long measuredNanos;

    /**
     * Whether the free space must be measured again. {@link #count} sets this once per commit, so
     * that commands need not read the clock.
     */
    private boolean stale;

    public Headroom(LongSupplier source) {
        this.source = source;
        measure();
    }

    /** Implements {@link Committer#hasRoomFor}. */
    public boolean hasRoomFor(long bytes) {
        // A batch that is larger than a log segment needs a little more than twice its size.
        long needed = 2 * bytes + bytes / 2;
        if (stale || (needed > headroomBytes - writtenBytes && mayHaveChanged())) {
            measure();
        }
        return needed <= headroomBytes - writtenBytes;
    }

    /** Deducts a commit's size from the free space, before the commit is written. */
    public void count(Effects effects) {
        stale |=
                writtenBytes >= MEASURE_AFTER_BYTES
                        || System.nanoTime() - measuredNanos >= MEASURE_AFTER_NANOS;
        if (!effects.buckets().isEmpty()) {
            if (stale) {
                measure(); // on a full disk, this also starts to reclaim what was deleted
            }
            writtenBytes += effects.bytes();
        }
    }

    /** Discards the last measurement, after a failed write. */
    public void invalidate() {
        stale = true;
    }

    private boolean mayHaveChanged() {
        return writtenBytes > 0 || System.nanoTime() - measuredNanos >= RETRY_NANOS;
    }

    private void measure() {
        headroomBytes = source.getAsLong();
        writtenBytes = 0;
        stale = false;
        measuredNanos = System.nanoTime();
    }
}
