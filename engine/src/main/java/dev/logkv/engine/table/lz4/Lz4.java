package dev.logkv.engine.table.lz4;

import dev.logkv.Compression;
import dev.logkv.engine.base.compression.DictionaryCompressor;
import dev.logkv.engine.base.encoding.Layouts;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * LZ4 with a dictionary, which may be empty. Immutable. The stored <i>content</i> of a dictionary
 * is compressed itself.
 *
 * <pre>
 * content := length u32, compressed bytes u32, LZ4 block, zeros
 * </pre>
 */
public final class Lz4 implements DictionaryCompressor, DictionaryCompressor.Dictionary {

    /** The length of the longest dictionary. A match can reach twice as far back. */
    public static final int DICTIONARY_BYTES_MAX = 32 << 10;

    /** How many bytes after its output a decoder may overwrite, if the array has them. */
    public static final int SLACK_BYTES = 32;

    /** The compressor without a dictionary. */
    public static final Lz4 PLAIN = new Lz4(new byte[0], 0);

    private static final int CONTENT_HEADER_BYTES = 2 * Integer.BYTES;

    /** The dictionary, followed by {@link #SLACK_BYTES}. */
    final byte[] dictionary;

    final int dictionaryBytes;

    /** Only writers need it. Racing threads may each create one. */
    private Lz4Encoder.@Nullable Index index;

    /** Copies a dictionary from the start of an array. */
    public Lz4(byte[] dictionary, int length) {
        if (length > DICTIONARY_BYTES_MAX) {
            throw new IllegalArgumentException("a dictionary has " + length + " bytes");
        }
        this.dictionary = Arrays.copyOf(dictionary, length + SLACK_BYTES);
        this.dictionaryBytes = length;
    }

    Lz4Encoder.Index index() {
        Lz4Encoder.Index known = index;
        if (known == null) {
            known = new Lz4Encoder.Index(this);
            index = known;
        }
        return known;
    }

    @Override
    public byte id() {
        return Compression.LZ4.id();
    }

    @Override
    public int compress(byte[] source, int sourceBytes, byte[] target) {
        return new Lz4Encoder(this, sourceBytes)
                .encode(source, 0, sourceBytes, target, 0, target.length);
    }

    @Override
    public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        Lz4Decoder.decode(this, source, 0, sourceBytes, target, 0, 0, targetBytes);
    }

    /** Joins the samples, up to the limit. */
    @Override
    public byte @Nullable [] train(List<byte[]> samples, int bytesMax) {
        ByteBuffer joined = ByteBuffer.allocate(Math.min(bytesMax, DICTIONARY_BYTES_MAX));
        for (byte[] sample : samples) {
            joined.put(sample, 0, Math.min(sample.length, joined.remaining()));
        }
        int length = joined.position();
        if (length == 0) {
            return null;
        }
        byte[] block = new byte[length + length / Byte.SIZE + SLACK_BYTES];
        int blockBytes = PLAIN.compress(joined.array(), length, block);
        return ByteBuffer.allocate(CONTENT_HEADER_BYTES + blockBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(length)
                .putInt(blockBytes)
                .put(block, 0, blockBytes)
                .array();
    }

    @Override
    public byte[] pad(byte[] content, int paddingBytes) {
        return Arrays.copyOf(content, content.length + paddingBytes);
    }

    @Override
    public Lz4 load(byte[] content, boolean compresses) {
        int length = (int) Layouts.U32_IN_ARRAY.get(content, 0);
        int blockBytes = (int) Layouts.U32_IN_ARRAY.get(content, Integer.BYTES);
        if (length <= 0
                || length > DICTIONARY_BYTES_MAX
                || blockBytes <= 0
                || blockBytes > content.length - CONTENT_HEADER_BYTES) {
            throw new IllegalArgumentException("not an LZ4 dictionary");
        }
        byte[] plain = new byte[length];
        int end = CONTENT_HEADER_BYTES + blockBytes;
        Lz4Decoder.decode(PLAIN, content, CONTENT_HEADER_BYTES, end, plain, 0, 0, length);
        return new Lz4(plain, length);
    }

    @Override
    public long bytes() {
        return dictionary.length;
    }
}
