package dev.logkv.jcache;

import dev.logkv.Entry;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of a cache. With {@code logkv.unreadable=miss}, unreadable entries are
 * skipped. Otherwise {@link #next} throws for such an entry, and {@link #remove} can remove it. Not
 * thread-safe.
 */
final class EntryIterator<K, V> implements Iterator<Cache.Entry<K, V>> {

    private final Entries<K, V> entries;
    private final Changes<K, V> changes;
    private final BulkChanges<K, V> bulk;
    private final Runnable checkOpen;
    private final Iterator<List<Entry>> pages;

    private Iterator<Entry> page = Collections.emptyIterator();
    private @Nullable Entry upcoming;
    private @Nullable Entry last;

    EntryIterator(
            Entries<K, V> entries,
            Changes<K, V> changes,
            BulkChanges<K, V> bulk,
            Runnable checkOpen) {
        this.entries = entries;
        this.changes = changes;
        this.bulk = bulk;
        this.checkOpen = checkOpen;
        this.pages = entries.pages().iterator();
    }

    @Override
    public boolean hasNext() {
        while (upcoming == null && (page.hasNext() || pages.hasNext())) {
            if (!page.hasNext()) {
                page = pages.next().iterator();
            }
            Entry entry = page.next();
            if (!entries.values().isUnreadableMiss() || decode(entry) != null) {
                upcoming = entry;
            }
        }
        return upcoming != null;
    }

    @Override
    public Cache.Entry<K, V> next() {
        checkOpen.run();
        Entry entry = hasNext() ? upcoming : null;
        upcoming = null;
        last = entry;
        CacheEntry<K, V> decoded = entry == null ? null : decode(entry);
        if (entry == null || decoded == null) {
            throw new NoSuchElementException();
        }
        entries.statistics().countGet(true, 0);
        entries.access(decoded.key(), StoredKey.read(entry.key(), entry.value()));
        return decoded;
    }

    private @Nullable CacheEntry<K, V> decode(Entry entry) {
        StoredKey encoded = StoredKey.read(entry.key(), entry.value());
        K key = entries.values().orMiss(() -> entries.keys().decode(encoded));
        V value = key == null ? null : entries.values().decode(key, encoded.unwrap(entry.value()));
        return key == null || value == null ? null : new CacheEntry<>(key, value);
    }

    @Override
    public void remove() {
        checkOpen.run();
        Entry entry = last;
        if (entry == null) {
            throw new IllegalStateException("there is no entry to remove: call next() first");
        }
        long start = entries.statistics().start();
        for (Slots.Target<K> target : bulk.readableKeys(List.of(entry))) {
            try (Slot<K, V> slot = entries.open(target.key(), target.encoded())) {
                changes.remove(slot, start);
            }
        }
        last = null;
    }
}
