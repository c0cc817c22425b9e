package dev.logkv.zstd;

import dev.logkv.Compression;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compresses table blocks with Zstandard, through the library {@code zstd-jni}. Applications need
 * not call it: the engine loads it as a service for {@link Compression#ZSTD}. Thread-safe.
 *
 * <p>This class refers to no class of that library, so it can be instantiated without it.
 */
public final class ZstdBlockCompressor implements DictionaryCompressor {

    /** Created on first use. */
    private volatile @Nullable Frames frames;

    @Override
    public byte id() {
        return Compression.ZSTD.id();
    }

    @Override
    public void initialize() {
        frames();
    }

    @Override
    public int compress(byte[] source, int sourceBytes, byte[] target) {
        return frames().compress(source, sourceBytes, target, null);
    }

    @Override
    public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        frames().decompress(source, sourceBytes, target, targetBytes, null);
    }

    @Override
    public byte @Nullable [] train(List<byte[]> samples, int bytesMax) {
        byte[] content = Training.run(samples, bytesMax, frames().nativeBytes());
        return content == null ? null : ZstdDictionary.stored(frames(), content, bytesMax);
    }

    @Override
    public byte[] pad(byte[] content, int paddingBytes) {
        return ZstdDictionary.padded(content, paddingBytes);
    }

    @Override
    public Dictionary load(byte[] content, boolean compresses) {
        return ZstdDictionary.load(frames(), content, compresses);
    }

    @Override
    public long nativeBytes() {
        return frames().nativeBytes().get();
    }

    @Override
    public void trim() {
        frames().trim();
    }

    private Frames frames() {
        Frames known = frames;
        return known != null ? known : firstFrames();
    }

    private synchronized Frames firstFrames() {
        Frames known = frames;
        if (known == null) {
            NativeLibrary.load();
            known = new Frames(SelfTest::run);
            frames = known;
        }
        return known;
    }
}
