/**
 * The first stage of an import: detects the format of a file, and reads its rows. A reader knows
 * only its format, and nothing of the bucket. Start at {@link dev.logkv.cli.rows.RowFile}.
 */
@NullMarked
package dev.logkv.cli.rows;

import org.jspecify.annotations.NullMarked;
