package dev.logkv.server.keyspace;

/**
 * A key that was chosen for eviction.
 *
 * @param lastUse the key's {@link Recency#lastUse} when it was chosen
 * @param bytes the key's estimated disk space
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Victim(int database, byte[] entryKey, char lastUse, long bytes) {

    /**
     * Deletes the key, unless it no longer qualifies. Returns the length of its name, or -1 if it
     * was not deleted.
     */
    public int evict(Keyspace keyspace, EvictionPolicy policy, Recency recency) {
        if (keyspace.partition(database) != entryKey[0]
                || (policy.isLru() && recency.lastUse(entryKey) != lastUse)) {
            return -1;
        }
        Item item = keyspace.database(database).headerAt(entryKey);
        if ((policy.isVolatile() && item.deadline() == Item.NO_DEADLINE) || !item.delete()) {
            return -1;
        }
        item.notify('e', "evicted");
        return item.name().length;
    }
}
