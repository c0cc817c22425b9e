/**
 * Writes tables. {@code TableWriter} collects entries in batches, {@code DictionaryChooser} gives
 * each batch a dictionary, {@code PiecePacker} divides it into pieces, and {@code CompressionQueue}
 * writes those in order. {@code PieceOutput} builds the index.
 */
@NullMarked
package dev.logkv.engine.table.write;

import org.jspecify.annotations.NullMarked;
