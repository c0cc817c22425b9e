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

    /** Sets the deadline of an existing key. One that is not in the future deletes the key. */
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

    /** Gives a key the value of a {@linkplain Item#draft draft}, or deletes it if that is empty. */
    public static void replace(Item destination, Item draft, String event) {
        if (draft.exists()) {
            destination.install(draft);
            destination.save(event);
        } else {
            delete(destination);
        }
    }
}
