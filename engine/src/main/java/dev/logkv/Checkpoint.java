package dev.logkv;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The result of {@link LogKV#checkpoint}, which describes a point-in-time copy of a store.
 * Immutable and thread-safe.
 *
 * @param directory the checkpoint's directory
 * @param sequence the sequence number of its newest operation
 * @param linkedBytes the size of the files that it shares with the store through hard links
 * @param copiedBytes the size of the files that were copied
 * @param duration the total time taken
 * @param syncDuration the part of that time spent in fsync, for the store's unsynced data and the
 *     checkpoint's files
 */
public record Checkpoint(
        Path directory,
        long sequence,
        long linkedBytes,
        long copiedBytes,
        Duration duration,
        Duration syncDuration) {}
