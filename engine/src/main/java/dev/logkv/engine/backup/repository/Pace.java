package dev.logkv.engine.backup.repository;

import dev.logkv.engine.backup.format.Chunk;

/**
 * How much a writer uploads at once. Each request should finish within a few seconds, because an
 * unfinished request is lost at a stop, and delays the newest writes until then. A slow link thus
 * gets fewer requests at once, and then smaller chunks.
 *
 * @param chunkBytes the size of a new chunk, a power of two
 * @param windowBytes the size of the chunks that may be in flight; at least one chunk
 */
public record Pace(int chunkBytes, long windowBytes) {
    /** The smallest size to which a file is cut. It takes two seconds at 1 Mbit/s. */
    public static final int CHUNK_BYTES_MIN = 256 << 10;

    /** The duration of a request up to which the pace rises. */
    private static final long TARGET_MILLIS = 2_000;

    /** The duration of a request above which the pace falls. */
    private static final long SLOW_MILLIS = 3_000;

    /** The most by which one request multiplies the pace, since a link may allow a short burst. */
    private static final int GROWTH_MAX = 4;

    /** This exceeds what {@link Transfers} runs at once, so that a fast link has long stretches. */
    private static final long WINDOW_BYTES_MAX = 128 << 20;

    /**
     * A finished upload.
     *
     * @param requests how many uploads were in flight, including this one
     * @param loadBytes their total size
     */
    record Sample(long bytes, long millis, int requests, long loadBytes) {}

    /** Returns how much log to upload between two commits: about four seconds of the link. */
    public long stretchBytes() {
        return 2 * windowBytes;
    }

    /** Returns the pace after an upload. Its chunks have at least the given size. */
    Pace after(Sample sample, int chunkBytesMin) {
        long millis = Math.max(1, sample.millis);
        if (millis > SLOW_MILLIS) {
            long fitting = sample.loadBytes * TARGET_MILLIS / millis;
            long window = Math.clamp(fitting, chunkBytesMin, windowBytes);
            return new Pace((int) Math.min(chunkBytes, Long.highestOneBit(window)), window);
        } else if (millis > TARGET_MILLIS) {
            return this;
        }
        // A small request can overtake large ones, so it proves nothing about their bytes.
        long proven = Math.min(sample.loadBytes, sample.bytes * sample.requests);
        // Try one more request in any case, because the limit may be that of each connection.
        long window = Math.max(grown(proven, millis), proven + sample.bytes);
        long chunk = Long.highestOneBit(grown(sample.bytes, millis));
        return new Pace(
                Math.clamp(chunk, chunkBytes, Chunk.BYTES_MAX),
                Math.clamp(window, windowBytes, WINDOW_BYTES_MAX));
    }

    private static long grown(long bytes, long millis) {
        return Math.min(GROWTH_MAX * bytes, bytes * TARGET_MILLIS / millis);
    }
}
