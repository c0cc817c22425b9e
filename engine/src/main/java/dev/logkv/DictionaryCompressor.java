package dev.logkv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BlockCompressor} that can use dictionaries, and may hold native memory. The engine
 * trains a dictionary on entries of a table, and stores it in that table. All tables of such a
 * compressor have format version 3.
 *
 * <p>A process has one instance, which all stores share. The engine creates it even if it needs
 * only another compressor, so the constructor must not load native code. A method that cannot
 * allocate memory throws {@link OutOfMemoryError}; any other failure of a decompression counts as
 * corruption.
 */
public interface DictionaryCompressor extends BlockCompressor {

    /**
     * Loads the native code. The engine calls no other method except {@link #id} until this one has
     * succeeded.
     *
     * @throws IllegalStateException with the cause and its remedy, if the compressor cannot run
     */
    void initialize();

    /**
     * Trains a dictionary.
     *
     * @param samples at least 16 inputs like those that will be compressed; not modified
     * @param bytesMax the maximum length of the result, at least 1 KiB
     * @return null if the samples give no dictionary
     */
    byte @Nullable [] train(List<byte[]> samples, int bytesMax);

    /**
     * Loads a result of {@link #train}, of this release or an earlier one.
     *
     * @param content the dictionary, which matches its checksum; not retained
     * @param compresses whether the result must also compress, which takes more memory
     */
    Dictionary load(byte[] content, boolean compresses);

    /** Returns an estimate of this compressor's native memory in bytes, dictionaries included. */
    long nativeBytes();

    /**
     * Frees the native memory that is kept for reuse. It is called whenever a store closes, also
     * while other threads use the compressor.
     */
    void trim();

    /** A compressor with a loaded dictionary. Thread-safe. */
    interface Dictionary extends BlockCompressor, AutoCloseable {

        /** Returns an estimate of the memory that {@link #close} frees, in bytes. */
        long bytes();

        /** Frees the dictionary. The engine calls this once, after its last use has returned. */
        @Override
        void close();
    }
}
