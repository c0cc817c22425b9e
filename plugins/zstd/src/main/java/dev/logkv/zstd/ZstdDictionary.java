package dev.logkv.zstd;

import com.github.luben.zstd.ZstdDictCompress;
import com.github.luben.zstd.ZstdDictDecompress;
import dev.logkv.Compression;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Zstandard dictionary in native memory. A table stores it compressed: its length as a u32, and a
 * frame. Thread-safe.
 */
final class ZstdDictionary implements DictionaryCompressor.Dictionary {

    /** The longest dictionary. It limits the allocation that a crafted table can cause. */
    private static final int CONTENT_BYTES_MAX = 1 << 20;

    // The native memory beside each copy of the content: entropy tables, and for compression also
    // the match finder's hash tables.
    private static final long DECOMPRESSION_BYTES = 27 << 10;
    private static final long COMPRESSION_BYTES = 400 << 10;

    private final Frames frames;
    private final Decompression.Tables decompression;
    private final @Nullable ZstdDictCompress compression;
    private final long bytes;

    private ZstdDictionary(
            Frames frames,
            ZstdDictDecompress decompression,
            @Nullable ZstdDictCompress compression,
            int contentBytes) {
        this.frames = frames;
        this.decompression = new Decompression.Tables(decompression);
        this.compression = compression;
        this.bytes =
                DECOMPRESSION_BYTES
                        + contentBytes
                        + (compression == null ? 0 : COMPRESSION_BYTES + contentBytes);
        frames.nativeBytes().addAndGet(bytes);
    }

    /** Returns the stored form of a trained dictionary, or null if it would exceed a length. */
    static byte @Nullable [] stored(Frames frames, byte[] content, int bytesMax) {
        byte[] frame = new byte[bytesMax - Integer.BYTES];
        int length = frames.compress(content, content.length, frame, null);
        return length < 0
                ? null
                : ByteBuffer.allocate(Integer.BYTES + length)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(content.length)
                        .put(frame, 0, length)
                        .array();
    }

    /** Returns a {@link #stored} form of the same dictionary that is a number of bytes longer. */
    static byte[] padded(byte[] stored, int paddingBytes) {
        return Frames.padded(stored, Integer.BYTES, paddingBytes);
    }

    /** Loads a dictionary from its {@link #stored} form. */
    static ZstdDictionary load(Frames frames, byte[] stored, boolean compresses) {
        int length = ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN).getInt();
        if (length <= 0 || length > CONTENT_BYTES_MAX) {
            throw new IllegalArgumentException("a dictionary cannot have " + length + " bytes");
        }
        byte[] frame = Arrays.copyOfRange(stored, Integer.BYTES, stored.length);
        byte[] content = new byte[length];
        frames.decompress(frame, frame.length, content, length, null);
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
        frames.free(decompression);
        if (compression != null) {
            compression.close();
        }
        frames.nativeBytes().addAndGet(-bytes);
    }
}
