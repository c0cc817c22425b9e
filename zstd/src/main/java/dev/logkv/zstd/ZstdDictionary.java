package dev.logkv.zstd;

import com.github.luben.zstd.ZstdDictCompress;
import com.github.luben.zstd.ZstdDictDecompress;
import dev.logkv.Compression;
import dev.logkv.DictionaryCompressor;
import org.jspecify.annotations.Nullable;

/** A Zstandard dictionary in native memory. Thread-safe. */
final class ZstdDictionary implements DictionaryCompressor.Dictionary {

    // The native memory beside each copy of the content: entropy tables, and for compression also
    // the match finder's hash tables.
    private static final long DECOMPRESSION_BYTES = 27 << 10;
    private static final long COMPRESSION_BYTES = 400 << 10;

    private final Frames frames;
    private final ZstdDictDecompress decompression;
    private final @Nullable ZstdDictCompress compression;
    private final long bytes;

    private ZstdDictionary(
            Frames frames,
            ZstdDictDecompress decompression,
            @Nullable ZstdDictCompress compression,
            int contentBytes) {
        this.frames = frames;
        this.decompression = decompression;
        this.compression = compression;
        this.bytes =
                DECOMPRESSION_BYTES
                        + contentBytes
                        + (compression == null ? 0 : COMPRESSION_BYTES + contentBytes);
        frames.nativeBytes().addAndGet(bytes);
    }

    static ZstdDictionary load(Frames frames, byte[] content, boolean compresses) {
        ZstdDictDecompress decompression = Allocations.run(() -> new ZstdDictDecompress(content));
        try {
            ZstdDictCompress compression =
                    compresses
                            ? Allocations.run(() -> new ZstdDictCompress(content, Frames.LEVEL))
                            : null;
            return new ZstdDictionary(frames, decompression, compression, content.length);
        } catch (RuntimeException | Error e) {
            decompression.close();
            throw e;
        }
    }

    @Override
    public byte id() {
        return Compression.ZSTD.id();
    }

    @Override
    public int compress(byte[] source, int sourceBytes, byte[] target) {
        if (compression == null) {
            throw new IllegalStateException("the dictionary was loaded only for decompression");
        }
        return frames.compress(source, sourceBytes, target, compression);
    }

    @Override
    public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        frames.decompress(source, sourceBytes, target, targetBytes, decompression);
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void close() {
        decompression.close();
        if (compression != null) {
            compression.close();
        }
        frames.nativeBytes().addAndGet(-bytes);
    }
}
