package dev.logkv.engine.table.lz4;

import dev.logkv.Compression;
import dev.logkv.engine.base.compression.DictionaryCompressor.Dictionary;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/** LZ4 with a dictionary, which may be empty. Immutable. */
public final class Lz4 implements Dictionary {

    /** The length of the longest dictionary. A match can reach twice as far back. */
    public static final int DICTIONARY_BYTES_MAX = 32 << 10;

    /** How many bytes after its output a decoder may overwrite, if the array has them. */
    public static final int SLACK_BYTES = 48;

    /** The compressor without a dictionary. */
    public static final Lz4 PLAIN = new Lz4(new byte[0], 0);

    /** The dictionary, followed by {@link #SLACK_BYTES}. */
    final byte[] dictionary;

    final int dictionaryBytes;

    /** Copies a dictionary from the start of an array. */
    public Lz4(byte[] dictionary, int length) {
        if (length > DICTIONARY_BYTES_MAX) {
            throw new IllegalArgumentException("a dictionary has " + length + " bytes");
        }
        this.dictionary = Arrays.copyOf(dictionary, length + SLACK_BYTES);
        this.dictionaryBytes = length;
    }

    @Override
    public byte id() {
        return Compression.LZ4.id();
    }

    @Override
    public int compress(byte[] source, int sourceBytes, byte[] target) {
        return new Lz4Encoder(new Lz4Encoder.Index(this), source)
                .encode(0, sourceBytes, target, 0, target.length);
    }

    @Override
    public void decompress(byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        new Lz4Decoder(this, source, 0, sourceBytes, target, 0, targetBytes).decode(targetBytes);
    }

    @Override
    public IntUnaryOperator decompressOnDemand(
            byte[] source, int sourceBytes, byte[] target, int targetBytes) {
        return new Lz4Decoder(this, source, 0, sourceBytes, target, 0, targetBytes)::decode;
    }

    @Override
    public long bytes() {
        return dictionary.length;
    }

    /** Does nothing, so a dictionary stays usable. */
    @Override
    public void close() {}
}
