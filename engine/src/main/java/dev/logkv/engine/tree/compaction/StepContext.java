package dev.logkv.engine.tree.compaction;

import dev.logkv.engine.tree.version.Version;
import java.util.Map;

/**
 * The state that one compaction step works with.
 *
 * @param snapshots sequence numbers of the snapshots, ascending; the last is the newest visible
 *     sequence number
 * @param corruptSegments the corrupt value segments, by id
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
        WorkControl control) {}
