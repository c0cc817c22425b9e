package dev.logkv.server.storage;

import org.jspecify.annotations.Nullable;

/**
 * Recent point reads of one bucket in one round. Scripts read the same few keys again and again. It
 * holds only what the store returned, which neither a pending write nor a rollback changes, so only
 * a spill invalidates it. Not thread-safe.
 */
final class ReadCache {

    /** A read, whose value is null if the key is absent. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Entry(Bytes key, byte @Nullable [] value) {}

    /** A power of two. A key has one slot, and replaces any other key there. */
    private static final int SLOTS = 256;

    /** Bounds the memory, which no command accounts for. */
    private static final int ENTRY_BYTES_MAX = 1 << 10;

    private final @Nullable Entry[] slots = new Entry[SLOTS];

    @Nullable Entry find(Bytes key) {
        Entry entry = slots[slotOf(key)];
        return entry != null && entry.key().equals(key) ? entry : null;
    }

    void add(Bytes key, byte @Nullable [] value) {
        if (value == null || value.length <= ENTRY_BYTES_MAX - key.array().length) {
            slots[slotOf(key)] = new Entry(key, value);
        }
    }

    private static int slotOf(Bytes key) {
        return key.hashCode() & (SLOTS - 1);
    }
}
