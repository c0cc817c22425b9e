package dev.logkv.engine.log.retention;

import dev.logkv.engine.log.LogPosition;
import java.util.UUID;

/**
 * A consumer's request to keep flushed log segments that it has yet to read. Change feeds and
 * backups use holds. A hold has size and age limits, so a slow consumer cannot fill the disk.
 *
 * @param name chosen by the consumer, see {@link HoldFiles#name}
 * @param storeId the store's id
 * @param branch the store's timeline, or {@link #NO_BRANCH}
 * @param from the first position that the consumer still needs
 * @param bytesMax the maximum total size of the kept files
 * @param ageMillisMax how long a file is kept after its flush, in milliseconds
 * @param createdMillis the creation time, in milliseconds since the epoch
 * @param movedMillis the time of the last move; initially the creation time
 */
public record Hold(
        String name,
        UUID storeId,
        UUID branch,
        LogPosition from,
        long bytesMax,
        long ageMillisMax,
        long createdMillis,
        long movedMillis) {

    /** The name prefix of a backup repository's hold. On disk: never change. */
    public static final String BACKUP_PREFIX = "backup ";

    /** Placeholder for an unknown timeline. */
    public static final UUID NO_BRANCH = new UUID(0, 0);

    /** Default size limit, in bytes. */
    public static final long BYTES_MAX = 1L << 30;

    /** Default age limit: seven days, in milliseconds. */
    public static final long AGE_MILLIS_MAX = 7L * 24 * 60 * 60 * 1000;

    /**
     * The position of a {@link #marker}. It is after every segment, so it keeps none. On disk:
     * never change.
     */
    private static final LogPosition NOWHERE = new LogPosition(Long.MAX_VALUE, 0, 1);

    public Hold {
        if (bytesMax < 0 || ageMillisMax < 0) {
            throw new IllegalArgumentException(
                    "hold limits are %s bytes and %s ms; neither may be negative"
                            .formatted(bytesMax, ageMillisMax));
        }
    }

    /** Returns a new hold with the default limits. */
    public static Hold create(
            String name, UUID storeId, UUID branch, LogPosition from, long nowMillis) {
        return new Hold(
                name, storeId, branch, from, BYTES_MAX, AGE_MILLIS_MAX, nowMillis, nowMillis);
    }

    /** Returns a hold that only records its name, and keeps nothing. */
    public static Hold marker(String name, UUID storeId, long nowMillis) {
        return create(name, storeId, NO_BRANCH, NOWHERE, nowMillis);
    }

    /** Returns whether this is a {@link #marker}. */
    public boolean isMarker() {
        return from.segment() == NOWHERE.segment();
    }

    /** Returns a copy of this hold with a different position. */
    public Hold movedTo(LogPosition position, long nowMillis) {
        return new Hold(
                name, storeId, branch, position, bytesMax, ageMillisMax, createdMillis, nowMillis);
    }

    /** Returns a copy of this hold with different limits. */
    public Hold withLimits(long bytes, long ageMillis) {
        return new Hold(name, storeId, branch, from, bytes, ageMillis, createdMillis, movedMillis);
    }
}
