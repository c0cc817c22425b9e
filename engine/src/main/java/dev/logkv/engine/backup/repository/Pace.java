package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Chunk;

/**
 * How much a writer uploads at once. Each request should finish within a few seconds, because an
 * unfinished request is lost at a stop, and delays the newest writes until then. A slow link thus
 * gets fewer requests at once, and then smaller chunks. The <i>latency</i>, which is the time of an
 * empty request, does not count: smaller requests would not lower it.
 *
 * @param chunkBytes the size of a new chunk, a power of two
 * @param windowBytes the size of the chunks that may be in flight; at least one chunk
 * @param incrementBytes how much log to upload between two commits: two requests' time, or more if
 *     the latency is high
 */
public record Pace(int chunkBytes, long windowBytes, long incrementBytes) {
    /** The smallest size to which a file is cut. It takes two seconds at 1 Mbit/s. */
    public static final int CHUNK_BYTES_MIN = 256 << 10;

    /**
     * The largest factor by which one fast upload raises the chunk size and the window. A link may
     * allow a short burst, so one upload can overstate its bandwidth.
     */
    private static final int GROWTH_MAX = 4;

    /**
     * The largest such factor for {@code incrementBytes}. It is higher, because too large a value
     * only delays a commit.
     */
    private static final int INCREMENT_GROWTH_MAX = 32;

    /** A request may send for this many latencies, so that a distant link is not mostly idle. */
    private static final int REQUEST_LATENCIES = 2;

    /**
     * An increment may send for this many latencies. The link is idle for four while it commits.
     */
    private static final int INCREMENT_LATENCIES = 16;

    private static final long WINDOW_BYTES_MAX = (long) Job.PARALLEL_MAX * Chunk.BYTES_MAX;
    private static final long INCREMENT_BYTES_MAX = 256 << 20;

    /** The smallest chunk, and the duration of a request up to which the pace rises. */
    enum Medium {
        OBJECT_STORE(CHUNK_BYTES_MIN, 2_000),
        /** Its chunks always have the full size, so that they resume without a listing. */
        DIRECTORY(Chunk.BYTES_MAX, 5_000);

        private final int chunkBytesMin;
        private final long targetMillis;

        Medium(int chunkBytesMin, long targetMillis) {
            this.chunkBytesMin = chunkBytesMin;
            this.targetMillis = targetMillis;
        }

        Pace slowest() {
            return new Pace(chunkBytesMin, chunkBytesMin, 2L * chunkBytesMin);
        }
    }

    /**
     * A finished upload.
     *
     * @param requests how many uploads were in flight, including this one
     * @param loadBytes their total size
     * @param latencyMillis the part of {@code millis} that an empty upload would have taken too
     */
    record Sample(long bytes, long millis, int requests, long loadBytes, long latencyMillis) {

        /** Returns how many times the upload's bytes would have fitted into the target time. */
        double spare(Medium medium) {
            return (double) targetMillis(medium) / Math.max(1, millis - latencyMillis);
        }

        /** Returns whether the bytes took half again the target time. */
        boolean isSlow(Medium medium) {
            return spare(medium) < 2.0 / 3;
        }

        /** Returns the number of target times that an increment should take. */
        double incrementFactor(Medium medium) {
            return Math.max(2, (double) INCREMENT_LATENCIES * latencyMillis / targetMillis(medium));
        }

        private long targetMillis(Medium medium) {
            return Math.max(medium.targetMillis, REQUEST_LATENCIES * latencyMillis);
        }
    }

    /** Returns the pace after an upload. */
    Pace after(Sample sample, Medium medium) {
        double spare = sample.spare(medium);
        double incrementFactor = sample.incrementFactor(medium);
        if (sample.isSlow(medium)) {
            long window =
                    Math.clamp(
                            (long) (sample.loadBytes * spare), medium.chunkBytesMin, windowBytes);
            return new Pace(
                    (int) Math.min(chunkBytes, Long.highestOneBit(window)),
                    window,
                    (long) (incrementFactor * window));
        } else if (spare < 1) {
            return this;
        }
        // A small request can overtake large ones, so it proves nothing about their bytes.
        long proven = Math.min(sample.loadBytes, sample.bytes * sample.requests);
        double growth = Math.min(spare, GROWTH_MAX);
        long chunk = Long.highestOneBit((long) (sample.bytes * growth));
        // Try one more request in any case, because the limit may be that of each connection.
        long window = Math.max((long) (proven * growth), proven + sample.bytes);
        long increment = (long) (proven * Math.min(incrementFactor * spare, INCREMENT_GROWTH_MAX));
        return new Pace(
                Math.clamp(chunk, chunkBytes, Chunk.BYTES_MAX),
                Math.clamp(window, windowBytes, WINDOW_BYTES_MAX),
                Math.clamp(increment, incrementBytes, INCREMENT_BYTES_MAX));
    }
}
