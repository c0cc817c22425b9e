/**
 * The caches and disk access methods of the read path.
 *
 * <p>While all files fit into the page cache, reads use the mappings. The {@code BlockCache} then
 * keeps only decompressed parts of tables that are read repeatedly. The {@code DictionaryCache}
 * keeps the tables' compression dictionaries.
 *
 * <p>If the files do not fit, memory is <i>scarce</i> ({@link
 * dev.logkv.engine.base.cache.Residency}), and a page fault is too expensive: it reads ahead, maps
 * pages that the kernel must soon unmap, and delays safepoints. Each part of a file then has its
 * own method:
 *
 * <ul>
 *   <li>A get, or the start of a scan, copies its pages or its value with a positional read, and
 *       keeps it in the {@code BlockCache} ({@link dev.logkv.engine.base.cache.CachedFile}).
 *   <li>Indexes and locators stay mapped. Reads use them so often that the kernel keeps them, and
 *       {@link dev.logkv.engine.base.cache.WarmPages} checks only those that were not used lately.
 *   <li>Long scans and compactions read ahead ({@link dev.logkv.engine.base.cache.ColdPages}).
 * </ul>
 *
 * <p>If the thread must not wait for the disk, all three methods throw {@link
 * dev.logkv.engine.serving.CacheMiss} instead of waiting.
 *
 * <p>Nothing here can change a result. Files are immutable, bytes are verified before they enter
 * the cache or after they leave it, and a positional read that fails or does not match is repeated
 * through the mapping, which reports the problem. That also covers a file that another process has
 * deleted or replaced.
 */
@NullMarked
package dev.logkv.engine.base.cache;

import org.jspecify.annotations.NullMarked;
