package dev.logkv.engine.backup.format;

import java.util.List;

/**
 * How a backup relates to the earlier ones in its repository, as decided by {@link
 * dev.logkv.engine.backup.repository.Ownership}.
 *
 * @param location the store's location
 * @param series the id of its {@link Series}; 0 in format version 1
 * @param isAdopting whether the series also includes all backups before that one
 * @param fork the start of its {@link Timeline}
 * @param line the timeline's number in the public API, which pruning must not change; 0 in format
 *     version 1
 * @param isHostFixed whether the previous backup of the series was made on the same host
 * @param isCurrent whether the store had all writes of the earlier backups, or had undone them
 */
public record Lineage(
        Location location,
        long series,
        boolean isAdopting,
        Fork fork,
        int line,
        boolean isHostFixed,
        boolean isCurrent) {

    /** The lineage of a backup in format version 1. */
    static final Lineage UNKNOWN =
            new Lineage(Location.UNKNOWN, 0, false, Fork.UNKNOWN, 0, false, false);

    /**
     * The start of a timeline.
     *
     * @param number the number of its first backup; 0 if that has format version 1
     * @param millis the time at which the store was restored, or a replica caught up with its
     *     leader. If that is unknown, the end time of the earlier backups, or {@link
     *     Long#MIN_VALUE} if there were none
     * @param isExact whether {@code millis} is known
     */
    public record Fork(long number, long millis, boolean isExact) {

        static final Fork UNKNOWN = new Fork(0, Long.MIN_VALUE, false);

        /** Returns the fork of a timeline that is only known to start after some backups. */
        public static Fork after(long number, List<StoredBackup> earlier) {
            return new Fork(
                    number,
                    earlier.isEmpty() ? Long.MIN_VALUE : earlier.getLast().knownMillis(),
                    false);
        }
    }
}
