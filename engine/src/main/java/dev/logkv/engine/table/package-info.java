/**
 * Tables (SSTables): immutable, memory-mapped files of operations in key order. A table consists of
 * <i>pieces</i> of a few entries, a <i>locator</i> (a hash index that also acts as the filter for
 * point reads), an index for scans, range tombstones and a footer. {@code write.TableWriter} writes
 * a table and {@code Table} reads it, verifying the bytes that each read uses; {@code CorruptTable}
 * and {@code TableSalvage} recover what they can from a corrupt one. An open table is thread-safe;
 * writers and cursors are not. Format: docs/format/table.md.
 *
 * <p>In identifiers, a {@code long} <i>place</i> is what the locator has for an entry, which is the
 * offset of its piece, and a {@code BucketKey} <i>place</i> is a position in the key space.
 */
@NullMarked
package dev.logkv.engine.table;

import org.jspecify.annotations.NullMarked;
