package dev.logkv.engine.compaction;

/**
 * The state, other than the version, on which the {@link Picker} bases its choice.
 *
 * @param nowMillis the time against which expiry is checked, in milliseconds since the epoch
 * @param garbage the measured garbage
 * @param pressure the write rate and the need for disk space
 * @param log the unflushed log
 * @param backlog the scope of a manual compaction, which is compacted regardless of cost
 * @param freeBytes disk space available for tables
 * @param scans estimated number of scans between two flushes
 */
public record PickerInput(
        long nowMillis,
        Garbage garbage,
        Pressure pressure,
        LogState log,
        ManualCompaction backlog,
        long freeBytes,
        long scans) {

    /** Returns this input for a log that cannot roll. */
    public PickerInput withoutRoll() {
        return new PickerInput(
                nowMillis, garbage, pressure, log.withoutRoll(), backlog, freeBytes, scans);
    }
}
