package dev.logkv.jcache;

import dev.logkv.Entry;
import dev.logkv.jcache.Content.Stored;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Moves the entries of a cache from layout 1, in which every key is direct, to their present ids.
 * Each step is atomic, so it can be repeated after a crash.
 */
final class KeyMigration<K> {

    private final Content content;
    private final Keys<K> keys;

    /** Ids of equal keys that have different values. Which is the latest is unknown. */
    private final List<byte[]> ambiguous = new ArrayList<>();

    private final OneWarning leftBehind = new OneWarning();

    KeyMigration(Content content, Keys<K> keys) {
        this.content = content;
        this.keys = keys;
    }

    /** Returns whether every entry has its present id now. */
    boolean run() {
        // Time 0 includes expired entries of which a listener has yet to be told.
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
        } catch (RuntimeException e) { // also from the key's own hashCode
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
