package dev.logkv.engine.serving;

import org.jspecify.annotations.Nullable;

/**
 * What {@link ServingBucket#peekAll} has learned about one key.
 *
 * @param value a copy of the value if the status is {@link Status#FOUND}, and otherwise null
 */
@SuppressWarnings("ArrayRecordComponent") // the array is the caller's own copy
public record Peek(Status status, byte @Nullable [] value) {

    /** How the lookup has ended. */
    public enum Status {
        /** The key exists, and its value was copied. */
        FOUND,
        /** The key does not exist. */
        ABSENT,
        /** The key exists, and its value is in memory, but longer than the caller wants. */
        TOO_LONG,
        /** A read of the key would wait for the disk. */
        ON_DISK
    }
}
