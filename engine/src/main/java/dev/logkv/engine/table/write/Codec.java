package dev.logkv.engine.table.write;

import dev.logkv.engine.base.cache.SharedDictionary;
import dev.logkv.engine.base.compression.BlockCompressor;
import org.jspecify.annotations.Nullable;

/**
 * What a batch is compressed with.
 *
 * @param plain the table's compressor
 * @param dictionary the dictionary to use with it, or null for none
 * @param offset the file offset of that dictionary, or 0
 */
record Codec(BlockCompressor plain, @Nullable SharedDictionary dictionary, long offset) {

    /** Returns the compressor, which is usable while the caller holds a reference. */
    BlockCompressor compressor() {
        return dictionary == null ? plain : dictionary.compressor();
    }

    /** Takes a reference, unless the table's writer is done with this codec and has freed it. */
    boolean retain() {
        return dictionary == null || dictionary.retain();
    }

    void release() {
        if (dictionary != null) {
            dictionary.close();
        }
    }
}
