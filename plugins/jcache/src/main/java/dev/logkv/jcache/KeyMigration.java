package dev.logkv.jcache;

import dev.logkv.Entry;
import dev.logkv.jcache.Content.Stored;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Migrates a cache from layout 1, in which each encoded cache key is itself the bucket key. Every
 * entry is moved to its {@linkplain StoredKey#id id}, the bucket key in the current layout, which
 * may be a digest. Each step is atomic, so the migration can be repeated after a crash.
 */
final class KeyMigration<K> {

    private final Content content;
    private final Keys<K> keys;

    /** Ids of equal keys that have different values. It is unknown which value is newer. */
    private final List<byte[]> ambiguous = new ArrayList<>();

    private final OneWarning leftBehind = new OneWarning();

    KeyMigration(Content content, Keys<K> keys) {
        this.content = content;
        this.keys = keys;
    }

    /** Runs the migration, and returns whether every entry was migrated. */
    boolean run() {
        // Scan as of time 0, to include the expired entries whose listeners have not been notified
        // yet.
        for (List<Entry> page : content.pages(() -> 0)) {
            for (Entry entry : page) {
                if (!StoredKey.isHashed(entry.key())) {
                    migrate(entry);
                }
            }
        }
        if (!ambiguous.isEmpty()) {
            content.deleteAtomically(ambiguous);
            Log.warn(
                    "the cache %s had different values under equal keys: these entries are removed"
                            .formatted(content.bucket().name()));
        }
        return !leftBehind.isLogged();
    }

    private void migrate(Entry old) {
        StoredKey key;
        try {
            key = keys.recode(old.key());
        } catch (RuntimeException e) { // the key's hashCode may throw too
            leftBehind.log(
                    ("the cache %s has keys of an earlier release that cannot be migrated (%s); only"
                                    + " keys that serialize to the same bytes find them, and each start"
                                    + " scans the cache again until they are gone")
                            .formatted(content.bucket().name(), e.getMessage()));
            return;
        }
        if (Arrays.equals(key.id(), old.key())) {
            return;
        }
        Stored twin = content.find(key.id());
        if (twin != null && !Arrays.equals(key.unwrap(twin.value()), old.value())) {
            ambiguous.addAll(List.of(old.key(), key.id()));
        } else {
            content.move(old.key(), key);
        }
    }
}
