package dev.logkv.engine.base.cache;

import dev.logkv.engine.base.compression.DictionaryCompressor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts and frees the native memory of the process's compressors. Thread-safe. */
public final class CompressorMemory {

    /**
     * The dictionaries of tables that are read without a store's {@link ReadResources}, as by a
     * verification or a repair.
     */
    static final DictionaryCache UNOWNED = new DictionaryCache(8 << 20);

    /** The compressors that have been initialized, by id. All stores share them. */
    public static final Map<Byte, DictionaryCompressor> SHARED = new ConcurrentHashMap<>();

    private CompressorMemory() {}

    /** Returns the estimated native memory of all compressors, in bytes. */
    public static long bytes() {
        return SHARED.values().stream().mapToLong(DictionaryCompressor::nativeBytes).sum();
    }

    /**
     * Frees all memory except the dictionaries of open stores. A store or tool that is still
     * running allocates again what it needs.
     */
    public static void trim() {
        UNOWNED.clear();
        for (DictionaryCompressor compressor : SHARED.values()) {
            compressor.trim();
        }
    }
}
