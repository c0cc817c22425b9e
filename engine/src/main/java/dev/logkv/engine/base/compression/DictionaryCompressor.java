package dev.logkv.engine.base.compression;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BlockCompressor} that can use dictionaries, and may hold native memory. The engine
 * trains a dictionary on entries of a table, and stores it in that table.
 *
 * <p>A process has one instance, which all stores share. The constructor must not load native code,
 * so that {@link #initialize} can report a failure. A {@link RuntimeException} from a decompression
 * counts as corruption. A method therefore throws {@link OutOfMemoryError} if it cannot allocate
 * memory, and {@link LinkageError} if its library does not work.
 */
public interface DictionaryCompressor extends BlockCompressor {

    /**
     * Loads and tests the native code. The engine calls no other method except {@link #id} until
     * this one has succeeded.
     *
     * @throws IllegalStateException with the cause and its remedy, if the compressor cannot run
     */
    default void initialize() {}

    /**
     * Trains a dictionary.
     *
     * @param samples at least 16 inputs like those that will be compressed; not modified
     * @param bytesMax the maximum length of the result, at least 1 KiB
     * @return null if the samples give no dictionary
     */
    byte @Nullable [] train(List<byte[]> samples, int bytesMax);

    /**
     * Returns a longer form of a result of {@link #train}, which loads as the same dictionary. The
     * engine pads a dictionary so that no page of a table holds parts of both its copies.
     *
     * @param paddingBytes the number of bytes to add, less than 4 KiB
     */
    byte[] pad(byte[] content, int paddingBytes);

    /**
     * Loads a result of {@link #train}, of this release or an earlier one.
     *
     * @param content the dictionary, which matches its checksum; not retained
     * @param compresses whether the result must also compress, which takes more memory
     */
    Dictionary load(byte[] content, boolean compresses);

    /** Returns an estimate of this compressor's native memory in bytes, dictionaries included. */
    default long nativeBytes() {
        return 0;
    }

    /**
     * Frees the native memory that is kept for reuse. It is called whenever a store closes, also
     * while other threads use the compressor.
     */
    default void trim() {}

    /** A compressor with a loaded dictionary. Thread-safe. */
    interface Dictionary extends BlockCompressor, AutoCloseable {

        /** Returns an estimate of the memory that {@link #close} frees, in bytes. */
        long bytes();

        /** Frees the dictionary. The engine calls this once, after its last use has returned. */
        @Override
        default void close() {}
    }
}
