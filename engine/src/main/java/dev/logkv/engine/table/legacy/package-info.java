/**
 * Reads, verifies and repairs the tables of format versions 1 to 4, until a compaction has
 * converted them. Their entries are <i>rows</i>, in which each value follows its key. {@code
 * LegacyBody} presents each block of rows as a piece. Format: docs/format/table-legacy.md.
 */
@NullMarked
package dev.logkv.engine.table.legacy;

import org.jspecify.annotations.NullMarked;
