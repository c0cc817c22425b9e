package dev.logkv;

import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * The service provider interface for compressing table blocks. {@link Compression#LZ4} is built in.
 * The engine finds the other implementations with {@link java.util.ServiceLoader}, in modules such
 * as {@code logkv-zstd}. One that can use dictionaries implements {@link DictionaryCompressor}.
 *
 * <p>Implementations must be thread-safe. The engine creates and calls them on its own threads,
 * possibly while a caller is blocked in {@link LogKV#open}, so their static initializers must not
 * open a store.
 *
 * <p>Every release of an implementation must be able to decompress the output of all earlier
 * releases, and must keep the same id.
 */
public interface BlockCompressor {

    /**
     * Returns the id that identifies this algorithm in tables, from 1 to 127. Ids below 64 are
     * {@linkplain Compression assigned by LogKV}, and 0 marks an uncompressed block. The id is
     * stored on disk and must never change.
     */
    byte id();

    /**
     * Compresses a block.
     *
     * @param source the input; not modified
     * @param sourceBytes the number of bytes to compress, from the start of {@code source}; at
     *     least 1
     * @param target receives the output at offset 0; bytes after the output may be overwritten
     * @return the length of the output in bytes, or -1 if it does not fit into {@code target}
     */
    int compress(byte[] source, int sourceBytes, byte[] target);

    /**
     * Decompresses the output of {@link #compress}. The engine has already verified its checksum.
     *
     * @param source the compressed bytes; not modified
     * @param sourceBytes the number of compressed bytes, from the start of {@code source}
     * @param target receives the output at offset 0
     * @param targetBytes the uncompressed length, in bytes
     * @throws RuntimeException if the output is not exactly {@code targetBytes} bytes long
     */
    void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes);

    /**
     * Decompresses a block incrementally, so that a point lookup can stop at the entry that it
     * needs. The default implementation decompresses everything at once.
     *
     * @param target the output buffer, which may still contain an earlier block
     * @return a function that decompresses until at least the given number of bytes is in {@code
     *     target}, and returns how many are. One thread calls it, each time with a number that
     *     exceeds the last result and is at most {@code targetBytes}
     */
    default IntUnaryOperator decompressOnDemand(
            byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        // Clear the reused array, since all other callers pass decompress a zeroed array.
        Arrays.fill(target, 0, targetBytes, (byte) 0);
        decompress(source, sourceBytes, target, targetBytes);
        return ignored -> targetBytes;
    }
}
