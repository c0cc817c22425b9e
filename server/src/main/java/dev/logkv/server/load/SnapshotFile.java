package dev.logkv.server.load;

import dev.logkv.LogKV;
import java.util.function.Consumer;

/** Writes the file that stands for Redis's {@code dump.rdb}. Implementations are thread-safe. */
@FunctionalInterface
public interface SnapshotFile extends Consumer<LogKV> {
    /** Writes the file for a client's {@code SAVE} or {@code BGSAVE}. */
    @Override
    void accept(LogKV store);

    /** Writes the file because a save point has been reached. */
    default void saveAtPoint(LogKV store) {
        accept(store);
    }

    /**
     * Writes the file after the server's last command.
     *
     * @param isOrdered whether a client has asked for it, and not just a save point
     */
    default void saveAtStop(LogKV store, boolean isOrdered) {
        accept(store);
    }

    /** Returns whether a server with save points should write the file without waiting for one. */
    default boolean isOverdue() {
        return false;
    }
}
