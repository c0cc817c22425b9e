package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import dev.logkv.engine.base.encoding.ThreadStripes;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The loaded compression dictionaries of open tables, within a memory limit. Eviction follows the
 * CLOCK algorithm. An evicted dictionary is freed when its last reader has decompressed its block,
 * so only running threads can exceed the limit, by one dictionary each. Thread-safe.
 *
 * <p>A reader leaves its reference in its thread's stripe for the next one, so that threads which
 * use one dictionary do not all write its reference count.
 */
final class DictionaryCache {

    /** A file's id, and a dictionary's offset in that file. */
    private record Key(long file, long offset) {}

    /** Holds one reference to each dictionary. Modified only under the monitor. */
    private final Map<Key, SharedDictionary> loaded = new ConcurrentHashMap<>();

    /**
     * The references that readers have left. Taking one out of its slot transfers it. The first
     * load allocates the slots, before any reader can have a reference.
     */
    private volatile AtomicReferenceArray<@Nullable SharedDictionary> spare =
            new AtomicReferenceArray<>(0);

    // Guarded by this.
    private final Queue<Key> clock = new ArrayDeque<>();
    private long bytesMax;
    private long bytes;

    DictionaryCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns a new reference to a dictionary, or null if it is not loaded. */
    @Nullable SharedDictionary find(long file, long offset) {
        SharedDictionary found = loaded.get(new Key(file, offset));
        if (found == null || !(spare.compareAndSet(ownSlot(), found, null) || found.retain())) {
            return null;
        }
        if (!found.wasUsed) {
            found.wasUsed = true;
        }
        return found;
    }

    /** Like {@link #find}, but does not keep the dictionary from being closed. */
    @Nullable Dictionary peek(long file, long offset) {
        SharedDictionary found = loaded.get(new Key(file, offset));
        if (found != null && !found.wasUsed) {
            found.wasUsed = true;
        }
        return found == null ? null : found.dictionary;
    }

    /** Takes back a reference from {@link #find} or {@link #load}. */
    void release(SharedDictionary dictionary) {
        int slot = ownSlot();
        SharedDictionary replaced = spare.getAndSet(slot, dictionary);
        if (replaced != null) {
            replaced.close();
        }
        // Both accesses are volatile, so either this thread or the evicting one sees the other's.
        if (dictionary.isEvicted) {
            dropSpare(slot, dictionary);
        }
    }

    private void dropSpare(int slot, SharedDictionary dictionary) {
        if (spare.get(slot) == dictionary && spare.compareAndSet(slot, dictionary, null)) {
            dictionary.close();
        }
    }

    private static int ownSlot() {
        return ThreadStripes.start(ThreadStripes.own(), ThreadStripes.INTS);
    }

    /**
     * Returns a new reference to a dictionary, and loads it if necessary. The loader runs under the
     * monitor, so that waiting threads hold no memory.
     */
    synchronized SharedDictionary load(long file, long offset, Supplier<Dictionary> loader) {
        SharedDictionary dictionary = find(file, offset);
        if (dictionary != null) {
            return dictionary;
        }
        if (spare.length() == 0) {
            spare = new AtomicReferenceArray<>(ThreadStripes.length(ThreadStripes.INTS));
        }
        Key key = new Key(file, offset);
        dictionary = new SharedDictionary(loader.get());
        evictDownTo(bytesMax - dictionary.bytes());
        try {
            clock.add(key);
            loaded.put(key, dictionary);
        } catch (OutOfMemoryError e) {
            clock.remove(key);
            loaded.remove(key);
            dictionary.close();
            throw e;
        }
        bytes += dictionary.bytes();
        boolean isRetained = dictionary.retain();
        assert isRetained;
        return dictionary;
    }

    /** Sets the limit. The newest dictionary stays loaded even if it alone exceeds the limit. */
    synchronized void limit(long limitBytes) {
        bytesMax = limitBytes;
        evictDownTo(limitBytes);
    }

    synchronized long bytes() {
        return bytes;
    }

    /** Evicts the dictionaries of a file. */
    synchronized void remove(long file) {
        for (Iterator<Key> keys = clock.iterator(); keys.hasNext(); ) {
            Key key = keys.next();
            if (key.file() == file) {
                keys.remove();
                evict(key);
            }
        }
    }

    synchronized void clear() {
        evictDownTo(0);
    }

    private void evictDownTo(long limitBytes) {
        // Readers keep setting reference bits, so second chances are limited to one round.
        for (int chances = clock.size(); bytes > limitBytes && !clock.isEmpty(); chances--) {
            Key key = clock.remove();
            SharedDictionary dictionary = Objects.requireNonNull(loaded.get(key));
            if (dictionary.wasUsed && chances > 0) {
                dictionary.wasUsed = false;
                clock.add(key);
            } else {
                evict(key);
            }
        }
    }

    private void evict(Key key) {
        SharedDictionary dictionary = Objects.requireNonNull(loaded.remove(key));
        bytes -= dictionary.bytes();
        dictionary.isEvicted = true;
        for (int stripe = 0; stripe < ThreadStripes.COUNT; stripe++) {
            dropSpare(ThreadStripes.start(stripe, ThreadStripes.INTS), dictionary);
        }
        dictionary.close();
    }
}
