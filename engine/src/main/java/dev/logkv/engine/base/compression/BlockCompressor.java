package dev.logkv.engine.base.compression;

import dev.logkv.Compression;
import java.util.function.IntUnaryOperator;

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
        decompress(source, sourceBytes, target, targetBytes);
        return ignored -> targetBytes;
    }
}
