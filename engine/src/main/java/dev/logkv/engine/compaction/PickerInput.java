package dev.logkv.engine.compaction;

/**
 * What the picker needs to know besides the version.
 *
 * @param oldestSnapshot sequence number of the oldest snapshot, or the newest visible sequence
 *     number if there is no snapshot
 * @param nowMillis the time, in milliseconds since the epoch
 * @param idle whether to tidy up more than usual: because nobody writes, or because space is short
 * @param backlog the work that somebody asked for, to be done whatever it costs
 * @param freeBytes how much space is free for tables
 * @param wantedBytes how much more space a refused writer needs, or 0
 * @param scans about how many scans the store serves between two flushes
 */
public record PickerInput(
        long oldestSnapshot,
        long nowMillis,
        boolean idle,
        Backlog backlog,
        long freeBytes,
        long wantedBytes,
        long scans) {}
