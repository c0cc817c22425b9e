package dev.logkv.jcache;

import dev.logkv.Entry;
import dev.logkv.jcache.Content.Stored;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Finds a cache's entries by the hash codes of their keys. If a key's {@code equals} is not
 * {@linkplain ExactEquals known}, an equal key may have another {@link CanonicalForm}, and so
 * another id. Only their hash codes are certain to be the same.
 *
 * <p>Hash codes differ between JVM runs and class loaders, so the index is kept in the heap, once
 * for each class loader. Its first use builds it from the stored keys. It may list entries that are
 * gone, and forgets them as it grows. It keeps no strong reference to the application's classes.
 * Thread-safe.
 */
final class KeyIndex {

    /** The fewest additions between two scans for entries that are gone. */
    private static final int PRUNE_INTERVAL_MIN = 4_096;

    /** The most writes through other class loaders that are remembered. More cause a rebuild. */
    private static final int FOREIGN_WRITES_MAX = 4_096;

    private final Content content;
    private final Queue<byte[]> foreignWrites = new ArrayBlockingQueue<>(FOREIGN_WRITES_MAX);
    private final CollidingKeys colliding = new CollidingKeys();
    private final OneWarning outdatedHashes = new OneWarning();

    /** Whether the table and {@link #foreignWrites} together cover all entries. */
    private volatile boolean isComplete;

    /** Guarded by this. */
    private HashTable table = new HashTable();

    /**
     * The size of the table that causes the next scan for entries that are gone. Guarded by this.
     */
    private long pruneSize;

    KeyIndex(Content content) {
        this.content = content;
    }

    /** Returns the id of the entry whose key equals {@code key}, or else the key's own id. */
    byte[] find(Object key, StoredKey encoded, Serialization codec) {
        List<byte[]> ids = idsOf(KeyEquality.hashCodeOf(key), codec);
        if (ids.isEmpty() || (ids.size() == 1 && Arrays.equals(ids.getFirst(), encoded.id()))) {
            return encoded.id();
        }
        Stored own = content.find(encoded.id());
        if (own != null
                && Arrays.equals(
                        StoredKey.read(encoded.id(), own.value()).bytes(), encoded.bytes())) {
            return encoded.id();
        }
        for (byte[] id : ids) {
            Object known = colliding.get(id);
            Object stored =
                    known == null || KeyEquality.areEqual(key, known) ? read(id, codec) : null;
            if (stored != null && KeyEquality.areEqual(key, stored)) {
                return id;
            }
            if (stored != null) {
                colliding.put(id, stored);
            }
        }
        return encoded.id();
    }

    /** Lists an entry. This must follow its write, or a concurrent scan would drop it again. */
    synchronized void add(int hash, byte[] id) {
        try {
            table.add(hash, id);
            colliding.forget(id);
            if (table.size() >= pruneSize) {
                table.retain(listed -> content.find(listed) != null);
                schedulePruning();
            }
        } catch (RuntimeException | Error failure) {
            isComplete = false;
            throw failure;
        }
    }

    /** Notes an entry that was written through another class loader. */
    void addForeign(byte[] id) {
        if (!foreignWrites.offer(id)) {
            isComplete = false;
        }
    }

    private synchronized List<byte[]> idsOf(int hash, Serialization codec) {
        try {
            if (!isComplete) {
                build(codec);
            }
            for (byte[] id = foreignWrites.poll(); id != null; id = foreignWrites.poll()) {
                Stored stored = content.find(id);
                Integer foreign = stored == null ? null : hashCodeOf(id, stored.value(), codec);
                if (foreign != null) {
                    add(foreign, id);
                }
            }
        } catch (RuntimeException | Error failure) {
            isComplete = false;
            throw failure;
        }
        return table.idsOf(hash);
    }

    private void build(Serialization codec) {
        foreignWrites.clear();
        isComplete = true; // before the scan, so that an overflow during it is not forgotten
        table = new HashTable();
        Set<Integer> shared = new HashSet<>();
        for (List<Entry> page : content.hashedPages()) {
            for (Entry entry : page) {
                Integer hash = hashCodeOf(entry.key(), entry.value(), codec);
                if (hash != null) {
                    if (!table.idsOf(hash).isEmpty()) {
                        shared.add(hash);
                    }
                    table.add(hash, entry.key());
                    colliding.forget(entry.key());
                }
            }
        }
        schedulePruning();
        shared.forEach(hash -> removeDuplicates(table.idsOf(hash), codec));
    }

    private void schedulePruning() {
        pruneSize = (long) table.size() + Math.max(table.size(), PRUNE_INTERVAL_MIN);
    }

    /**
     * Returns the hash code of a stored key, or null if its entry is not to be listed. If no equal
     * key would have that hash code, the entry is removed, because a removal could miss it.
     */
    private @Nullable Integer hashCodeOf(byte[] id, byte[] stored, Serialization codec) {
        Object key = StoredKey.isHashed(id) ? decode(id, stored, codec) : null;
        if (key == null) {
            return null;
        }
        try {
            CanonicalForm form = CanonicalForm.of(key, codec);
            if (form.isExact()) {
                return null;
            }
            if (!form.hasOutdatedHash()) {
                return KeyEquality.hashCodeOf(key);
            }
        } catch (RuntimeException _) {
            // The copy's hashCode needs state that is not serialized.
        }
        content.delete(id);
        outdatedHashes.log(
                ("the cache %s has keys of type %s, which lose their hash codes when they are"
                                + " stored, so their entries do not survive a restart: compute the"
                                + " hash code when it is first needed, in a transient field")
                        .formatted(content.bucket().name(), key.getClass().getName()));
        return null;
    }

    /**
     * Removes the entries whose keys are equal, which earlier releases could store. It is unknown
     * which value is the latest.
     */
    private void removeDuplicates(List<byte[]> colliders, Serialization codec) {
        Map<KeyEquality.Wrapper, List<byte[]>> idsByKey = new HashMap<>();
        for (byte[] id : colliders) {
            Object key = read(id, codec);
            if (key != null) {
                idsByKey.computeIfAbsent(new KeyEquality.Wrapper(key, 0), _ -> new ArrayList<>())
                        .add(id);
            }
        }
        idsByKey.values().stream()
                .filter(ids -> ids.size() > 1)
                .forEach(ids -> ids.forEach(content::delete));
    }

    /** Returns the key of an entry, or null if the entry is gone or unreadable. */
    private @Nullable Object read(byte[] id, Serialization codec) {
        Stored stored = content.find(id);
        return stored == null ? null : decode(id, stored.value(), codec);
    }

    /** Returns null for a key that this class loader cannot read, and so has no equal of. */
    private static @Nullable Object decode(byte[] id, byte[] stored, Serialization codec) {
        try {
            return codec.decode(StoredKey.read(id, stored).bytes());
        } catch (RuntimeException | LinkageError _) {
            return null;
        }
    }
}
