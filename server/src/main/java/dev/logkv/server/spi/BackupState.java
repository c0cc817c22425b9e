package dev.logkv.server.spi;

import java.util.stream.Stream;

/**
 * What a replica reports about the backup of its shard, in ascending order of its claim to that
 * duty. The names are on the wire: never rename.
 */
public enum BackupState {
    /** Its release does not report this. */
    UNKNOWN,
    /** Its node makes no backups. */
    OFF,
    /** Its backup fails, or has not started. */
    UNABLE,
    /** It stands by, and its repository has no recent backup. */
    WAITING,
    /** It stands by, and its repository has a recent backup. */
    STANDBY,
    /** It backs the shard up, but has not caught up. */
    BEHIND,
    /** It backs the shard up. */
    ACTIVE;

    /** Returns the state with a name, in any case, or {@link #UNKNOWN}. */
    public static BackupState of(String name) {
        return Stream.of(values())
                .filter(state -> state.name().equalsIgnoreCase(name))
                .findAny()
                .orElse(UNKNOWN);
    }
}
