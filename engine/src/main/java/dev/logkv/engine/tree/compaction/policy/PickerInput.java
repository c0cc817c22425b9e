package dev.logkv.engine.tree.compaction.policy;

import dev.logkv.engine.tree.compaction.ManualCompaction;

/**
 * The state, other than the version, on which the {@link Picker} bases its choice.
 *
 * @param nowMillis the time against which expiry is checked, in milliseconds since the epoch
 * @param garbage the measured garbage
 * @param pressure the write rate and the need for disk space
 * @param log the unflushed log
 * @param backlog the scope of a manual compaction, which is compacted regardless of cost
 * @param freeBytes disk space available for tables
 * @param scans the number of scans since the last step into the bottom level
 * @param gets the excess of gets over writes since the last step of a compaction
 */
public record PickerInput(
        long nowMillis,
        Garbage garbage,
        Pressure pressure,
        LogState log,
        ManualCompaction backlog,
        long freeBytes,
        long scans,
        long gets) {}
