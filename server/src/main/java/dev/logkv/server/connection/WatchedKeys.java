package dev.logkv.server.connection;

import dev.logkv.server.command.Caller;
import dev.logkv.server.keyspace.Item;
import dev.logkv.server.keyspace.Key;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The keys that one client watches with {@code WATCH}, and whether any has changed. */
public final class WatchedKeys {
    /** The deadline of a key that was watched without being read. */
    public static final long UNKNOWN_DEADLINE = Long.MAX_VALUE;

    /**
     * @param existed whether the key existed when it was watched
     * @param release unregisters the watch from the key's store
     */
    private record Watch(boolean existed, Runnable release) {}

    private Map<Key, Watch> watches = new HashMap<>();
    private long earliestDeadline = Long.MAX_VALUE;
    private long bytes;
    private boolean isDirty;
    private boolean hasUnread;

    WatchedKeys() {}

    /**
     * Adds a key, and returns whether it is new.
     *
     * @param deadline the key's expiry time; expiring also counts as a change
     */
    public boolean add(Key key, boolean exists, long deadline, Runnable release) {
        if (watches.putIfAbsent(key, new Watch(exists, release)) != null) {
            return false;
        }
        bytes += (long) key.name().length + Caller.REGISTRATION_BYTES;
        hasUnread |= deadline == UNKNOWN_DEADLINE;
        if (deadline != Item.NO_DEADLINE) {
            earliestDeadline = Math.min(earliestDeadline, deadline);
        }
        return true;
    }

    /** Returns the keys that {@code EXEC} must check for expiry, because a deadline is unknown. */
    public Set<Key> unreadKeys() {
        return hasUnread ? keys() : Set.of();
    }

    public Set<Key> keys() {
        return watches.keySet();
    }

    /** Returns whether no key is watched and no change has been recorded. */
    public boolean isClear() {
        return watches.isEmpty() && !isDirty;
    }

    /** Returns whether a key has changed or expired. */
    public boolean isDirty(long now) {
        return isDirty || earliestDeadline < now;
    }

    /** Makes the next transaction fail, unless the client unwatches first. */
    public void markDirty() {
        isDirty = true;
    }

    /**
     * Handles a flush or swap of a watched key's database. The key counts as changed if it existed
     * when it was watched, or exists now.
     */
    public void replaced(Key key, boolean exists) {
        isDirty |= exists || Objects.requireNonNull(watches.get(key)).existed();
    }

    public void clear() {
        if (!watches.isEmpty()) {
            watches.values().forEach(watch -> watch.release().run());
            watches = new HashMap<>();
        }
        earliestDeadline = Long.MAX_VALUE;
        bytes = 0;
        isDirty = false;
        hasUnread = false;
    }

    long bytes() {
        return bytes;
    }
}
