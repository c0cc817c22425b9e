package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.compression.DictionaryCompressor;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** Counts and frees the native memory of the process's compressors. Thread-safe. */
public final class CompressorMemory {

    /**
     * The dictionaries of tables that are read without a store's {@link ReadResources}, as by a
     * verification or a repair.
     */
    static final DictionaryCache UNOWNED = new DictionaryCache(8 << 20);

    private static final Set<DictionaryCompressor> COMPRESSORS = new CopyOnWriteArraySet<>();

    private CompressorMemory() {}

    /** Adds a compressor that has been initialized. */
    public static void register(DictionaryCompressor compressor) {
        COMPRESSORS.add(compressor);
    }

    /** Returns the estimated native memory of all compressors, in bytes. */
    public static long bytes() {
        long bytes = 0;
        for (DictionaryCompressor compressor : COMPRESSORS) {
            bytes += compressor.nativeBytes();
        }
        return bytes;
    }

    /**
     * Frees all memory except the dictionaries of open stores. A store or tool that is still
     * running allocates again what it needs.
     */
    public static void trim() {
        UNOWNED.clear();
        for (DictionaryCompressor compressor : COMPRESSORS) {
            compressor.trim();
        }
    }
}
