/**
 * The built-in compressor: the LZ4 block format, with an optional dictionary that precedes the
 * input. Format: docs/format/table.md.
 */
@NullMarked
package dev.logkv.engine.table.lz4;

import org.jspecify.annotations.NullMarked;
