/**
 * Reads the <i>pieces</i> of a table, each of which has a few keys and then their values. {@code
 * PieceLoader} is the only way from the file to a piece. {@code PieceReader} finds pieces through
 * the index, and {@code Locator} by a key's hash. {@code TableBody} hides the format version.
 */
@NullMarked
package dev.logkv.engine.table.piece;

import org.jspecify.annotations.NullMarked;
