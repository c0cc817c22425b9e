package dev.logkv.engine.log.retention;

import dev.logkv.engine.log.LogPosition;
import java.util.UUID;

/**
 * What one reader of the log asks for: files that would be deleted, because all that is in them is
 * in tables, stay for him. So much and so long, that is: nobody can fill the device by being slow.
 *
 * @param name chosen by the reader, see {@link HoldFiles#name}
 * @param storeId of the store
 * @param branch of the store, or {@link #NO_BRANCH}
 * @param from what lies before it is not needed
 * @param bytesMax how many bytes of files are kept at most
 * @param ageMillisMax how long a file is kept after the log was done with it, in milliseconds
 * @param createdMillis when it was made, in milliseconds since the epoch
 * @param movedMillis when it was last moved, or made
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

    /** Starts the name of a backup repository's hold. On disk: never change. */
    public static final String BACKUP_PREFIX = "backup ";

    /** In place of a branch that is not known. */
    public static final UUID NO_BRANCH = new UUID(0, 0);

    /** How many bytes are kept unless told. */
    public static final long BYTES_MAX = 1L << 30;

    /** How long a file is kept unless told: seven days, in milliseconds. */
    public static final long AGE_MILLIS_MAX = 7L * 24 * 60 * 60 * 1000;

    /** The position of a marker: after every segment. On disk: never change. */
    private static final LogPosition NOWHERE = new LogPosition(Long.MAX_VALUE, 0, 1);

    public Hold {
        if (bytesMax < 0 || ageMillisMax < 0) {
            throw new IllegalArgumentException(
                    "a hold of %s bytes for %s ms; neither is below 0"
                            .formatted(bytesMax, ageMillisMax));
        }
    }

    /** Returns a new hold with the usual limits. */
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

    /** Returns this hold at another place. */
    public Hold movedTo(LogPosition position, long nowMillis) {
        return new Hold(
                name, storeId, branch, position, bytesMax, ageMillisMax, createdMillis, nowMillis);
    }

    /** Returns this hold with other limits. */
    public Hold withLimits(long bytes, long ageMillis) {
        return new Hold(name, storeId, branch, from, bytes, ageMillis, createdMillis, movedMillis);
    }
}
