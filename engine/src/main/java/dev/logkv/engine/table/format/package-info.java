/**
 * The parts of a table's file that all format versions share: header, footer, bounds, range
 * deletions and dictionaries. Format: docs/format/table.md.
 */
@NullMarked
package dev.logkv.engine.table.format;

import org.jspecify.annotations.NullMarked;
