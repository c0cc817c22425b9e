package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A loaded compression dictionary with a reference count. The creator holds the first reference,
 * and the last {@link #close} frees the dictionary. Thread-safe.
 */
public final class SharedDictionary implements AutoCloseable {

    final Dictionary dictionary;
    private final AtomicInteger references = new AtomicInteger(1);

    /** The reference bit of {@link DictionaryCache}. Races may lose updates. */
    boolean wasUsed;

    /** Whether {@link DictionaryCache} has dropped it. */
    volatile boolean isEvicted;

    public SharedDictionary(Dictionary dictionary) {
        this.dictionary = dictionary;
    }

    /** Takes a reference, unless the dictionary is already freed. */
    public boolean retain() {
        int count = references.get();
        while (count > 0 && !references.compareAndSet(count, count + 1)) {
            count = references.get();
        }
        return count > 0;
    }

    /** Returns the compressor, which is usable while the caller holds a reference. */
    public BlockCompressor compressor() {
        assert references.get() > 0;
        return dictionary;
    }

    long bytes() {
        return dictionary.bytes();
    }

    /** Drops one reference. */
    @Override
    public void close() {
        int left = references.decrementAndGet();
        assert left >= 0;
        if (left == 0) {
            dictionary.close();
        }
    }
}
