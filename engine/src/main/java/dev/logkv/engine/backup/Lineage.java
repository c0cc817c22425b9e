package dev.logkv.engine.backup;

import java.util.List;

/**
 * How a backup relates to the earlier ones in its repository, as {@link Admission} has decided.
 *
 * @param location of the store
 * @param series number of the first backup of its {@link Series}; 0 in format version 1
 * @param isAdopting whether all backups before that one belong to the series too
 * @param fork where its {@link Timeline} begins
 * @param line number of that timeline in the public API, which a prune must not change; 0 in format
 *     version 1
 * @param isHostFixed whether the previous backup of the series was made on the same host
 */
record Lineage(
        Location location,
        long series,
        boolean isAdopting,
        Fork fork,
        int line,
        boolean isHostFixed) {

    /** Of a backup in format version 1. */
    static final Lineage UNKNOWN = new Lineage(Location.UNKNOWN, 0, false, Fork.UNKNOWN, 0, false);

    /**
     * The beginning of a timeline.
     *
     * @param number of its first backup; 0 if that has format version 1
     * @param millis when the store was restored, if that is known; otherwise up to when the earlier
     *     backups reached, or {@link Long#MIN_VALUE} if there were none
     * @param isExact whether it is the time of the restore
     */
    record Fork(long number, long millis, boolean isExact) {

        static final Fork UNKNOWN = new Fork(0, Long.MIN_VALUE, false);

        /** Returns the beginning of a timeline that is only known to follow some backups. */
        static Fork after(long number, List<StoredBackup> earlier) {
            return new Fork(
                    number,
                    earlier.isEmpty() ? Long.MIN_VALUE : earlier.getLast().knownMillis(),
                    false);
        }
    }
}
