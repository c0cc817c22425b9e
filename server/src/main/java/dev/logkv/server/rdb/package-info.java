/**
 * Redis's serialization format, RDB: the payloads of {@code DUMP}, and snapshot files.
 *
 * <p>The input is a memory segment: an array or a mapped file. A value is checked once, and is then
 * a view that decodes its elements whenever they are visited, so no collection is held in memory.
 * Every declared length is compared with the remaining input before anything is allocated. No class
 * here is thread-safe. See docs/format/rdb.md.
 */
package dev.logkv.server.rdb;
