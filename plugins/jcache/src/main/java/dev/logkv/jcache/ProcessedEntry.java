package dev.logkv.jcache;

import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.MutableEntry;
import org.jspecify.annotations.Nullable;

/**
 * The entry passed to an {@link EntryProcessor}. It buffers the processor's changes, so that only
 * the net effect is applied, and nothing if the processor fails.
 */
final class ProcessedEntry<K, V> implements MutableEntry<K, V> {

    private final Slot<K, V> slot;
    private final Values<V> values;
    private final Changes<K, V> changes;

    /** Whether {@link #value} is known: after the first get, set or remove. */
    private boolean isKnown;

    private @Nullable V value;

    /** Whether the first get found the entry in the cache. */
    private boolean isAccessed;

    /** The value that the first get loaded, encoded before the processor could modify it. */
    private byte @Nullable [] loaded;

    private boolean isSet;
    private boolean isRemoved;

    ProcessedEntry(Slot<K, V> slot, Values<V> values, Changes<K, V> changes) {
        this.slot = slot;
        this.values = values;
        this.changes = changes;
    }

    /** Runs a processor on this entry, and applies its effect. */
    <T> @Nullable T process(
            EntryProcessor<K, V, T> processor, @Nullable Object[] arguments, long start) {
        T result;
        try {
            result = processor.process(this, arguments);
        } catch (Exception e) { // Kotlin code throws checked exceptions without declaring them
            throw failure(e);
        }
        if (isAccessed && (isSet || isRemoved)) {
            slot.accessBeforeChange();
        }
        if (isSet && value != null) {
            changes.put(slot, value, start);
        } else if (isRemoved) {
            changes.remove(slot, start);
        } else if (loaded != null) {
            slot.put(loaded);
        } else if (isAccessed) {
            slot.access();
        }
        return result;
    }

    static EntryProcessorException failure(Exception cause) {
        return cause instanceof EntryProcessorException wrapped
                ? wrapped
                : new EntryProcessorException(cause);
    }

    @Override
    public K getKey() {
        return slot.key();
    }

    @Override
    public boolean exists() {
        return isKnown ? value != null : slot.isPresent();
    }

    @Override
    public @Nullable V getValue() {
        if (!isKnown) {
            V found = slot.value();
            isAccessed = found != null;
            if (found == null) {
                found = changes.external().readThrough(slot.key());
                loaded = found == null ? null : slot.encode(found);
            }
            value = found;
            isKnown = true;
        }
        return value;
    }

    @Override
    public void setValue(V value) {
        values.check(value);
        this.value = value;
        isKnown = true;
        isSet = true;
    }

    /** Removes the entry. If this processor created it, the writer is not called. */
    @Override
    public void remove() {
        isRemoved |= !isSet || loaded != null || slot.isPresent();
        isSet = false;
        isKnown = true;
        value = null;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return CacheEntry.unwrap(type, this);
    }
}
