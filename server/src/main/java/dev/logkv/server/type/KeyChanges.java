package dev.logkv.server.type;

import dev.logkv.server.keyspace.Item;

/** The changes to a key that commands of any type make, with their events. */
public final class KeyChanges {
    private KeyChanges() {}

    /** Deletes a key and reports the event. Returns whether the key existed. */
    public static boolean delete(Item item) {
        boolean existed = item.delete();
        if (existed) {
            item.notify('g', "del");
        }
        return existed;
    }

    /**
     * Sets the expiry time of an existing key, or deletes the key if that time is not in the
     * future.
     */
    public static void expire(Item item, long deadline) {
        if (deadline <= item.keyspace().now()) {
            delete(item);
        } else {
            item.setDeadline(deadline);
            item.save();
            item.notify('g', "expire");
        }
    }

    /** Removes a key's deadline, and returns whether it had one. */
    public static boolean persist(Item item) {
        if (item.deadline() == Item.NO_DEADLINE) {
            return false;
        }
        item.setDeadline(Item.NO_DEADLINE);
        item.save();
        item.notify('g', "persist");
        return true;
    }

    /**
     * Replaces a key's value with a {@linkplain Item#draft draft}, a value built separately from
     * the key. Deletes the key if the draft is empty.
     */
    public static void replace(Item destination, Item draft, String event) {
        if (draft.exists()) {
            destination.install(draft);
            destination.save(event);
        } else {
            delete(destination);
        }
    }
}
