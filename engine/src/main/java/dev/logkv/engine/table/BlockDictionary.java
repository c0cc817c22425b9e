package dev.logkv.engine.table;

import dev.logkv.engine.base.cache.SharedDictionary;

/**
 * A dictionary with which a table's writer compresses blocks.
 *
 * @param offset the file offset of its {@link DictionarySection}
 */
record BlockDictionary(long offset, SharedDictionary loaded) {}
