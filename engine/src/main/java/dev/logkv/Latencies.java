package dev.logkv;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * How long the operations on an open store took, and for what its writers had to wait, since it was
 * opened.
 *
 * <p>Gets, buffered writes and scans are sampled: of each thread the first 64, and then one in 128,
 * at random. Each sample counts for those that were left out, so counts and sums are estimates,
 * with an error of some hundred operations. A single slow one may be missed. Commits and the waits
 * of writers are all measured.
 *
 * @param get a read of one key, also by operations such as {@code compareAndSet}; of several keys
 *     at once, the mean for each
 * @param put a buffered write: a put, a deletion or a batch
 * @param scan opening a cursor, and its first step
 * @param step any later step of a cursor. One in 256 of each cursor is measured, so short scans
 *     have none
 * @param commit a synced write, or the commit of a transaction
 * @param stalls the waits of writers, for each {@link Cause} in their order
 */
public record Latencies(
        Latency get, Latency put, Latency scan, Latency step, Latency commit, List<Stalls> stalls) {

    public Latencies {
        stalls = List.copyOf(stalls);
    }

    /** Returns how writers waited for one cause. */
    public Stalls stalls(Cause cause) {
        return stalls.stream()
                .filter(stall -> stall.cause() == cause)
                .findFirst()
                .orElse(new Stalls(cause, 0, 0, 0));
    }

    /**
     * How long operations of one kind took.
     *
     * @param count how many there were
     * @param totalNanos how long all of them took together, in nanoseconds
     * @param maxNanos the longest that was measured, in nanoseconds
     * @param bands how many took how long, the shortest times first. Bands without an operation are
     *     left out
     */
    public record Latency(long count, long totalNanos, long maxNanos, List<Band> bands) {

        public Latency {
            bands = List.copyOf(bands);
        }

        /**
         * Returns in which time so many percent of the operations were done, in nanoseconds, or 0
         * if there were none. At most 7 % too long.
         *
         * @param percent from 0 to 100, as in 99.9
         */
        public long percentile(double percent) {
            if (!(percent >= 0 && percent <= 100)) {
                throw new IllegalArgumentException(
                        String.format(Locale.ROOT, "%s percent, allowed are 0 to 100", percent));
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
         * Returns what came after an earlier moment, for figures of the last minute, say. The
         * longest time is then as exact as a percentile.
         *
         * @param earlier of the same operations of the same open store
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

        /** Returns the main figures in words, for people. */
        @Override
        public String toString() {
            if (count == 0) {
                return "none";
            }
            return String.format(
                    Locale.ROOT,
                    "%,d of %,.2f us on average, 99 %% within %,.2f us, the longest %,.2f us",
                    count,
                    totalNanos / 1e3 / count,
                    percentile(99) / 1e3,
                    maxNanos / 1e3);
        }
    }

    /**
     * Operations that took about as long.
     *
     * @param nanosMax how long at most, in nanoseconds; more than in the band before
     * @param count how many there were
     */
    public record Band(long nanosMax, long count) {}

    /**
     * The waits of writers for one cause.
     *
     * @param count how often a writer waited
     * @param totalNanos how long all of them waited together, in nanoseconds
     * @param maxNanos the longest wait, in nanoseconds
     */
    public record Stalls(Cause cause, long count, long totalNanos, long maxNanos) {}

    /** What a writer waits for. Later releases may have more. */
    public enum Cause {

        /** The next segment of the log, which is still being made. */
        SEGMENT,

        /** Memory: the {@link Options.Builder#memoryBudget} is used up, and a flush is due. */
        MEMORY,

        /** Space on the device, which flushes and merges may give back. */
        SPACE,

        /** Flushes and merges that have fallen behind: writers are slowed, a little each time. */
        BACKLOG,

        /**
         * Another writer: mostly synced writes on their way to the device, or somebody who waits
         * for a segment himself.
         */
        LOCK,

        /** A transaction, or a poll of a map, that was overtaken repeatedly and goes first now. */
        PRECEDENCE,

        /** A bulk load that becomes part of the store. */
        LOAD
    }
}
