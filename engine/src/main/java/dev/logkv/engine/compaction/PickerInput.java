package dev.logkv.engine.compaction;

/**
 * The state, other than the version, on which the {@link Picker} bases its choice.
 *
 * @param oldestSnapshot sequence number of the oldest snapshot, or the newest visible sequence
 *     number if there is no snapshot
 * @param nowMillis the current time, in milliseconds since the epoch
 * @param idle whether to compact more eagerly, because the store is idle or disk space is low
 * @param backlog the scope of a manual compaction, which is compacted regardless of cost
 * @param freeBytes disk space available for tables
 * @param wantedBytes the reclaimed bytes that justify a compaction because disk space is short, or
 *     0
 * @param scans estimated number of scans between two flushes
 * @param isRoundDue whether the {@link GarbageBound} requires a round into the bottom level
 */
public record PickerInput(
        long oldestSnapshot,
        long nowMillis,
        boolean idle,
        ManualCompaction backlog,
        long freeBytes,
        long wantedBytes,
        long scans,
        boolean isRoundDue) {}
