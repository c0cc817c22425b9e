package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.table.lz4.Lz4;
import java.util.Arrays;

/**
 * Compresses the content of {@linkplain Chunk#isPacked packed} chunks. An object that is shorter
 * than its chunk is an LZ4 block; any other has the plain bytes.
 */
public final class PackedChunks {
    /** A chunk is compressed only if a sample of this size from its middle shrinks by an eighth. */
    private static final int SAMPLE_BYTES = 32 << 10;

    private PackedChunks() {}

    /** Returns the content of a chunk's object, before its encryption. */
    public static byte[] pack(String name, byte[] content) {
        if (!Chunk.named(name, 0).isPacked() || !mayShrink(content)) {
            return content;
        }
        byte[] block = new byte[content.length - 1];
        int bytes = Lz4.PLAIN.compress(content, content.length, block);
        return bytes < 0 ? content : Arrays.copyOf(block, bytes);
    }

    private static boolean mayShrink(byte[] content) {
        if (content.length < 2 * SAMPLE_BYTES) {
            return true;
        }
        byte[] sample =
                Arrays.copyOfRange(content, content.length / 2, content.length / 2 + SAMPLE_BYTES);
        return Lz4.PLAIN.compress(sample, SAMPLE_BYTES, new byte[SAMPLE_BYTES / 8 * 7]) >= 0;
    }

    /**
     * Reverses {@link #pack}.
     *
     * @throws LogKVException.Corruption if the object is malformed
     */
    public static byte[] unpack(String name, byte[] object) {
        int bytes = Chunk.isName(name) ? Chunk.named(name, 0).bytes() : 0;
        if (object.length >= bytes) {
            return object;
        }
        try {
            byte[] content = new byte[bytes];
            Lz4.PLAIN.decompress(object, object.length, content, bytes);
            return content;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new LogKVException.Corruption(name, 0, "it is truncated, or not valid LZ4");
        }
    }
}
