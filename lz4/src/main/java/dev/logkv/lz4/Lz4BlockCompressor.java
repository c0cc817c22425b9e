package dev.logkv.lz4;

import dev.logkv.BlockCompressor;
import dev.logkv.Compression;
import java.util.function.IntUnaryOperator;

/**
 * Compresses table blocks in the LZ4 block format. Applications need not call it: the engine loads
 * it as a service for {@link Compression#LZ4}.
 *
 * <p>The implementation is pure Java with bounds checks, and uses neither native code nor {@code
 * Unsafe}. Thread-safe.
 */
public final class Lz4BlockCompressor implements BlockCompressor {
    @Override
    public byte id() {
        return Compression.LZ4.id();
    }

    @Override
    public int compress(byte[] source, int sourceBytes, byte[] target) {
        return new Lz4Encoder(source, sourceBytes, target).encode();
    }

    @Override
    public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        new Lz4Decoder(source, sourceBytes, target, targetBytes).decode(targetBytes);
    }

    @Override
    public IntUnaryOperator decompressOnDemand(
            byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        return new Lz4Decoder(source, sourceBytes, target, targetBytes)::decode;
    }
}
