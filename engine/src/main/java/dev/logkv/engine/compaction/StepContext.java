package dev.logkv.engine.compaction;

import dev.logkv.engine.version.Version;
import java.util.Map;

/**
 * The state that one step of compaction works with.
 *
 * @param snapshots sequence numbers, ascending; the last is the newest visible one
 * @param corruptSegments by their ids
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StepContext(
        TreeTools tools,
        Version version,
        OpenFiles files,
        long[] snapshots,
        long nowMillis,
        long freeBytes,
        Map<Long, CorruptSegment> corruptSegments,
        Progress progress) {}
