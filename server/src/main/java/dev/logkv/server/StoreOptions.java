package dev.logkv.server;

import dev.logkv.Compression;
import dev.logkv.Durability;
import dev.logkv.LogKV;
import dev.logkv.Options;
import dev.logkv.server.control.Backups;
import dev.logkv.server.keyspace.EvictionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a server opens its stores and writes to them.
 *
 * @param memoryBytes the server's memory, of which memtables take at most half
 * @param compression null if each store keeps its own
 * @param diskBytesMax 0 for no limit. A node divides it among the shards
 */
record StoreOptions(
        Durability durability,
        long memoryBytes,
        @Nullable Compression compression,
        boolean verifyReads,
        long scrubBytesPerSecond,
        long diskBytesMax,
        EvictionPolicy evictionPolicy,
        Backups.@Nullable Target backup) {

    /** A stalled write delays every client, so it fails much sooner than in an embedded store. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Three log segments are in use during writes. In a small container, larger ones would displace
     * the indexes from the page cache.
     */
    private static final int SEGMENT_PART_OF_MEMORY = 4;

    Options.Builder forEngine() {
        long segmentBytes = Math.ceilDiv(memoryBytes / SEGMENT_PART_OF_MEMORY, 4 << 20) * (4 << 20);
        return Options.builder()
                .segmentBytes(Math.min(segmentBytes, Options.defaults().segmentBytes()))
                .memoryBudget(Math.min(memoryBytes / 2, Options.defaults().memoryBudget()))
                .compression(Objects.requireNonNullElse(compression, Compression.NONE))
                .verifyReads(verifyReads)
                .diskBytesMax(diskBytesMax)
                .scrubBytesPerSecond(scrubBytesPerSecond)
                .stallTimeout(STALL_TIMEOUT);
    }

    /** Returns {@link #forEngine()} with a store's own compression, unless one was set. */
    Options.Builder forEngine(Path store) {
        return forEngine()
                .compression(compression != null ? compression : LogKV.compressionOf(store));
    }
}
