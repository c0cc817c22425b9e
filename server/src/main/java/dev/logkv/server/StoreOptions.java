package dev.logkv.server;

import dev.logkv.Compression;
import dev.logkv.Options;
import java.time.Duration;
import java.util.Objects;

/** Derives the engine's options for the stores of a server. */
final class StoreOptions {

    /** A stalled write delays every client, so it fails much sooner than in an embedded store. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Three log segments are in use during writes. In a small container, larger ones would displace
     * the indexes from the page cache.
     */
    private static final int SEGMENT_PART_OF_MEMORY = 4;

    private StoreOptions() {}

    static Options.Builder of(Option.Values values) {
        long memoryBytes = values.get(Option.MEMORY_BYTES);
        long segmentBytes = Math.ceilDiv(memoryBytes / SEGMENT_PART_OF_MEMORY, 4 << 20) * (4 << 20);
        return Options.builder()
                .segmentBytes(Math.min(segmentBytes, Options.defaults().segmentBytes()))
                .memoryBudget(Math.min(memoryBytes / 2, Options.defaults().memoryBudget()))
                .compression(
                        Objects.requireNonNullElse(
                                values.find(Option.COMPRESSION), Compression.NONE))
                .verifyReads(values.get(Option.VERIFY_READS))
                .diskBytesMax(values.get(Option.DISK_BYTES_MAX))
                .scrubBytesPerSecond(values.get(Option.SCRUB_BYTES_PER_SECOND))
                .stallTimeout(STALL_TIMEOUT);
    }
}
