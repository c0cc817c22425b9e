package dev.logkv.engine.table;

import dev.logkv.engine.base.encoding.Layouts;
import dev.logkv.engine.table.lz4.Lz4;
import dev.logkv.engine.table.lz4.Lz4Decoder;
import dev.logkv.engine.table.lz4.Lz4Encoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A dictionary of a table of version 4 that is being written. Its stored <i>content</i> is
 * compressed itself.
 *
 * <pre>
 * content := length u32, compressed bytes u32, LZ4 block, zeros
 * </pre>
 *
 * @param offset the file offset of its {@link DictionarySection}
 */
record PieceDictionary(long offset, Lz4Encoder.Index index) {

    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** Not a constant, whose initializer could run out of memory while it loads the encoder. */
    static PieceDictionary none() {
        return new PieceDictionary(PackedHeader.NO_DICTIONARY, new Lz4Encoder.Index(Lz4.PLAIN));
    }

    /** Returns the content for a dictionary's bytes, without padding. */
    static byte[] encode(byte[] dictionary) {
        byte[] block =
                new byte[dictionary.length + dictionary.length / Byte.SIZE + Lz4.SLACK_BYTES];
        int blockBytes = Lz4.PLAIN.compress(dictionary, dictionary.length, block);
        return ByteBuffer.allocate(HEADER_BYTES + blockBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(dictionary.length)
                .putInt(blockBytes)
                .put(block, 0, blockBytes)
                .array();
    }

    /** Returns the dictionary of a content, or throws a {@link RuntimeException}. */
    static Lz4 decode(byte[] content) {
        int length = (int) Layouts.U32_IN_ARRAY.get(content, 0);
        int blockBytes = (int) Layouts.U32_IN_ARRAY.get(content, Integer.BYTES);
        PackedBlock.require(
                length > 0
                        && length <= Lz4.DICTIONARY_BYTES_MAX
                        && blockBytes > 0
                        && blockBytes <= content.length - HEADER_BYTES);
        byte[] plain = new byte[length];
        new Lz4Decoder(
                        Lz4.PLAIN,
                        content,
                        HEADER_BYTES,
                        HEADER_BYTES + blockBytes,
                        plain,
                        0,
                        length)
                .decode(length);
        return new Lz4(plain, length);
    }
}
