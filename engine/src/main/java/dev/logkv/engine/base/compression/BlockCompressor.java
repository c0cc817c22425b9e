package dev.logkv.engine.base.compression;

import dev.logkv.Compression;

/**
 * Compresses table blocks. Thread-safe. {@link Compression#LZ4} is built in, and the engine finds
 * {@link Compression#ZSTD} with {@link java.util.ServiceLoader} in {@code logkv-zstd}.
 *
 * <p>Every release of an implementation must be able to decompress the output of all earlier
 * releases, and must keep the same id.
 */
public interface BlockCompressor {

    /** Returns the {@link Compression#id} that identifies this algorithm in tables. */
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
     * Decompresses the output of {@link #compress}. It must check bounds, because a forged checksum
     * admits any input.
     *
     * @param source the compressed bytes; not modified
     * @param sourceBytes the number of compressed bytes, from the start of {@code source}
     * @param target receives the output at offset 0; may still contain an earlier block
     * @param targetBytes the uncompressed length, in bytes
     * @throws RuntimeException if the output is not exactly {@code targetBytes} bytes long
     */
    void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes);
}
