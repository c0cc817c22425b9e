package dev.logkv.engine.base.cache;

/**
 * Estimates how fast the page cache is replaced, in <i>epochs</i>. A page that was used in this
 * epoch or the previous one is almost certainly still resident.
 *
 * <p>An epoch ends when some amount of data has entered the page cache, or after some time. The
 * amount starts at a quarter of the page cache. The log and other programs may occupy much of the
 * page cache, so readers check a sample of the recently used pages, and the amount halves if too
 * many were evicted.
 *
 * <p>Thread-safe; a race only changes the estimate.
 */
final class EvictionClock {
    private static final int EPOCHS_PER_TURNOVER = 4;
    private static final long EPOCH_NANOS = 10_000_000_000L;

    /**
     * Epochs are shortened if more than one in this many sampled pages was evicted. At about that
     * rate, the page faults cost as much as checking every page would.
     */
    private static final int EVICTED_PART_MAX = 64;

    /** After an epoch with few evictions, the bytes per epoch grow by 1/16. */
    private static final int GROWTH_PART = 16;

    private static final long EPOCH_BYTES_MIN = 1 << 20;

    /**
     * The current epoch. It starts at 2, so that a page's initial value of 0 is neither the current
     * nor the previous epoch.
     */
    private volatile int epoch = 2;

    private volatile long startNanos = System.nanoTime();

    // Guarded by this.
    private long bytes;
    private long epochBytes = Long.MAX_VALUE;
    private long epochBytesMax = Long.MAX_VALUE;

    // The samples of this epoch.
    private int samples;
    private int evicted;

    int epoch() {
        return epoch;
    }

    synchronized void resize(long pageCacheBytes) {
        epochBytesMax = pageCacheBytes / EPOCHS_PER_TURNOVER;
        epochBytes = Math.min(epochBytes, epochBytesMax);
    }

    /** Notes that some bytes have entered the page cache, and may have evicted as many. */
    void displaced(long count) {
        if (count > 0) {
            add(count);
        }
    }

    private synchronized void add(long count) {
        bytes += count;
        if (bytes > epochBytes) {
            advance(bytes / 2 > epochBytes ? 2 : 1);
        }
    }

    /** Ends the epoch if it is old, since other programs evict pages too. */
    void observeTime(long nanos) {
        long epochs = (nanos - startNanos) / EPOCH_NANOS;
        if (epochs > 0) {
            advance((int) Math.min(epochs, 2));
        }
    }

    /** Notes whether a page that was used in the previous epoch was still resident. */
    void sampled(boolean isResident) {
        samples++;
        evicted += isResident ? 0 : 1;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written under the monitor
    private synchronized void advance(int epochs) {
        long next =
                evicted > samples / EVICTED_PART_MAX
                        ? epochBytes / 2
                        : epochBytes + epochBytes / GROWTH_PART;
        epochBytes = Math.min(Math.max(next, EPOCH_BYTES_MIN), epochBytesMax);
        samples = 0;
        evicted = 0;
        bytes = 0;
        startNanos = System.nanoTime();
        epoch += epochs;
    }
}
