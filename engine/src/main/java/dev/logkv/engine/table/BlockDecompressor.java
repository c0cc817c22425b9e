package dev.logkv.engine.table;

import dev.logkv.LogKVException;
import dev.logkv.engine.base.cache.CachedFile;
import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.compression.BlockCompressor;
import dev.logkv.engine.base.compression.DictionaryCompressor;

/**
 * Opens the packed blocks of one table, each with the dictionary that it names. A block's checksum
 * covers that name, so no corruption elsewhere can pair it with another dictionary. Thread-safe.
 *
 * @param version the table's format version
 */
record BlockDecompressor(CachedFile file, int version, BlockCompressor compressor) {

    /**
     * Starts to decompress a block.
     *
     * @param stored the block, which matches its checksum; overwritten
     * @param scratch see {@link PackedBlock}
     * @throws PackedBlock.Malformed if the block is invalid
     * @throws LogKVException.Corruption if its dictionary is lost
     */
    PackedBlock open(byte[] stored, byte[] scratch) {
        PackedHeader header = new PackedHeader(stored, version);
        if (!header.hasDictionary()) {
            return new PackedBlock(header, stored, compressor, scratch);
        }
        SharedDictionary dictionary = dictionary(header.dictionary());
        try {
            return new PackedBlock(header, stored, dictionary.compressor(), scratch);
        } finally {
            file.release(dictionary);
        }
    }

    private SharedDictionary dictionary(long offset) {
        SharedDictionary known = file.dictionary(offset);
        if (known != null) {
            return known;
        }
        if (!(compressor instanceof DictionaryCompressor loader)) {
            throw new PackedBlock.Malformed("it names no valid dictionary", null);
        }
        return DictionarySection.load(file, offset, false, content -> loader.load(content, false));
    }
}
