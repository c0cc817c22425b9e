package dev.logkv;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The latency histograms and write stalls of a store since it was opened. This record and its
 * nested records are immutable and thread-safe.
 *
 * <p>Gets, buffered writes and scans are sampled: each thread's first 64, and then one in 128 at
 * random. Each sample is weighted by the operations that were skipped, so counts and sums are
 * estimates, with an error of a few hundred operations. A single slow operation may be missed.
 * Commits and write stalls are always measured.
 *
 * @param get point reads, including those of operations such as {@code compareAndSet}; a multi-key
 *     read records its mean time for each key
 * @param put buffered writes: puts, deletes and batches
 * @param scan opening a cursor, including its first move
 * @param step later cursor steps and seeks. One in 256 moves of each cursor is measured, so short
 *     scans contribute none
 * @param commit synced writes and transaction commits
 * @param stalls the write stalls for each {@link Cause}, in declaration order
 */
public record Latencies(
        Latency get, Latency put, Latency scan, Latency step, Latency commit, List<Stalls> stalls) {

    public Latencies {
        stalls = List.copyOf(stalls);
    }

    /** Returns the write stalls with the given cause. */
    public Stalls stalls(Cause cause) {
        return stalls.stream()
                .filter(stall -> stall.cause() == cause)
                .findFirst()
                .orElse(new Stalls(cause, 0, 0, 0));
    }

    /**
     * The latency histogram of one kind of operation.
     *
     * @param count the number of operations
     * @param totalNanos their total duration, in nanoseconds
     * @param maxNanos the longest measured duration, in nanoseconds
     * @param bands the non-empty histogram bands, in ascending order of duration
     */
    public record Latency(long count, long totalNanos, long maxNanos, List<Band> bands) {

        public Latency {
            bands = List.copyOf(bands);
        }

        /**
         * Returns a latency percentile in nanoseconds, or 0 if there were no operations. The result
         * is at most 7 % too high.
         *
         * @param percent from 0 to 100, for example 99.9
         * @throws IllegalArgumentException if {@code percent} is out of range
         */
        public long percentile(double percent) {
            if (!(percent >= 0 && percent <= 100)) {
                throw new IllegalArgumentException(
                        String.format(
                                Locale.ROOT, "percent is %s; must be between 0 and 100", percent));
            }
            double wanted = percent / 100 * count;
            long seen = 0;
            for (Band band : bands) {
                seen += band.count();
                if (seen >= wanted) {
                    return Math.min(band.nanosMax(), maxNanos);
                }
            }
            return maxNanos;
        }

        /**
         * Returns the difference from an earlier histogram, for example to report on the last
         * minute. The maximum of the result is only as precise as a percentile.
         *
         * @param earlier an earlier histogram for the same kind of operation and the same open
         *     store
         */
        public Latency since(Latency earlier) {
            Map<Long, Long> before = new HashMap<>();
            earlier.bands.forEach(band -> before.put(band.nanosMax(), band.count()));
            List<Band> since = new ArrayList<>();
            for (Band band : bands) {
                long more = band.count() - before.getOrDefault(band.nanosMax(), 0L);
                if (more > 0) {
                    since.add(new Band(band.nanosMax(), more));
                }
            }
            return new Latency(
                    since.stream().mapToLong(Band::count).sum(),
                    Math.max(0, totalNanos - earlier.totalNanos),
                    since.isEmpty() ? 0 : Math.min(since.getLast().nanosMax(), maxNanos),
                    since);
        }

        /** Returns a human-readable summary. */
        @Override
        public String toString() {
            if (count == 0) {
                return "none";
            }
            return String.format(
                    Locale.ROOT,
                    "count %,d, mean %,.2f us, p99 %,.2f us, max %,.2f us",
                    count,
                    totalNanos / 1e3 / count,
                    percentile(99) / 1e3,
                    maxNanos / 1e3);
        }
    }

    /**
     * One band (bin) of a latency histogram.
     *
     * @param nanosMax the inclusive upper bound in nanoseconds, greater than that of the previous
     *     band
     * @param count the number of operations in the band
     */
    public record Band(long nanosMax, long count) {}

    /**
     * The write stalls with one cause.
     *
     * @param count the number of times that a writer waited
     * @param totalNanos the total waiting time of all writers, in nanoseconds
     * @param maxNanos the longest wait, in nanoseconds
     */
    public record Stalls(Cause cause, long count, long totalNanos, long maxNanos) {}

    /** The cause of a write stall. Later releases may add constants. */
    public enum Cause {

        /** The next log segment is not ready yet. */
        SEGMENT,

        /** The {@link Options.Builder#memoryBudget} is exhausted until a flush frees memory. */
        MEMORY,

        /** The disk is low on space, which flushes and compactions may reclaim. */
        SPACE,

        /**
         * Flushes and compactions have fallen behind, so writers are throttled with short delays.
         */
        BACKLOG,

        /**
         * Another writer holds the write lock, usually for the fsync of synced writes or while it
         * waits for a segment.
         */
        LOCK,

        /**
         * Writers wait for an operation that got priority after repeated conflicts: a transaction,
         * or a call such as a map's {@code pollFirstEntry}.
         */
        PRECEDENCE,

        /** A bulk load is being installed in the store. */
        LOAD
    }
}
