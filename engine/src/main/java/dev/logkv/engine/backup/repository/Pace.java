package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Chunk;

/**
 * How much a writer uploads at once. Each request should finish within a few seconds, because an
 * unfinished request is lost at a stop, and delays the newest writes until then. A slow link thus
 * gets fewer requests at once, and then smaller chunks.
 *
 * @param chunkBytes the size of a new chunk, a power of two
 * @param windowBytes the size of the chunks that may be in flight; at least one chunk
 * @param stretchBytes how much log to upload between two commits: about two requests' time
 */
public record Pace(int chunkBytes, long windowBytes, long stretchBytes) {
    /** The smallest size to which a file is cut. It takes two seconds at 1 Mbit/s. */
    public static final int CHUNK_BYTES_MIN = 256 << 10;

    /**
     * The largest factor by which one fast upload raises the chunk size and the window. A link may
     * allow a short burst, so one upload can overstate its bandwidth.
     */
    private static final int GROWTH_MAX = 4;

    /**
     * The largest such factor for {@code stretchBytes}. It is higher, because too large a value
     * only delays a commit.
     */
    private static final int STRETCH_GROWTH_MAX = 32;

    private static final long WINDOW_BYTES_MAX = (long) Transfers.PARALLEL_MAX * Chunk.BYTES_MAX;
    private static final long STRETCH_BYTES_MAX = 256 << 20;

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
     */
    record Sample(long bytes, long millis, int requests, long loadBytes) {}

    /** Returns the pace after an upload. It falls if the upload took half again its target. */
    Pace after(Sample sample, Medium medium) {
        double spare = (double) medium.targetMillis / Math.max(1, sample.millis);
        if (spare < 2.0 / 3) {
            long window =
                    Math.clamp(
                            (long) (sample.loadBytes * spare), medium.chunkBytesMin, windowBytes);
            return new Pace(
                    (int) Math.min(chunkBytes, Long.highestOneBit(window)), window, 2 * window);
        } else if (spare < 1) {
            return this;
        }
        // A small request can overtake large ones, so it proves nothing about their bytes.
        long proven = Math.min(sample.loadBytes, sample.bytes * sample.requests);
        double growth = Math.min(spare, GROWTH_MAX);
        long chunk = Long.highestOneBit((long) (sample.bytes * growth));
        // Try one more request in any case, because the limit may be that of each connection.
        long window = Math.max((long) (proven * growth), proven + sample.bytes);
        long stretch = (long) (proven * Math.min(2 * spare, STRETCH_GROWTH_MAX));
        return new Pace(
                Math.clamp(chunk, chunkBytes, Chunk.BYTES_MAX),
                Math.clamp(window, windowBytes, WINDOW_BYTES_MAX),
                Math.clamp(stretch, stretchBytes, STRETCH_BYTES_MAX));
    }
}
