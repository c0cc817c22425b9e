package dev.logkv.server.spi;

import java.util.stream.Stream;

/**
 * A replica's role in backing up its shard. A replica in a later state has priority for making the
 * backups. The names are sent between nodes: never rename them.
 */
public enum BackupState {
    /** The replica's node has reported no backup state. */
    UNKNOWN,
    /** The replica's node makes no backups. */
    OFF,
    /** The replica's backup is failing, or has not started. */
    UNABLE,
    /** The replica is on standby, and its repository has no recent backup. */
    WAITING,
    /** The replica is on standby, and its repository has a recent backup. */
    STANDBY,
    /** The replica is backing up the shard, but the backup has not caught up. */
    BEHIND,
    /** The replica is backing up the shard, and the backup is current. */
    ACTIVE;

    /** Returns the state with a name, ignoring case, or {@link #UNKNOWN}. */
    public static BackupState of(String name) {
        return Stream.of(values())
                .filter(state -> state.name().equalsIgnoreCase(name))
                .findAny()
                .orElse(UNKNOWN);
    }
}
