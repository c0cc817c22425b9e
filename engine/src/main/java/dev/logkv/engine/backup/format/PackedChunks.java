package dev.logkv.engine.backup.format;

import dev.logkv.LogKVException;
import dev.logkv.engine.table.lz4.Lz4;
import java.util.Arrays;

/**
 * Compresses the content of {@linkplain Chunk#isPacked packed} chunks. An object that is shorter
 * than its chunk is an LZ4 block; any other has the plain bytes.
 */
public final class PackedChunks {
    private PackedChunks() {}

    /** Returns the content of a chunk's object, before its encryption. */
    public static byte[] pack(String name, byte[] content) {
        if (!Chunk.named(name, 0).isPacked()) {
            return content;
        }
        byte[] block = new byte[content.length - 1];
        int bytes = Lz4.PLAIN.compress(content, content.length, block);
        return bytes < 0 ? content : Arrays.copyOf(block, bytes);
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
